using OrleansStore.Archive.Targets;

namespace OrleansStore.Archive.Folders;

/// <summary>The cause of an error with <see cref="ErrorCode.Unavailable"/>: the target works, but does not return one object.</summary>
/// <remarks>Its bytes may be intact, as in an archive class. A new backup does without the object, but no backup counts as damaged.</remarks>
internal sealed class UnreadableObjectException(Exception cause) : Exception(cause.Message, cause)
{
    /// <summary>Whether the target has refused the read. Otherwise all attempts have failed.</summary>
    public bool IsRefused => InnerException is TargetRefusedException;
}
