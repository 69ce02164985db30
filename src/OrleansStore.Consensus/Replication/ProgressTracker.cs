using OrleansStore.Consensus.Membership;
using OrleansStore.Consensus.Quorums;

namespace OrleansStore.Consensus.Replication;

/// <summary>Tracks the progress of each member of a group and computes quorum results.</summary>
internal sealed class ProgressTracker(int maxInflightMessages, long maxInflightBytes)
{
    // Sorted by id, so that nothing depends on the order of a hash table.
    private Progress[] _members = [];

    public GroupConfig Config { get; private set; } = GroupConfig.Empty;

    public ReadOnlySpan<Progress> Members => _members;

    /// <inheritdoc cref="RaftCore.ScaleWindows"/>
    public int WindowFactor
    {
        get;
        set
        {
            field = value;
            foreach (var member in _members)
            {
                member.WindowFactor = value;
            }
        }
    } = 1;

    public Progress? Find(ReplicaId id)
    {
        foreach (var member in _members)
        {
            if (member.Id == id)
            {
                return member;
            }
        }

        return null;
    }

    /// <summary>Switches to a configuration. Remaining members keep their progress; new ones are probed from <paramref name="lastIndex"/>.</summary>
    public void SwitchTo(GroupConfig config, LogIndex lastIndex)
    {
        var ids = config.Members;
        var members = new Progress[ids.Length];
        for (var i = 0; i < ids.Length; i++)
        {
            var member = Find(ids[i]);
            if (member is null)
            {
                member = new Progress(ids[i], maxInflightMessages, maxInflightBytes) { WindowFactor = WindowFactor };
                member.Reset(LogIndex.None, lastIndex > LogIndex.None ? lastIndex : new LogIndex(1));

                // Treat a new member as active until the next quorum check, so that it can be sent a snapshot immediately.
                member.RecentActive = true;
            }

            member.IsLearner = config.IsLearner(ids[i]);
            members[i] = member;
        }

        _members = members;
        Config = config;
    }

    /// <summary>Returns the largest index that is durable on a majority (Raft section 5.3). A joint configuration requires a majority of each half.</summary>
    public LogIndex CommittedIndex() => new(MajorityOf(static (member, _) => member.Match.Value, 0));

    /// <summary>The largest read round that a majority confirmed.</summary>
    public ulong ConfirmedReadRound() => MajorityOf(static (member, _) => member.ConfirmedReadRound, 0);

    /// <summary>
    /// Returns the latest time such that a majority has confirmed a message sent at or after it; null if no majority has confirmed a message.
    /// </summary>
    /// <param name="self">The leader, which counts as confirmed at <paramref name="now"/>.</param>
    /// <param name="now">The current time.</param>
    /// <param name="floor">Only messages sent after this time count.</param>
    public MonotonicTime? ConfirmedSend(ReplicaId self, MonotonicTime now, MonotonicTime floor)
    {
        // Times may be negative and 0 means "unconfirmed", so measure them relative to the floor.
        var sinceFloor = MajorityOf(
            static (member, state) =>
            {
                var confirmed = member.Id == state.self ? state.now : member.ConfirmedSend;
                return confirmed is { } time && time > state.floor ? (ulong)(time.Ticks - state.floor.Ticks) : 0;
            },
            (self, now, floor));
        return sinceFloor is 0 or Quorum.Everything ? null : new MonotonicTime(floor.Ticks + (long)sinceFloor);
    }

    /// <summary>Whether a majority of the voters answered since the last call of <see cref="ForgetActivity"/>.</summary>
    public bool IsQuorumActive(ReplicaId self) =>
        MajorityOf(static (member, self) => member.RecentActive || member.Id == self ? 1UL : 0, self) != 0;

    /// <summary>Whether two members are a majority by themselves.</summary>
    public bool AreMajority(ReplicaId one, ReplicaId other) =>
        MajorityOf(static (member, pair) => member.Id == pair.one || member.Id == pair.other ? 1UL : 0, (one, other)) == 1;

    public void ForgetActivity(ReplicaId self)
    {
        foreach (var member in _members)
        {
            member.RecentActive = member.Id == self;
        }
    }

    public void ForgetVotes()
    {
        foreach (var member in _members)
        {
            member.Vote = null;
        }
    }

    /// <summary>Records a response to the current vote request. Only the first response from each voter counts.</summary>
    public void RecordVote(ReplicaId from, bool granted)
    {
        if (Find(from) is { } member)
        {
            member.Vote ??= granted;
        }
    }

    /// <summary>Counts the votes of the voters; those of learners do not count.</summary>
    public VoteResult TallyVotes() => Quorum.Both(Tally(Config.Voters.AsSpan()), Tally(Config.VotersOutgoing.AsSpan()));

    private VoteResult Tally(ReadOnlySpan<ReplicaId> voters)
    {
        var (granted, rejected) = (0, 0);
        foreach (var id in voters)
        {
            var vote = Find(id)?.Vote;
            granted += vote == true ? 1 : 0;
            rejected += vote == false ? 1 : 0;
        }

        return Quorum.MajorityVote(voters.Length, granted, rejected);
    }

    private ulong MajorityOf<TState>(Func<Progress, TState, ulong> value, TState state) =>
        Math.Min(MajorityOf(Config.Voters.AsSpan(), value, state), MajorityOf(Config.VotersOutgoing.AsSpan(), value, state));

    private ulong MajorityOf<TState>(ReadOnlySpan<ReplicaId> voters, Func<Progress, TState, ulong> value, TState state)
    {
        Span<ulong> values = stackalloc ulong[Quorum.MaxVoters];
        values = values[..voters.Length];
        for (var i = 0; i < voters.Length; i++)
        {
            values[i] = Find(voters[i]) is { HasForgotten: false } member ? value(member, state) : 0;
        }

        return Quorum.MajorityValue(values);
    }
}
