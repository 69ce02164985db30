using OrleansStore.Placement;

namespace OrleansStore.Datacenters.Identity;

/// <summary>
/// Detects restored data by comparing the local history with the restore markers that other datacenters remember. All methods are pure functions.
/// </summary>
/// <remarks>infra/docs/design/placement.md explains which cases can be detected and which cannot.</remarks>
internal static class HistoryComparison
{
    /// <summary>Finds a datacenter that remembers a restore marker that the local history does not contain.</summary>
    /// <param name="own">The local history.</param>
    /// <param name="reported">The latest report of each peer.</param>
    /// <returns>Null if no peer has seen a later state.</returns>
    public static DatacenterId? FindWitness(RestoreHistory own, IReadOnlyDictionary<DatacenterId, PeerHistory> reported)
    {
        foreach (var (datacenter, history) in reported.OrderBy(each => each.Key))
        {
            if (!own.Holds(history.Remembered))
            {
                return datacenter;
            }
        }

        return null;
    }

    /// <summary>Records the restore markers of the peers.</summary>
    /// <param name="own">The local history.</param>
    /// <param name="heard">The peers that hold the store.</param>
    /// <param name="reported">The latest report of each peer.</param>
    /// <returns>The updated history, or <paramref name="own"/> itself if nothing is new.</returns>
    public static RestoreHistory Learn(
        RestoreHistory own, IReadOnlyDictionary<DatacenterId, PeerIdentity> heard, IReadOnlyDictionary<DatacenterId, PeerHistory> reported)
    {
        foreach (var (datacenter, history) in reported.OrderBy(each => each.Key))
        {
            var incarnation = heard[datacenter].Incarnation;
            var known = own.MarkerOf(datacenter, incarnation);

            // The remembered marker is the evidence of a restore, so replace it only after the peer has confirmed that its history contains it.
            if (!history.IsSilent && known != history.Own && (known == HistoryMark.None || known == history.Confirmed))
            {
                own = own.Remember(new RememberedMarker(datacenter, incarnation, history.Own));
            }
        }

        return own;
    }

    /// <summary>
    /// Returns whether one datacenter can lose writes without harm. With at most two replicas, every write is on all of them, so two majorities never overlap
    /// only in the datacenter that lost data.
    /// </summary>
    public static bool IsHarmless(Topology topology) => topology.Goal.ReplicasPerBucket <= 2;

    /// <summary>
    /// Returns whether the datacenter can rejoin now. Every bucket must have a majority of members that have lost no data, and these must have compared their
    /// histories with each other.
    /// </summary>
    /// <param name="own">The datacenter that was restored.</param>
    /// <param name="topology">The topology.</param>
    /// <param name="heard">The connected peers.</param>
    /// <param name="reported">The latest report of each peer.</param>
    /// <param name="unharmed">The silos that do not count as missing, even if they are not connected members.</param>
    public static bool CanJoinAnew(
        DatacenterId own, Topology topology, IReadOnlyDictionary<DatacenterId, PeerIdentity> heard, IReadOnlyDictionary<DatacenterId, PeerHistory> reported,
        HashSet<SiloId>? unharmed = null)
    {
        unharmed ??= [];
        var intact = reported.Where(each => !each.Value.IsSilent && (heard[each.Key].Phase == FormationPhase.Member || unharmed.Contains(each.Key))).ToList();
        var all = intact.Aggregate(0UL, (bits, each) => bits | BitOf(each.Key));
        if (intact.Exists(each => ((each.Value.Compared | BitOf(each.Key)) & all) != all))
        {
            // One of them may still discover that it was restored too.
            return false;
        }

        var missing = topology.DatacentersBeyond(intact.Select(static each => each.Key).Concat(unharmed));
        return HasMajorityWithout(topology, missing.Count(each => each != topology.HomeOf(own)));
    }

    /// <summary>Whether every bucket keeps a majority without this datacenter and the given number of its peers.</summary>
    public static bool HasMajorityWithout(Topology topology, int peers) => topology.Goal.ReplicasPerBucket - 1 - peers > topology.Goal.ReplicasPerBucket / 2;

    /// <summary>The bit of a datacenter in <see cref="PeerHistory.Compared"/>: the same whichever topology each side knows.</summary>
    public static ulong BitOf(DatacenterId datacenter) => 1UL << ((datacenter.Value - 1) % Topology.MaxDatacenters);
}
