using System.Numerics;
using OrleansStore.Placement;

namespace OrleansStore.Datacenters.Identity;

/// <summary>Judges the history of the own data by what the other datacenters remember of them. Pure.</summary>
/// <remarks>infra/docs/design/datacenters.md has the argument: what can be known, and what cannot.</remarks>
internal static class HistoryComparison
{
    /// <summary>Finds a datacenter that remembers a mark which the own history does not hold.</summary>
    /// <param name="own">The own history.</param>
    /// <param name="told">What the others told last, by datacenter.</param>
    /// <returns>Null where nobody knows of a later time.</returns>
    public static DatacenterId? FindWitness(HomeHistory own, IReadOnlyDictionary<DatacenterId, PeerHistory> told)
    {
        foreach (var (datacenter, history) in told.OrderBy(each => each.Key))
        {
            if (!own.Holds(history.Remembered))
            {
                return datacenter;
            }
        }

        return null;
    }

    /// <summary>Takes in the marks of the others.</summary>
    /// <param name="own">The own history.</param>
    /// <param name="heard">The others that hold the store.</param>
    /// <param name="told">What they told last.</param>
    /// <returns><paramref name="own"/> itself where there is nothing new.</returns>
    public static HomeHistory Learn(HomeHistory own, IReadOnlyDictionary<DatacenterId, PeerIdentity> heard, IReadOnlyDictionary<DatacenterId, PeerHistory> told)
    {
        foreach (var (datacenter, history) in told.OrderBy(each => each.Key))
        {
            var incarnation = heard[datacenter].Incarnation;
            var known = own.MarkOf(datacenter, incarnation);

            // What is remembered is the evidence against data that were put back, so it gives way only to data that hold it.
            if (!history.IsSilent && known != history.Own && (known == HistoryMark.None || known == history.Confirmed))
            {
                own = own.Remember(new RememberedMark(datacenter, incarnation, history.Own));
            }
        }

        return own;
    }

    /// <summary>Whether data that have forgotten something do no harm: each write is on both datacenters, or on one alone, so that no two majorities meet in the one that forgot only.</summary>
    public static bool IsHarmless(Topology topology) => topology.Goal.ReplicasPerBucket <= 2;

    /// <summary>Whether the datacenter could join anew now: every bucket has a majority of members that have forgotten nothing, as far as they all know of each other.</summary>
    /// <param name="own">The datacenter that was put back.</param>
    /// <param name="topology">The topology.</param>
    /// <param name="heard">The others that are connected.</param>
    /// <param name="told">What they told last.</param>
    public static bool CanJoinAnew(
        DatacenterId own, Topology topology, IReadOnlyDictionary<DatacenterId, PeerIdentity> heard, IReadOnlyDictionary<DatacenterId, PeerHistory> told)
    {
        var intact = told.Where(each => !each.Value.IsSilent && heard[each.Key].Phase == FormationPhase.Member).ToList();
        var all = intact.Aggregate(0UL, (bits, each) => bits | BitOf(each.Key));
        if (intact.Exists(each => ((each.Value.Compared | BitOf(each.Key)) & all) != all))
        {
            // One of them may yet find out that it was put back, too.
            return false;
        }

        return HasMajorityWithout(topology, topology.Datacenters.Count(datacenter => datacenter.Id != own) - BitOperations.PopCount(all));
    }

    /// <summary>Whether every bucket keeps a majority without this datacenter and the given number of its peers.</summary>
    public static bool HasMajorityWithout(Topology topology, int peers) => topology.Goal.ReplicasPerBucket - 1 - peers > topology.Goal.ReplicasPerBucket / 2;

    /// <summary>The bit of a datacenter in <see cref="PeerHistory.Compared"/>: the same whichever topology each side knows.</summary>
    public static ulong BitOf(DatacenterId datacenter) => 1UL << ((datacenter.Value - 1) % Topology.MaxDatacenters);
}
