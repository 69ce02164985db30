using OrleansStore.Diagnostics;

namespace OrleansStore.Consensus.State;

/// <summary>The current term, and this replica's vote, role and leader in it (Raft figure 2).</summary>
internal sealed class ReplicaState(ReplicaId id, Term storedTerm, ReplicaId storedVote)
{
    public ReplicaId Id { get; } = id;

    // Invariant: never decreases.
    public Term Term { get; private set; } = storedTerm;

    // Invariant: set at most once per term.
    public ReplicaId Vote { get; private set; } = storedVote;

    public RaftRole Role { get; set; }

    /// <summary>The leader of this term; <see cref="ReplicaId.None"/> while it is not known.</summary>
    public ReplicaId Leader { get; set; }

    public HibernationPhase Hibernation { get; set; } = HibernationPhase.Awake;

    /// <summary>The latest send time, on the leader's clock, of any message accepted from the leader of this term; null if there was none.</summary>
    public MonotonicTime? LastLeaderSend { get; private set; }

    public bool IsLeader => Role == RaftRole.Leader;

    public bool IsFollower => Role == RaftRole.Follower;

    /// <summary>Whether this replica is a follower that knows its leader, so that it can forward requests.</summary>
    public bool HasLeaderToFollow => IsFollower && Leader != ReplicaId.None;

    public bool IsAwake => Hibernation == HibernationPhase.Awake;

    public SoftState SoftState => new(Role, Leader);

    /// <summary>Moves to a later term, in which this replica has not voted. Has no effect for the current term.</summary>
    public void EnterTerm(Term term)
    {
        Invariant.Check(term >= Term, $"the term would fall from {Term} to {term}");
        if (term != Term)
        {
            Term = term;
            Vote = ReplicaId.None;
            LastLeaderSend = null;
        }
    }

    public void VoteFor(ReplicaId candidate)
    {
        Invariant.Check(Vote == ReplicaId.None || Vote == candidate, $"second vote in term {Term}: {Vote}, then {candidate}");
        Vote = candidate;
    }

    public void RecordLeaderSend(MonotonicTime sentAt) => LastLeaderSend = LastLeaderSend is { } last && last > sentAt ? last : sentAt;
}
