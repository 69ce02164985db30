namespace OrleansStore.Buckets.Replicas.LocalState;

/// <summary>What the driver has reported about this process and the group. <see cref="BucketReplica"/> documents the properties, and alone sets them.</summary>
internal sealed class ReplicaConditions
{
    public IReadOnlyCollection<ReplicaId> Unreachable { get; set; } = [];

    public bool CampaignsFirst { get; set; }

    public bool IsChangingMembers { get; set; }

    public LogIndex? LeftUpTo { get; set; }

    public WriteStatus? RefusesWritesWith { get; set; }

    public bool RefusesDeletes { get; set; }

    public bool IsSpaceShort { get; set; }

    public bool IsMemoryShort { get; set; }
}
