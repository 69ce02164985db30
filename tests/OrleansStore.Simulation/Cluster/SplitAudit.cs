using OrleansStore.Buckets.Commands;
using OrleansStore.Consensus;
using OrleansStore.Verification;

namespace OrleansStore.Simulation.Cluster;

/// <summary>Checks that no leader appends a write behind a split that it has not applied. That write would be planned for a state that is gone.</summary>
internal sealed class SplitAudit(SimCluster cluster, SimDatacenter datacenter)
{
    private readonly Dictionary<BucketId, LogIndex> _lastSplits = [];

    /// <summary>Takes each entry that the process writes to its log.</summary>
    public void Observe(BucketId bucket, Entry entry)
    {
        if (SplitCommand.IsIn(entry))
        {
            _lastSplits[bucket] = entry.Index;
        }
        else if (_lastSplits.TryGetValue(bucket, out var split) && entry.Index <= split)
        {
            _lastSplits.Remove(bucket);
        }
        else if (datacenter.Silo is { } silo && silo.StatusOf(bucket)?.Applied < split && entry is { Type: EntryType.Normal, Data.IsEmpty: false }
            && CommandCodec.Decode(entry.Data) is TransactionCommand or PrepareCommand)
        {
            // The status is published when the turn ends.
            cluster.World.After(TimeSpan.Zero, () =>
            {
                if (silo.StatusOf(bucket) is { Role: RaftRole.Leader } status && status.Term == entry.Term && status.Applied < split)
                {
                    cluster.Checks.Report(new Violation(
                        VerifiedProperty.Topology, $"the leader of bucket {bucket} has appended the write {entry.Index} before applying the split {split}"));
                }
            });
        }
    }
}
