namespace OrleansStore.Service.Replicas.Membership;

/// <summary>The next step that the group of a bucket needs in order to follow the topology.</summary>
internal enum MoveNeed
{
    /// <summary>The group has the wanted members.</summary>
    Nothing = 1,

    /// <summary>The next step does not wait for a copy slot, or is not known.</summary>
    Step = 2,

    /// <summary>The next step copies the bucket to another datacenter, which only a few buckets do at a time.</summary>
    Copy = 3,

    /// <summary>The next step needs a datacenter that cannot be reached.</summary>
    Newcomer = 4,
}
