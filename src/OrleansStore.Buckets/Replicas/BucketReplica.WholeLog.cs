using OrleansStore.Buckets.StateMachine;
using OrleansStore.Consensus;

namespace OrleansStore.Buckets.Replicas;

/// <content>Serves reads that include entries not known to be committed.</content>
/// <remarks>
/// A follower learns of a commit later than the clients do, and persists the commit index only with the next entry. The last acknowledged writes may therefore
/// be at the tail of the only surviving replica's log, where no election can ever commit them.
/// </remarks>
public sealed partial class BucketReplica
{
    // The state after applying the whole log, or null if no read has needed it. Invariant: it is a separate copy, so uncommitted entries never reach _state.
    private (EntryId Last, BucketState State)? _wholeLog;

    /// <summary>Answers the request of a rescue. It needs no leader, and changes nothing.</summary>
    internal CutAnswer AnswerFromWholeLog(CutRequest request)
    {
        // A replica that is not a member has either left the group or not received its data yet.
        if (_state.IsHollow || !_core.Config.IsMember(_core.Id))
        {
            return CutAnswer.Lost;
        }

        var (state, last) = (ReadWholeLog(), _core.LastEntry);
        if (request.Query != CutQuery.LogEnd)
        {
            var fork = new RetainedState(last.Index);
            fork.Observe(last.Index, state);
            return fork.Answer(request with { Index = last.Index });
        }

        var (survey, uncommitted) = (state.GetStatistics(), (int)(last.Index.Value - _core.CommitIndex.Value));
        var log = new WholeLog(last.Term, last.Index, uncommitted, state.AppliedTime, survey.Records + survey.Files);
        return new CutAnswer(CutStatus.Read) { Revision = state.Revision, Log = log };
    }

    /// <summary>Returns the state that results from applying the whole log. It is cached until an entry is appended or applied.</summary>
    private BucketState ReadWholeLog()
    {
        var last = _core.LastEntry;
        if (last.Index == _applied || _core.FirstIndex > _applied.Next)
        {
            // In the second case, the log starts after a snapshot that is still being persisted and has not been installed yet.
            return _state;
        }

        if (_wholeLog is not { } known || known.Last != last)
        {
            known = (last, _state.Fork());
            foreach (ref readonly var entry in _core.Entries(_applied.Next, last.Index).Span)
            {
                if (entry.Type != EntryType.ConfigChange)
                {
                    known.State.Apply(entry.Data);
                }
            }

            _wholeLog = known;
        }

        return known.State;
    }
}
