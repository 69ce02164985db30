namespace OrleansStore.Consensus.Membership;

/// <summary>The kind of change to one member. The values are stored in log entries, so they are append-only; 0 is never valid.</summary>
public enum ConfigChangeType : byte
{
    /// <summary>The replica becomes a voter; a learner is promoted.</summary>
    AddVoter = 1,

    /// <summary>The replica becomes a learner; a voter is demoted.</summary>
    AddLearner = 2,

    /// <summary>The replica leaves the group.</summary>
    Remove = 3,

    /// <summary>The membership does not change; the entry serves only as a notification.</summary>
    Update = 4,
}
