using OrleansStore.Buckets.StateMachine;

namespace OrleansStore.Service.Engine;

/// <summary>The engine port that maps datacenters to replica ids, as learned from cluster bootstrap and link handshakes. Safe for concurrent use.</summary>
public interface IMemberDirectory
{
    /// <summary>The incarnation that a datacenter had when the store was formed: the first configuration of every bucket names it. Never changes.</summary>
    ReplicaId Founding(DatacenterId datacenter);

    /// <summary>
    /// The current incarnation of a datacenter, as far as is known locally. It differs from the founding one if the data directory was wiped.
    /// </summary>
    ReplicaId Current(DatacenterId datacenter);

    /// <summary>Whether the current incarnation of a datacenter last reported that it is joining, that is, it does not vote in all its groups yet.</summary>
    bool IsJoining(DatacenterId datacenter) => false;

    /// <summary>
    /// The minimum feature level that a program must support to run any datacenter of the store. It never decreases. The default is the newest level.
    /// </summary>
    ushort FeatureFloor => FeatureLevels.Supported;
}
