using System.Collections.Concurrent;
using OrleansStore.Buckets.Replicas;

namespace OrleansStore.Service.Replicas.Cuts;

/// <summary>The states that the replicas of one process retain for one cut. Safe for concurrent use.</summary>
/// <remarks>
/// A log changes only in the turns of its replica. So a replica notes the end of its log at its first turn after the mark, and a bucket that sleeps through
/// the backup is not woken.
/// </remarks>
/// <param name="cut">The id of the cut.</param>
internal sealed class CutMark(ulong cut)
{
    private readonly ConcurrentDictionary<BucketId, RetainedState> _states = new();
    private volatile bool _hasEnded;

    public ulong Cut => cut;

    /// <summary>Returns the state that a replica retains for each mark. A mark that has none yet gets one at the present end of the log.</summary>
    public static RetainedState[] Retain(CutMark[] marks, BucketId bucket, LogIndex last) => [.. marks.Select(mark => mark.Retain(bucket, last))];

    /// <summary>Whether the replica must be loaded before a request can be answered.</summary>
    public bool Lacks(BucketId bucket) => !_states.TryGetValue(bucket, out var state) || state.IsPending;

    /// <summary>Answers a request in a turn of its bucket.</summary>
    public CutAnswer Answer(BucketId bucket, CutRequest request, BucketReplica? replica)
    {
        var answer = _states.GetValueOrDefault(bucket)?.Answer(request, replica?.State) ?? CutAnswer.Unavailable;
        if (replica is null)
        {
            DropIfReloadable(bucket);
        }

        return answer;
    }

    /// <summary>Frees the state of an unloaded replica if loading the replica will lead to the same state, unless the runner is reading it.</summary>
    public void DropIfReloadable(BucketId bucket)
    {
        if (_states.TryGetValue(bucket, out var state) && state is { IsOutdated: false, IsBeingRead: false })
        {
            _states.TryRemove(bucket, out _);
            state.Discard();
        }
    }

    /// <summary>Frees the states that their replicas have moved past. The others use no memory of their own.</summary>
    public void DiscardOutdated()
    {
        foreach (var (_, state) in _states)
        {
            if (state.IsOutdated)
            {
                state.Discard();
            }
        }
    }

    /// <summary>Frees all states, so that their tables can be deleted.</summary>
    public void End()
    {
        _hasEnded = true;
        foreach (var state in _states.Values)
        {
            state.Discard();
        }
    }

    private RetainedState Retain(BucketId bucket, LogIndex last)
    {
        var state = _states.GetOrAdd(bucket, static (_, index) => new RetainedState(index), last);
        if (_hasEnded)
        {
            state.Discard();
        }

        return state;
    }
}
