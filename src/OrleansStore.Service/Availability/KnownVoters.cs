using System.Numerics;
using OrleansStore.Placement;

namespace OrleansStore.Service.Availability;

/// <summary>Finds out who votes in a bucket's group, from what the replicas say. Pure.</summary>
/// <remarks>
/// <para>While the topology has never changed that is the ring. Afterwards a bucket may be on its way, and the log of its group alone says who its members are.</para>
/// <para>A set of voters is known to decide if a majority of them say that it does, each with no later change of the members in its log. For the next change is committed only once it stands in the logs of a majority of
/// those before it, and two majorities share a voter. So whatever was committed before they were asked stands in the log of one of them.</para>
/// </remarks>
internal static class KnownVoters
{
    /// <summary>Packs the voters of a group: one bit each. 0 where two share a bit, which is as good as not to know them.</summary>
    public static ulong Pack(IEnumerable<ReplicaId> voters)
    {
        var (bits, count) = (0UL, 0);
        foreach (var voter in voters)
        {
            bits |= BitOf(new DatacenterId(voter.Datacenter));
            count++;
        }

        return BitOperations.PopCount(bits) == count ? bits : 0;
    }

    /// <summary>Whether packed voters include a datacenter that is not wanted.</summary>
    public static bool HasOthers(ulong voters, ReadOnlySpan<DatacenterId> wanted)
    {
        foreach (var datacenter in wanted)
        {
            voters &= ~BitOf(datacenter);
        }

        return voters != 0;
    }

    /// <summary>The datacenters that vote in a bucket's group; empty where too few have said so.</summary>
    /// <param name="placement">The topology.</param>
    /// <param name="bucket">The bucket.</param>
    /// <param name="reportOf">What a datacenter has said of its replicas; null for nothing.</param>
    public static ReadOnlySpan<DatacenterId> Of(PlacementMap placement, BucketId bucket, Func<DatacenterId, PositionReport?> reportOf)
    {
        if (!placement.HasChanged)
        {
            return placement.DatacentersOf(bucket);
        }

        foreach (var datacenter in placement.Topology.Datacenters)
        {
            if (reportOf(datacenter.Id)?[bucket].Voters is { } claimed and not 0)
            {
                var voters = placement.Topology.Datacenters.Where(each => (BitOf(each.Id) & claimed) != 0).Select(static each => each.Id).ToArray();
                if (voters.Length == BitOperations.PopCount(claimed) && voters.Count(voter => reportOf(voter)?[bucket].Voters == claimed) > voters.Length / 2)
                {
                    return voters;
                }
            }
        }

        return [];
    }

    private static ulong BitOf(DatacenterId datacenter) => 1UL << ((datacenter.Value - 1) % Topology.MaxDatacenters);
}
