using OrleansStore.Buckets.StateMachine;
using OrleansStore.Consensus;

namespace OrleansStore.Buckets.Replicas;

/// <content>
/// A log-only replica: a witness, or a replica whose bucket has moved away. It drops its records but keeps its term, its vote and the tail of its log,
/// so it votes as safely as any other replica.
/// </content>
public sealed partial class BucketReplica
{
    // The log that a witness retains for an absent voter: normally, and when memory or disk space is short. Only the other voters hold older entries.
    private const long MaxWitnessLogBytes = 16 * 1024 * 1024;
    private const long MinWitnessLogBytes = 1024 * 1024;

    // The applied index at which this replica dropped its records because the bucket had moved away.
    private LogIndex? _leftAt;

    /// <summary>
    /// The index that all members knew to be committed while none of them listed this replica as a member. Null if the bucket has not moved away. Once it is
    /// set, the replica frees its records as soon as it can.
    /// </summary>
    public LogIndex? LeftUpTo { get; set; }

    /// <summary>Whether the log names this replica as the witness.</summary>
    public bool IsWitness => _state.Stateless.Witness == _core.Id;

    // A log-only snapshot taken at any other point could replace the full one that a leader sends.
    private bool MayTakeSnapshot => !_state.IsHollow || IsWitness || _leftAt == _applied;

    private bool CanDropRecords => _core.Role != RaftRole.Leader && PendingRequests == 0 && !_isTakingSnapshot && _received.Count == 0;

    private void VacateIfDue()
    {
        // Later entries may come from a leader that has added this replica again.
        if (!(_applied <= LeftUpTo) || _leftAt == _applied || !CanDropRecords || _state.FeatureLevel < FeatureLevels.Coordination)
        {
            return;
        }

        _leftAt = _applied;
        DropRecords();
        if (Latest is { } latest)
        {
            CompactUnder(latest);
        }
    }

    // Wait until the local log reaches back to the index that the other voters hold. Until then, one of them may need a snapshot from this replica.
    private void DropRecordsIfDue()
    {
        if (IsWitness && !_state.IsHollow && CanDropRecords && _core.FirstIndex <= _state.Stateless.Held.Next)
        {
            DropRecords();
        }
    }

    private void DropRecords()
    {
        (_state, _wholeLog, _isSnapshotWanted) = (_state.ToLogOnly(), null, true);
        ObserveStateless();
    }

    /// <summary>Returns the last entry that a witness may drop after a snapshot.</summary>
    private LogIndex FindWitnessCompactionPoint(LogIndex covered)
    {
        var capacity = IsMemoryShort || IsSpaceShort ? MinWitnessLogBytes : MaxWitnessLogBytes;
        var entries = _core.Entries(_core.FirstIndex, covered).Span;
        var dropped = entries.Length;
        while (dropped > 0 && entries[dropped - 1].Index > _state.Stateless.Held && (capacity -= entries[dropped - 1].SizeBytes) >= 0)
        {
            dropped--;
        }

        return new LogIndex(_core.FirstIndex.Value + (ulong)dropped - 1);
    }
}
