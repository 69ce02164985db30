using System.Collections.Immutable;

namespace OrleansStore.Datacenters.Identity;

/// <summary>
/// Decides the next step of cluster bootstrap (formation), in which a folder either creates a store or joins an existing one. It is a pure function.
/// </summary>
/// <remarks>
/// <para>First creation is a two-phase commit whose coordinator is the datacenter with the first name in ordinal order. Agreement is required because the
/// founders become the first voters of every bucket, and two datacenters that started with different lists of voters could each find a majority.</para>
/// <code>
///   coordinator  Empty ──propose (all are there, none holds a store)──► Promised ──form (all have promised)──► Member
///   others       Empty ──promise (all are there, none holds a store)──► Promised ──form (a peer holds it)────► Member
///   any folder   Empty or Promised ──join (a peer holds a store that this incarnation did not found)──► Joining
/// </code>
/// <para>Every step and every incarnation is durable before it is announced. At most one store is ever held, for these reasons:</para>
/// <para>1. Only the coordinator's folder decides, and only once, by writing its first record of phase Member. Every other folder forms only after it sees a
/// peer that holds the store.</para>
/// <para>2. The coordinator decides when every founder has promised this store under its current incarnation. A promise is abandoned only when the store can no
/// longer be decided: the coordinator's folder was wiped (it has another incarnation) or has itself turned to another store.</para>
/// <para>3. A coordinator that was wiped after it decided finds the store at a founder that it notified, and joins. If it notified none, nothing was ever
/// acknowledged under that store, and a new proposal may replace it.</para>
/// <para>The model test explores all interleavings of three datacenters with crashes and wipes against these claims.</para>
/// </remarks>
internal static class FormationDecider
{
    /// <summary>Finds the next step.</summary>
    /// <param name="own">This folder, in any phase.</param>
    /// <param name="peers">The names of the other datacenters in the topology, by number.</param>
    /// <param name="heard">The latest identity of each peer that is currently connected, as far as this side knows.</param>
    public static FormationDecision Decide(
        PeerIdentity own, IReadOnlyDictionary<DatacenterId, string> peers, IReadOnlyDictionary<DatacenterId, PeerIdentity> heard)
    {
        if (own.HoldsStore)
        {
            return FormationDecision.Wait(string.Empty);
        }

        var holders = heard.Values.Where(peer => peer.HoldsStore).OrderBy(peer => peer.Datacenter).ToList();
        if (holders.Count > 0)
        {
            return FollowHolders(own, CoordinatorOf(own, peers), holders, heard);
        }

        var missing = peers.Where(peer => !heard.ContainsKey(peer.Key)).Select(peer => peer.Value).Order(StringComparer.Ordinal).ToList();
        if (missing.Count > 0)
        {
            return FormationDecision.Wait($"no connection to {string.Join(", ", missing)} yet: a store is created only when all datacenters are connected");
        }

        var coordinator = CoordinatorOf(own, peers);
        return coordinator == own.Datacenter ? Coordinate(own, heard) : FollowCoordinator(own, heard[coordinator]);
    }

    /// <summary>The datacenter whose name is first in ordinal order.</summary>
    public static DatacenterId CoordinatorOf(PeerIdentity own, IReadOnlyDictionary<DatacenterId, string> peers)
    {
        var (coordinator, first) = (own.Datacenter, own.Name);
        foreach (var (datacenter, name) in peers)
        {
            if (string.CompareOrdinal(name, first) < 0)
            {
                (coordinator, first) = (datacenter, name);
            }
        }

        return coordinator;
    }

    private static FormationDecision FollowHolders(
        PeerIdentity own, DatacenterId coordinator, List<PeerIdentity> holders, IReadOnlyDictionary<DatacenterId, PeerIdentity> heard)
    {
        var holder = holders[0];
        if (holders.Find(other => other.StoreId != holder.StoreId) is { } other)
        {
            return FormationDecision.Wait(
                $"store id differs: {holder.Name} has {holder.StoreId}, {other.Name} has {other.StoreId}; stop the one that has the wrong data folder");
        }

        var isPromisedElsewhere = own.Phase == FormationPhase.Promised && own.StoreId != holder.StoreId;
        if (isPromisedElsewhere && !IsPromiseVoid(own, coordinator, heard))
        {
            return FormationDecision.Wait(
                $"this datacenter accepted the proposal of store {own.StoreId} from datacenter {coordinator}, which must first confirm that it has abandoned " +
                $"that store for {holder.StoreId}");
        }

        if (holder.FoundingIncarnationOf(own.Datacenter) != own.Incarnation)
        {
            return new FormationDecision(FormationStep.Join, holder.StoreId, holder.Founders, string.Empty);
        }

        // Every founder made a durable promise before the store was decided. A folder without that promise has lost durable data, possibly including votes.
        return own.Phase == FormationPhase.Promised
            ? new FormationDecision(FormationStep.Form, holder.StoreId, holder.Founders, string.Empty)
            : FormationDecision.Wait(
                $"{holder.Name} reports that this folder (incarnation {own.Incarnation}) founded store {holder.StoreId}, but the folder has no record of it; " +
                $"move the folder aside, and the datacenter will rejoin");
    }

    private static FormationDecision Coordinate(PeerIdentity own, IReadOnlyDictionary<DatacenterId, PeerIdentity> heard)
    {
        ImmutableArray<Founder> founders =
        [
            .. heard.Values.Append(own).OrderBy(folder => folder.Datacenter).Select(folder => new Founder(folder.Datacenter, folder.Incarnation)),
        ];

        // A founder that has been wiped since the proposal can never promise. Only this folder could have decided the proposal, so it may safely make a new
        // one.
        if (own.Phase == FormationPhase.Empty || !founders.AsSpan().SequenceEqual(own.Founders.AsSpan()))
        {
            return new FormationDecision(FormationStep.Propose, StoreId.None, founders, string.Empty);
        }

        var waiting = heard.Values.Where(peer => peer.StoreId != own.StoreId).Select(peer => peer.Name).Order(StringComparer.Ordinal).ToList();
        return waiting.Count == 0
            ? new FormationDecision(FormationStep.Form, own.StoreId, own.Founders, string.Empty)
            : FormationDecision.Wait($"{string.Join(", ", waiting)} has not accepted the proposal of store {own.StoreId} yet");
    }

    private static FormationDecision FollowCoordinator(PeerIdentity own, PeerIdentity coordinator)
    {
        if (coordinator.Phase != FormationPhase.Promised || coordinator.FoundingIncarnationOf(own.Datacenter) != own.Incarnation)
        {
            return FormationDecision.Wait($"{coordinator.Name} has not proposed a store to this datacenter yet");
        }

        return own.StoreId == coordinator.StoreId
            ? FormationDecision.Wait($"{coordinator.Name} has not confirmed the creation of store {own.StoreId} yet")
            : new FormationDecision(FormationStep.Promise, coordinator.StoreId, coordinator.Founders, string.Empty);
    }

    private static bool IsPromiseVoid(PeerIdentity own, DatacenterId coordinator, IReadOnlyDictionary<DatacenterId, PeerIdentity> heard) =>
        coordinator == own.Datacenter ||
        (heard.TryGetValue(coordinator, out var peer) &&
         (peer.Incarnation != own.FoundingIncarnationOf(coordinator) || peer.StoreId != own.StoreId));
}
