using OrleansStore.Orleans.Records;

namespace OrleansStore.Orleans.Clustering;

/// <summary>The keys of one membership table. The cluster id is their partition key, so they share a bucket.</summary>
internal sealed class MembershipKeys(string clusterId)
{
    private readonly string _prefix = $"orleans/clusters/{{{KeySegment.Of(clusterId)}}}/";

    public StoreKey Prefix => Key("");

    /// <summary>The table version. Invariant: it sorts before the other keys, so a scan reads it first.</summary>
    public StoreKey Version => Key("_version");

    public StoreKey RowPrefix => Key("silos/");

    public StoreKey Row(SiloAddress silo) => Key($"silos/{silo.ToParsableString()}");

    /// <summary>The last heartbeat of a silo. It has its own record, so that heartbeats do not change the ETag of the row.</summary>
    public StoreKey Heartbeat(SiloAddress silo) => Key($"heartbeats/{silo.ToParsableString()}");

    private StoreKey Key(string rest) => StoreKey.FromText(_prefix + rest);
}
