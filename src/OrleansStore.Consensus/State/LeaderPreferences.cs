namespace OrleansStore.Consensus.State;

/// <summary>The driver's preferences about which members should lead. They affect only timing and the choice of a successor, never safety.</summary>
internal sealed class LeaderPreferences
{
    /// <summary>Whether this replica may campaign.</summary>
    public bool MayLead { get; set; } = true;

    /// <summary>The member that should lead whenever it can; <see cref="ReplicaId.None"/> for no preference.</summary>
    public ReplicaId Preferred { get; set; }

    /// <summary>Members that should lead only if no other can.</summary>
    public IReadOnlyCollection<ReplicaId> LowPriority { get; set; } = [];

    /// <summary>Members that may hold the log without the state.</summary>
    public IReadOnlyCollection<ReplicaId> LogOnly { get; set; } = [];
}
