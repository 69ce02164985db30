using OrleansStore.Datacenters.Identity;

namespace OrleansStore.Datacenters;

/// <summary>Adapts the members known from cluster bootstrap and handshakes to the interface that the buckets use.</summary>
internal sealed class MemberDirectory(IMemberDirectory members) : Service.Engine.IMemberDirectory
{
    public ushort FeatureFloor => members.FeatureFloor;

    public ReplicaId Founding(DatacenterId datacenter)
    {
        foreach (var founder in members.Founders)
        {
            if (founder.Datacenter == datacenter)
            {
                return ReplicaId.Create(datacenter.Value, founder.Incarnation);
            }
        }

        return ReplicaId.None;
    }

    public ReplicaId Current(DatacenterId datacenter)
    {
        foreach (var member in members.Members)
        {
            if (member.Datacenter == datacenter)
            {
                return member.Replica;
            }
        }

        return ReplicaId.None;
    }

    public bool IsJoining(DatacenterId datacenter)
    {
        foreach (var member in members.Members)
        {
            if (member.Datacenter == datacenter)
            {
                return member.IsJoining;
            }
        }

        return false;
    }
}
