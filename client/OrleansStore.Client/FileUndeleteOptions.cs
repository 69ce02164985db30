namespace OrleansStore.Client;

/// <summary>Options for restoring a file that was deleted or replaced. Immutable.</summary>
public sealed record FileUndeleteOptions : FileChangeOptions
{
    /// <summary>The revision that the file had; null for the newest version that is still kept.</summary>
    public Revision? Revision { get; init; }
}
