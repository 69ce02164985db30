using OrleansStore.Buckets.Replicas;
using OrleansStore.Consensus;
using OrleansStore.Service.Replicas.Cluster;
using OrleansStore.Service.Replicas.Resources;

namespace OrleansStore.Service.Replicas.Activation;

/// <summary>Creates a <see cref="BucketReplica"/> from what storage holds. Safe for concurrent use.</summary>
internal sealed class ReplicaFactory(SiloOptions options, SiloTopology topology, RandomForks random, SiloClock clock)
{
    /// <param name="bucket">The bucket.</param>
    /// <param name="id">The incarnation of the replica.</param>
    /// <param name="loaded">The result of the load.</param>
    /// <param name="promisedUntil">The end of the lease promise of this process's previous activation; zero if there was none.</param>
    public BucketReplica Create(BucketId bucket, ReplicaId id, StoredReplica loaded, MonotonicTime promisedUntil)
    {
        var stored = loaded.Opened.State;
        var applied = loaded.Applied;

        // Invariant "lease safety". A promise by another process expires one lease duration after its last message, which it sent before this process gained
        // the claim.
        var promisedByOthers = loaded.Opened.Claim.HeldSince + options.Raft.LeaseDuration;
        var start = new RaftStartState
        {
            // A snapshot covers only committed entries, so the commit index is at least its index.
            HardState = stored.HardState.Commit >= applied ? stored.HardState : stored.HardState with { Commit = applied },
            Compacted = stored.IsPartial ? stored.Entries[0].Id : stored.CompactedTo,
            Entries = stored.Entries.Skip(stored.IsPartial ? 1 : 0).ToArray(),
            Applied = applied,
            Config = loaded.Config,
            PromisedUntil = promisedUntil > promisedByOthers ? promisedUntil : promisedByOthers,
        };
        var snapshot = stored.Snapshot is { } descriptor ? new RaftSnapshot(descriptor.Metadata, descriptor.Metadata.Index.Value) : null;
        var replica = new BucketReplica(
            options.ForReplica(id, PriorityOf(bucket)), start, loaded.State, snapshot, StoredTimes.ToWallTime(stored.DueTime), random.Next(), clock.Read());
        replica.RetainedLog.IsEnabled = stored.Snapshot is { TableMark: not 0 };
        if (stored.IsPartial)
        {
            replica.RetainedLog.Recover(stored.CompactedTo, stored.SkippedBytes);

            // The replica cannot count the replayed entries that were left in storage, and the next start should not need them again.
            replica.RequestSnapshot(stored.Entries[0].Index);
        }

        if (loaded.State.IsHollow && stored.Snapshot is { TableMark: not 0 })
        {
            replica.Repair.Begin();
        }

        return replica;
    }

    /// <summary>The rank in the campaign order; the last rank if the bucket is about to leave this datacenter.</summary>
    private int PriorityOf(BucketId bucket)
    {
        var ring = topology.Placement.SilosOf(bucket);
        var rank = ring.IndexOf(topology.Local);
        return rank >= 0 ? rank : ring.Length;
    }
}
