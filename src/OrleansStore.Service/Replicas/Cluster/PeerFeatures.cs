using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.Replicas;
using OrleansStore.Service.Peers;

namespace OrleansStore.Service.Replicas.Cluster;

/// <summary>Determines which datacenters can be reached, and which payloads their releases can read. Safe for concurrent use.</summary>
/// <remarks>Older releases treat a payload with an unknown kind or consistency as corrupt, so it must not be sent to them.</remarks>
internal sealed class PeerFeatures(DatacenterId local, IPeerLinks links)
{
    // The first link level that supports uncommitted reads.
    private const uint UncommittedReadsLevel = 2;

    // The first link level that supports position queries.
    private const uint PositionsLevel = 2;

    // The first link level that supports cross-bucket transactions, locks, leases, lock-protected writes, transactions with two branches, reads or
    // increments, and callers' positions.
    private const uint CoordinationLevel = 3;

    // The first link level that supports history reads.
    private const uint HistoryLevel = 3;

    // The first link level that supports increments with an expiry, files and backups.
    private const uint FilesLevel = 4;

    // The first link level that supports ranges in any transaction, and a second branch over several buckets.
    private const uint CombinedStepsLevel = 5;

    // The link level of release 0.5.
    private const uint GrowthLevel = 6;

    public static bool NeedsCoordination(BucketRequest request) =>
        request is WriteRequest { Transaction.NeedsCoordination: true } or PartRequest or QueryRequest;

    /// <summary>Whether a datacenter can be reached directly now; true for the local one.</summary>
    public bool IsReachable(DatacenterId datacenter) => datacenter == local || links.StateOf(datacenter) == LinkState.Up;

    public bool SupportsPositions(DatacenterId peer) => links.FeatureLevelOf(peer) >= PositionsLevel;

    public bool SupportsHistory(DatacenterId peer) => links.FeatureLevelOf(peer) >= HistoryLevel;

    public bool SupportsBackups(DatacenterId peer) => links.FeatureLevelOf(peer) >= FilesLevel;

    public bool SupportsSiloCalls(SiloId peer) => links.FeatureLevelOf(peer) >= CombinedStepsLevel;

    public bool SupportsGrowth(SiloId peer) => peer == local || links.FeatureLevelOf(peer) >= GrowthLevel;

    public bool CanRead(DatacenterId to, BucketRequest request) => to == local || links.FeatureLevelOf(to) >= request switch
    {
        WriteRequest { Transaction.UsesRanges: true } or QueryRequest { Transaction.UsesRanges: true } => CombinedStepsLevel,
        PartRequest { Command: PrepareCommand { Part.NeedsLevel4: true } } => CombinedStepsLevel,
        CutRequest => FilesLevel,
        WriteRequest write when TransactionCodec.NeedsLevel3(write.Transaction) => FilesLevel,
        PartRequest { Command: PrepareCommand prepare } when TransactionCodec.NeedsLevel3(prepare.Part.Transaction) => FilesLevel,
        QueryRequest { Transaction: { UsesFiles: true } or { Ordered: not null } } => FilesLevel,
        PageRequest { Scan: { Delimiter.IsEmpty: false } or { IncludeTotals: true } } => FilesLevel,
        WriteRequest or PartRequest or QueryRequest when NeedsCoordination(request) => CoordinationLevel,
        { After.Value: > 0 } => CoordinationLevel,
        HistoryRequest or PageRequest { Scan.Moment.IsNow: false } => HistoryLevel,
        ReadRequest { Consistency: ReadConsistency.Uncommitted } or PageRequest { Scan.Consistency: ReadConsistency.Uncommitted } => UncommittedReadsLevel,
        _ => 0,
    };
}
