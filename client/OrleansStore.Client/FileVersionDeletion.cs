namespace OrleansStore.Client;

/// <summary>Selects the version of a file that is to be deleted permanently. Immutable.</summary>
public sealed class FileVersionDeletion
{
    /// <summary>The <see cref="FileVersionState.Revision"/> of the version.</summary>
    public required Revision Revision { get; init; }

    /// <summary>Whether the version is a delete marker. The marker of an expiry can have the same revision as the next file.</summary>
    public bool IsDeleteMarker { get; init; }

    /// <summary>Whether to override a retention in the governance mode. That needs the right <c>operate</c>.</summary>
    public bool BypassesGovernance { get; init; }
}
