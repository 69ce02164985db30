namespace OrleansStore;

/// <summary>The size of a keyspace, not counting replication.</summary>
/// <param name="Bytes">
/// The bytes of keys, values and per-record overhead, including the records that describe files. <see cref="KeyspacePolicy.QuotaBytes"/> applies to it.
/// </param>
/// <param name="Records">The user's records. The store's own records, such as those of locks and leases, count neither here nor in the bytes.</param>
public readonly record struct KeyspaceUsage(long Bytes, long Records)
{
    /// <summary>The number of files, without those in the trash.</summary>
    public long Files { get; init; }

    /// <summary>The total size of these files before compression. <see cref="KeyspacePolicy.QuotaFileBytes"/> applies to it.</summary>
    public long FileBytes { get; init; }

    /// <summary>The number of holders and waiters of locks.</summary>
    public long Locks { get; init; }

    /// <summary>The number of leases, including those of etcd and the sessions of Consul.</summary>
    public long Leases { get; init; }

    /// <summary>The number of write sessions. A client or a silo has one in each bucket to which it has written recently.</summary>
    public long Sessions { get; init; }

    /// <summary>The number of watches at the silo that answered.</summary>
    public long Watches { get; init; }
}
