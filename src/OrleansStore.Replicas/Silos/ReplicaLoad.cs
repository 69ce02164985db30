namespace OrleansStore.Service.Silos;

/// <summary>The size and the load of one replica.</summary>
/// <param name="Bucket">The packed id of its bucket.</param>
/// <param name="Bytes">The size of its records. Unlike the size on disk, it is the same in all replicas, and merges do not change it.</param>
/// <param name="Rate">The requests and log entries per second, as a mean over five minutes.</param>
internal readonly record struct ReplicaLoad(ulong Bucket, long Bytes, float Rate)
{
    /// <summary>The size of its snapshot and tables, without compression.</summary>
    public long StoredBytes { get; init; }

    /// <summary>The reason why this leader has not split the bucket.</summary>
    public string? SplitWaitsFor { get; init; }

    /// <summary>Whether that reason is that this replica has no space for its halves.</summary>
    public bool SplitLacksSpace { get; init; }

    /// <summary>Whether it needs a snapshot for which the disk has no room.</summary>
    public bool LacksSpace { get; init; }

    public bool Leads { get; init; }

    /// <summary>Whether it leads, its turns took more than half of the last minute, and a split would give some of them to another processor.</summary>
    public bool IsBusy { get; init; }

    /// <summary>Whether the topology assigns it to this silo, but it is not a full member of its group yet.</summary>
    public bool IsArriving { get; init; }

    /// <summary>Whether it has arrived within the last hour.</summary>
    public bool IsRecent { get; init; }
}
