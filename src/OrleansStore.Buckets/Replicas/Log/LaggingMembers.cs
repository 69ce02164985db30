using OrleansStore.Buckets.Replicas.LocalState;
using OrleansStore.Consensus;

namespace OrleansStore.Buckets.Replicas.Log;

/// <summary>Estimates which stored entries the other members may still need.</summary>
internal sealed class LaggingMembers(RaftCore core, ReplicaConditions conditions)
{
    // For each unreachable member, the start of the stored log when it was first missed.
    private readonly Dictionary<ReplicaId, LogIndex> _absentSince = [];

    /// <summary>Returns the index after which a member may need the entries. A follower assumes that the reachable voters are up to date.</summary>
    /// <param name="start">The index before the first stored entry.</param>
    public LogIndex FindNeeded(LogIndex start)
    {
        var needed = core.DurableIndex;
        foreach (var member in core.Config.Members)
        {
            needed = member != core.Id && PositionOf(member, start) is { } position && position < needed ? position : needed;
        }

        return needed;
    }

    private LogIndex? PositionOf(ReplicaId member, LogIndex start)
    {
        var match = core.MatchIndexOf(member);
        if (!conditions.Unreachable.Contains(member))
        {
            // The match index of a member that waits for a snapshot is before the log. All entries are then kept, whichever snapshot it will get.
            _absentSince.Remove(member);
            return match;
        }

        _absentSince.TryAdd(member, start);
        var position = match > LogIndex.None ? match : _absentSince[member];

        // Once an absent member has lost one entry, the others are of no use to it.
        return position >= start ? position : null;
    }
}
