namespace OrleansStore.Client;

/// <summary>Options for a move. Immutable.</summary>
public sealed record FileMoveOptions : FileChangeOptions
{
    /// <summary>The revision that the source must have; null for any.</summary>
    public Revision? SourceRevision { get; init; }
}
