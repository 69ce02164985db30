namespace OrleansStore.Consensus;

/// <summary>The hibernation state of a replica.</summary>
public enum HibernationPhase
{
    /// <summary>The replica is active: it sends or expects heartbeats.</summary>
    Awake = 1,

    /// <summary>The leader has released its lease and is waiting for the other members to agree to sleep.</summary>
    Draining = 2,

    /// <summary>The replica sends and expects no messages. Ticks have no effect, and the driver may unload the replica from memory.</summary>
    Asleep = 3,
}
