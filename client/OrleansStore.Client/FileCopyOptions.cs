namespace OrleansStore.Client;

/// <summary>Options for a copy. Immutable.</summary>
public sealed record FileCopyOptions : FileChangeOptions
{
    /// <summary>The revision that the source must have; null for any.</summary>
    public Revision? SourceRevision { get; init; }

    /// <summary>How long the copy lives, as <see cref="WriteOptions.TimeToLive"/>.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The value is out of range.</exception>
    public TimeSpan? TimeToLive { get; init => field = new WriteOptions { TimeToLive = value }.TimeToLive; }

    /// <summary>The lease to attach the copy to; null for none.</summary>
    public LeaseId? Lease { get; init; }
}
