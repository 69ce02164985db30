namespace OrleansStore;

/// <summary>The state of a file in a list of versions.</summary>
public sealed class FileVersionState
{
    /// <summary>Whether the path has no newer version.</summary>
    public bool IsLatest { get; init; }

    /// <summary>Whether it records the deletion of the file, and so has no bytes.</summary>
    public bool IsDeleteMarker { get; init; }

    /// <summary>The time until which object lock refuses to delete it; null if it has no retention.</summary>
    public DateTimeOffset? RetainUntil { get; init; }

    /// <summary>Whether a legal hold keeps it from being deleted.</summary>
    public bool HasLegalHold { get; init; }
}
