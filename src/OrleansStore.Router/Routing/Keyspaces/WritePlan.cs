using OrleansStore.Placement;
using OrleansStore.Service.Routing.Transactions;

namespace OrleansStore.Service.Routing.Keyspaces;

/// <summary>Where the steps of a transaction go.</summary>
internal readonly struct WritePlan(
    KeyspaceRouter router, PlacementMap map, Transaction transaction, BucketId first, SplitTransaction? split,
    (KeyspaceRouter Router, Transaction Steps)[]? keyspaces)
{
    /// <summary>The router that performs the transaction.</summary>
    public KeyspaceRouter Router => router;

    /// <summary>The map that has chosen the bucket, if there is only one.</summary>
    public PlacementMap Map => map;

    /// <summary>Whether the write ends with <see cref="WriteStatus.NotLeader"/>, and without effect, if a split has divided its keys.</summary>
    public bool NeedsOneBucket { get; init; }

    /// <summary>Whether the keys are in a growing keyspace, where a later doubling divides them if none has yet.</summary>
    public bool SpansSlots { get; init; }

    /// <summary>Whether the changes have no common revision after those doublings, so that callers must not come to rely on one.</summary>
    public bool HidesRevision { get; init; }

    public Transaction Transaction => transaction;

    /// <summary>The bucket that the reply names: the only one that is changed, or else the first.</summary>
    public BucketId Bucket => split?.OnlyWriter is { } writer ? split.Shares[writer].Bucket : first;

    /// <summary>The steps for each bucket; null if there is only one bucket.</summary>
    public SplitTransaction? Split => split;

    /// <summary>The steps for each keyspace; null if all are in that of <see cref="Router"/>.</summary>
    public (KeyspaceRouter Router, Transaction Steps)[]? Keyspaces => keyspaces;
}
