namespace OrleansStore.Consensus.Membership;

/// <summary>Specifies how a configuration change takes effect. The values are stored in log entries, so they are append-only; 0 is never valid.</summary>
public enum ConfigTransition : byte
{
    /// <summary>
    /// A single change is applied directly. Several changes use a joint configuration that the leader leaves automatically. An empty list of changes leaves the
    /// joint configuration.
    /// </summary>
    Auto = 1,

    /// <summary>Uses a joint configuration that the leader leaves automatically.</summary>
    JointImplicit = 2,

    /// <summary>Uses a joint configuration that lasts until a later, empty change leaves it.</summary>
    JointExplicit = 3,
}
