using OrleansStore.Buckets.StateMachine;
using OrleansStore.Consensus;

namespace OrleansStore.Buckets.Replicas;

/// <content>A replica that drops its records: a witness, or one that its bucket has left. It keeps term, vote and the end of its log, so it votes as safely as any other.</content>
public sealed partial class BucketReplica
{
    // What a witness keeps for a voter that is away, and what it keeps where its memory or disk is short. Older entries are then with the other voters alone.
    private const long MaxWitnessLogBytes = 16 * 1024 * 1024;
    private const long MinWitnessLogBytes = 1024 * 1024;

    // What was applied when the bucket was known to have left this replica.
    private LogIndex? _leftAt;

    /// <summary>What all members knew to be committed while none of them counted this replica as one; null where the bucket has not moved away. The replica gives its room back as soon as it can.</summary>
    public LogIndex? LeftUpTo { get; set; }

    /// <summary>Whether the log names this replica as the witness.</summary>
    public bool IsWitness => _state.Stateless.Witness == _core.Id;

    // A hollow snapshot anywhere else could replace the full one that a leader sends.
    private bool MayTakeSnapshot => !_state.IsHollow || IsWitness || _leftAt == _applied;

    private bool CanDropRecords => _core.Role != RaftRole.Leader && PendingRequests == 0 && !_isTakingSnapshot && _received.Count == 0;

    private void VacateIfDue()
    {
        // Later entries may come from a leader that has taken this replica in again.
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

    // Not before the log here reaches back to what the others hold: until then one of them may need a snapshot from this replica.
    private void DropRecordsIfDue()
    {
        if (IsWitness && !_state.IsHollow && CanDropRecords && _core.FirstIndex <= _state.Stateless.Held.Next)
        {
            DropRecords();
        }
    }

    private void DropRecords()
    {
        (_state, _wholeLog, _isSnapshotWanted) = (_state.ToHollow(), null, true);
        ObserveStateless();
    }

    /// <summary>The last entry that a witness drops under a snapshot.</summary>
    private LogIndex FindWitnessCompactionPoint(LogIndex covered)
    {
        var room = IsMemoryShort || IsSpaceShort ? MinWitnessLogBytes : MaxWitnessLogBytes;
        var entries = _core.Entries(_core.FirstIndex, covered).Span;
        var dropped = entries.Length;
        while (dropped > 0 && entries[dropped - 1].Index > _state.Stateless.Held && (room -= entries[dropped - 1].SizeBytes) >= 0)
        {
            dropped--;
        }

        return new LogIndex(_core.FirstIndex.Value + (ulong)dropped - 1);
    }
}
