using OrleansStore.Buckets.StateMachine;
using OrleansStore.Consensus;

namespace OrleansStore.Buckets.Replicas.LocalState;

/// <summary>The replicated state of a replica, and the log position that it reflects.</summary>
/// <remarks>Invariant "state from the log alone": applying the log up to <see cref="Index"/> gives <see cref="State"/>.</remarks>
internal sealed class AppliedState(ReplicaId id, BucketState initial, LogIndex index, Term term)
{
    // The states that running backups need. Each observes every applied entry until it has taken its copy.
    private RetainedState[] _retained = [];

    /// <summary>The state. A snapshot replaces the object, so do not keep it between calls.</summary>
    public BucketState State { get; private set; } = initial;

    public LogIndex Index { get; private set; } = index;

    /// <summary>The term of the last applied entry.</summary>
    public Term Term { get; private set; } = term;

    /// <inheritdoc cref="ReplicaStatus.ConfigIndex"/>
    public LogIndex ConfigIndex { get; private set; }

    /// <summary>The applied index at which the records were dropped because the bucket had moved away; null if they never were.</summary>
    public LogIndex? VacatedAt { get; private set; }

    /// <summary>Whether the log names this replica as the witness.</summary>
    public bool IsWitness => State.Stateless.Witness == id;

    /// <summary>Records that an entry has been applied to the state or to the membership.</summary>
    public void Advance(in Entry entry)
    {
        (Index, Term) = (entry.Index, entry.Term);
        ConfigIndex = entry.Type == EntryType.ConfigChange ? entry.Index : ConfigIndex;
        FillRetained();
    }

    /// <summary>Replaces the state with that of a snapshot from the leader.</summary>
    public void Install(BucketState state, SnapshotMetadata position)
    {
        State.Tables.Release();
        state.Tables.FollowMerges();
        (State, Index, Term, ConfigIndex) = (state, position.Index, position.Term, LogIndex.None);
        FillRetained();
    }

    /// <summary>Replaces the state with the half that it keeps in a split.</summary>
    public void KeepHalf(BucketState half)
    {
        State.PassEvictedTo(half);
        State.Tables.Release();
        State = half;
    }

    /// <summary>Makes the replica log-only.</summary>
    public void DropRecords(bool hasMovedAway)
    {
        VacatedAt = hasMovedAway ? Index : VacatedAt;
        State.Tables.Release();
        State = State.ToLogOnly();
    }

    /// <summary>Sets the states that are filled when their entries have been applied.</summary>
    public void Retain(RetainedState[] states)
    {
        _retained = states;
        FillRetained();
    }

    private void FillRetained()
    {
        foreach (var retained in _retained)
        {
            retained.Observe(Index, State);
        }
    }
}
