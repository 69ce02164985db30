using OrleansStore.Buckets.Replicas.LocalState;
using OrleansStore.Buckets.Replicas.Queues;
using OrleansStore.Buckets.Replicas.Splits;
using OrleansStore.Buckets.Replicas.Tables;
using OrleansStore.Consensus;

namespace OrleansStore.Buckets.Replicas.Raft;

/// <summary>Decides how far the committed entries may be applied. Nothing else sets the limits of the core.</summary>
internal sealed class ApplyGate(
    RaftCore core, AppliedState applied, ReplicaSplit split, Prefetcher prefetcher, FlushBarrier flushes, DeferredReplay replay, ProposalQueue proposals,
    ForwardedWrites forwarded, ReplyMemory replies)
{
    /// <summary>Whether the next results must wait for memory, because they may hold records from tables. The next tick tries again.</summary>
    public bool WaitsForReplies { get; private set; }

    /// <summary>The reason why the next committed entry is not applied; null if none is held back.</summary>
    public string? WaitsFor => applied.Index >= core.CommitIndex ? null
        : split.ApplyLimit <= applied.Index ? (split.LacksSpace ? "disk-space" : "split")
        : flushes.IsWaiting ? (flushes.LacksSpace ? "disk-space" : "flush")
        : core.ApplyLimit <= applied.Index ? "table-reads"
        : replay.IsActive ? "replay"
        : null;

    /// <summary>Call this before the core is asked for entries to apply.</summary>
    public void Advance()
    {
        split.Advance();
        if (split.Stage != SplitStage.None && flushes.IsFull)
        {
            split.AllowFlushes();
        }

        WaitsForReplies = proposals.Count + forwarded.Count > 0 && replies.IsOverdrawn;

        // A divided split keeps flushes paused until it is applied, so it must not wait for one. It loads nothing.
        var (cached, flushed) = (WaitsForReplies ? applied.Index : prefetcher.ReadAhead(), flushes.Advance());
        core.ApplyLimit = Lower(Lower(cached, split.Stage == SplitStage.Divided ? null : flushed), split.ApplyLimit);
        core.ApplyAllowanceBytes = replay.TakeAllowance() ?? core.ApplyAllowanceBytes;
    }

    private static LogIndex? Lower(LogIndex? left, LogIndex? right) => left < right ? left : right ?? left;
}
