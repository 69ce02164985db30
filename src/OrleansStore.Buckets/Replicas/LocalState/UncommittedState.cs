using OrleansStore.Buckets.StateMachine;
using OrleansStore.Consensus;

namespace OrleansStore.Buckets.Replicas.LocalState;

/// <summary>The state that results from applying the whole log, including the entries that are not known to be committed.</summary>
/// <remarks>
/// A follower learns of a commit later than the clients do, and persists the commit index only with the next entry. The last acknowledged writes may therefore
/// be at the tail of the only surviving replica's log. Without a majority, no leader can be elected to commit them.
/// </remarks>
internal sealed class UncommittedState(RaftCore core, AppliedState applied)
{
    // Null if no read has needed it. Invariant: it is a separate copy, so uncommitted entries never reach the applied state.
    private (EntryId Last, BucketState State)? _cached;

    /// <summary>Frees the copy. Call this whenever the applied state changes.</summary>
    public void Invalidate() => _cached = null;

    /// <summary>Returns the state after the last entry. It is cached until an entry is appended or applied.</summary>
    public BucketState Read()
    {
        var last = core.LastEntry;
        if (last.Index == applied.Index || core.FirstIndex > applied.Index.Next)
        {
            // In the second case, the log starts after a snapshot that is still being persisted and has not been installed yet.
            return applied.State;
        }

        if (_cached is not { } cached || cached.Last != last)
        {
            cached = (last, applied.State.Fork());
            foreach (ref readonly var entry in core.Entries(applied.Index.Next, last.Index).Span)
            {
                if (entry.Type != EntryType.ConfigChange)
                {
                    cached.State.Apply(entry.Data);
                }
            }

            _cached = cached;
        }

        return cached.State;
    }

    /// <summary>Answers the request of a rescue. It needs no leader, and changes nothing.</summary>
    public CutAnswer AnswerRescue(CutRequest request)
    {
        // A replica that is not a member has either left the group or not received its data yet.
        if (applied.State.IsHollow || !core.Config.IsMember(core.Id))
        {
            return CutAnswer.Lost;
        }

        var (state, last) = (Read(), core.LastEntry);
        if (request.Query != CutQuery.LogEnd)
        {
            var fork = new RetainedState(last.Index);
            fork.Observe(last.Index, state);
            try
            {
                return fork.Answer(request with { Index = last.Index });
            }
            finally
            {
                fork.Discard();
            }
        }

        var (statistics, uncommitted) = (state.GetStatistics(), (int)(last.Index.Value - core.CommitIndex.Value));
        var log = new WholeLog(last.Term, last.Index, uncommitted, state.AppliedTime, statistics.Records + statistics.Files);
        return new CutAnswer(CutStatus.Read) { Revision = state.Revision, Log = log };
    }
}
