using OrleansStore.Buckets.Replicas.LocalState;
using OrleansStore.Buckets.Replicas.Log;
using OrleansStore.Consensus;
using OrleansStore.Consensus.Messages;

namespace OrleansStore.Buckets.Replicas.Raft;

/// <summary>Bounds the unapplied entries of a follower whose state is on disk, which may store entries much faster than it applies them.</summary>
/// <remarks>It delays the acknowledgements, so that the leader's window closes. A delay is always safe, and heartbeats are still answered.</remarks>
internal sealed class AppendThrottle(RaftCore core, RetainedLog retained, DeferredReplay replay, ReplicaEffects effects)
{
    private const long MaxBacklogBytes = 256 * 1024;

    // An acknowledgement covers the earlier ones, so only the latest is kept.
    private RaftMessage? _delayed;

    private bool IsBehind => retained.IsEnabled && core.Role == RaftRole.Follower && core.HasApplyBacklog(replay.Target, MaxBacklogBytes);

    /// <summary>Stops deferring the recovered log if new entries pile up behind it.</summary>
    public void EndReplayIfBehind()
    {
        if (replay.IsActive && IsBehind)
        {
            replay.End();
        }
    }

    public void AfterFlush()
    {
        var messages = effects.Messages;
        if (IsBehind)
        {
            _delayed = messages.FindLastIndex(IsAcknowledgement) is >= 0 and var last ? messages[last] : _delayed;
            messages.RemoveAll(IsAcknowledgement);
        }
        else if (_delayed is { } delayed)
        {
            messages.Insert(0, delayed);
            _delayed = null;
        }
    }

    private static bool IsAcknowledgement(RaftMessage message) => message is { Type: RaftMessageType.AppendResponse, Reject: false, Index.Value: > 0 };
}
