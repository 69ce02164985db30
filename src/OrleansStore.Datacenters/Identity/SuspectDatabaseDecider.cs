using OrleansStore.Placement;

namespace OrleansStore.Datacenters.Identity;

/// <summary>Decides about a database that is a copy or on a new timeline, provided that no datacenter remembers a later state of it. Pure.</summary>
/// <remarks>infra/docs/design/placement.md explains the rules.</remarks>
internal static class SuspectDatabaseDecider
{
    /// <param name="isClosed">Whether the database has the note that a clean stop leaves.</param>
    /// <param name="own">This datacenter.</param>
    /// <param name="topology">The topology of the store.</param>
    /// <param name="heard">The connected peers.</param>
    /// <param name="reported">The last history that each connected peer sent.</param>
    /// <param name="silentPeers">How many connected peers have reported, since they connected, that they doubt their data or are outdated.</param>
    public static SuspectDatabaseVerdict Decide(
        bool isClosed,
        DatacenterId own,
        Topology topology,
        IReadOnlyDictionary<DatacenterId, PeerIdentity> heard,
        IReadOnlyDictionary<DatacenterId, PeerHistory> reported,
        int silentPeers)
    {
        // Any peer may be the only one that remembers a later state, so the data are used only after all of them have answered.
        var haveAllAnswered = topology.LivingSilos().All(datacenter => datacenter.Id == own || reported.ContainsKey(datacenter.Id));
        if (isClosed)
        {
            return haveAllAnswered ? SuspectDatabaseVerdict.Continue : SuspectDatabaseVerdict.Wait;
        }

        // Without the note, writes after the last restore marker may be missing. Only a fresh copy is safe, and only an operator can accept the risk.
        return HistoryComparison.HasMajorityWithout(topology, silentPeers) && HistoryComparison.CanJoinAnew(own, topology, heard, reported)
            ? SuspectDatabaseVerdict.JoinAnew
            : SuspectDatabaseVerdict.Wait;
    }
}
