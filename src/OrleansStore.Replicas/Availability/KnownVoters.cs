using System.Numerics;
using OrleansStore.Placement;

namespace OrleansStore.Service.Availability;

/// <summary>Determines the voters of a bucket's group from the reports of its replicas. Does no IO.</summary>
/// <remarks>
/// <para>If the topology has never changed, the ring gives the voters. After a change a bucket may be moving, and only its log defines its members.</para>
/// <para>A set of voters is authoritative if a majority of them report that set and have no later membership change in their logs. The next change commits only
/// when a majority of that set has logged it, and any two majorities share a voter. So every entry that was committed before the query is in the log of one of
/// these voters.</para>
/// </remarks>
internal static class KnownVoters
{
    /// <summary>Packs the voters of a group into one bit each. Returns 0, which means unknown, if two voters share a bit.</summary>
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

    /// <summary>The datacenters that vote in a bucket's group; empty if too few of them have confirmed the set.</summary>
    /// <param name="placement">The topology.</param>
    /// <param name="bucket">The bucket.</param>
    /// <param name="reportOf">Returns the position report of a datacenter, or null if there is none.</param>
    public static ReadOnlySpan<DatacenterId> Of(PlacementMap placement, BucketId bucket, Func<DatacenterId, PositionReport?> reportOf)
    {
        if (!placement.HasChanged)
        {
            return placement.SilosOf(bucket);
        }

        foreach (var datacenter in placement.Topology.Silos)
        {
            if (reportOf(datacenter.Id)?[bucket].Voters is { } claimed and not 0)
            {
                var voters = Unpack(placement, claimed);
                if (voters.Length == BitOperations.PopCount(claimed) && voters.Count(voter => reportOf(voter)?[bucket].Voters == claimed) > voters.Length / 2)
                {
                    return voters;
                }
            }
        }

        return [];
    }

    /// <summary>The most likely voters of a group whose voters are not confirmed. This serves reports, and must never permit anything.</summary>
    public static SiloId[] Estimate(PlacementMap placement, BucketId bucket, Func<SiloId, PositionReport?> reportOf)
    {
        var topology = placement.Topology;
        var claims = topology.Silos.Select(silo => reportOf(silo.Id)?[bucket] ?? default).Where(static position => position.Voters != 0);
        return claims.DefaultIfEmpty().MaxBy(static position => position.Commit).Voters is not 0 and var claimed
            ? Unpack(placement, claimed)
            : Array.ConvertAll(placement.SilosOf(bucket).ToArray(), silo => FindSource(silo) ?? silo);

        // An assigned silo that answers without a vote may be waiting for the bucket from a silent sibling.
        SiloId? FindSource(SiloId assigned) => reportOf(assigned) is null || placement.IsNewChild(bucket) ? null
            : topology.SilosIn(topology.HomeOf(assigned)).Where(silo => reportOf(silo.Id) is null).MaxBy(static silo => silo.State == SiloState.Draining)?.Id;
    }

    private static SiloId[] Unpack(PlacementMap placement, ulong voters) =>
        [.. placement.Topology.Silos.Select(static each => each.Id).Where(each => (BitOf(each) & voters) != 0)];

    private static ulong BitOf(DatacenterId datacenter) => 1UL << ((datacenter.Value - 1) % Topology.MaxDatacenters);
}
