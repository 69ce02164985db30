namespace OrleansStore.Service.Silos;

/// <summary>Orders and reports the splits of keyspaces. A refusal is a <see cref="StoreException"/>.</summary>
internal interface ISplitControl
{
    SplitStatus Describe(string keyspace);

    /// <summary>Orders doublings up to a number of buckets, and returns without waiting for them. It may be repeated.</summary>
    Task<SplitStatus> SplitAsync(string keyspace, int buckets, bool isDryRun, CancellationToken cancellationToken);
}
