using OrleansStore.Consensus.Registers;
using OrleansStore.Placement;

namespace OrleansStore.Datacenters.Identity.Formation;

/// <summary>Chooses the acceptors of the topology register, and the one among them that proposes changes of the acceptors.</summary>
/// <remarks>
/// With one or two acceptors, a draining silo passes that role to its sibling only when the sibling votes in a bucket. Otherwise the loss of an empty silo
/// could lose the latest topologies.
/// </remarks>
internal sealed class AcceptorSelector(FormationState state, PeerReports peers)
{
    private const int MaxPerDatacenter = 3;

    /// <summary>Returns whether a silo votes in no bucket, while a sibling does or will; null if that is unknown.</summary>
    public Func<SiloId, bool?> IsSpare { get; set; } = static _ => false;

    /// <summary>
    /// Returns the acceptors that will choose the topology after <paramref name="next"/>. For each of its datacenters, this is the folder that is currently an
    /// acceptor, or a new folder once that is a member and holds the current topology.
    /// </summary>
    /// <remarks>
    /// A datacenter that never connects, for example because its address was wrong, is never an acceptor. Otherwise it could prevent the majority needed to
    /// remove it. A draining datacenter may be lost, so it is an acceptor only if fewer failures could be tolerated without it.
    /// </remarks>
    public ReplicaId[] AcceptorsFor(Topology next, RegisterValue current)
    {
        var candidates = (
            from member in state.Incarnations.Members
            join silo in next.LivingSilos() on member.Datacenter equals silo.Id
            where current.IsAcceptor(member.Replica) || HoldsTopology(member)
            orderby !silo.IsServing, !current.IsAcceptor(member.Replica)
            select (Silo: silo, member.Replica)).ToList();
        var chosen = Choose(next, candidates);
        if (ToleratedFailures(chosen.Length) == 0)
        {
            // With one or two acceptors, every change needs each of them. A spare silo, whose loss the buckets would survive, should not be among them.
            var needed = candidates.Where(each => current.IsAcceptor(each.Replica) || IsSpare(each.Silo.Id) == false)
                .OrderBy(each => IsSpare(each.Silo.Id) == true).ToList();
            chosen = needed.Count > 0 ? Choose(next, needed) : chosen;
        }

        // A smaller set may need an acceptor that is down. No further change could then be made, not even the one that declares it lost.
        ReplicaId[] remaining = [.. candidates.Select(static each => each.Replica).Where(current.IsAcceptor).Order()];
        return !ReachesMajority(chosen) && ReachesMajority(remaining) ? remaining : chosen;
    }

    /// <summary>Returns new acceptors for the current topology, if they should change and this datacenter should propose that; otherwise null.</summary>
    /// <remarks>
    /// New and replaced datacenters become acceptors once they hold this topology. Otherwise the last founders could never be replaced. A lost acceptor stays
    /// in the set until then, if removing it would reduce the number of failures that can be tolerated.
    /// </remarks>
    public ReplicaId[]? FindReplacement(EpochRegister register)
    {
        if (!IsFirstAcceptor(register))
        {
            return null;
        }

        var current = register.State.Value;
        var acceptors = AcceptorsFor(state.Topology, current);
        var isAsTolerant = ToleratedFailures(acceptors.Length) >= ToleratedFailures(current.Acceptors.Length);
        return isAsTolerant && !acceptors.SequenceEqual(current.Acceptors) ? acceptors : null;
    }

    /// <summary>
    /// Returns the folders of all datacenters if each is a member and holds the current topology, and an empty array otherwise. A joining folder may not have
    /// the latest topology yet.
    /// </summary>
    public ReplicaId[] ListAllMembers()
    {
        var topology = state.Topology;
        var members = state.Incarnations.Members
            .Where(member => topology.FindSilo(member.Datacenter) is { State: not SiloState.Lost } && HoldsTopology(member))
            .Select(static member => member.Replica)
            .ToArray();
        return members.Length == topology.LivingSilos().Count() ? members : [];
    }

    private static int ToleratedFailures(int acceptors) => (acceptors - 1) / 2;

    private static ReplicaId[] Choose(Topology next, List<(StoreSilo Silo, ReplicaId Replica)> candidates)
    {
        var found = TakeEvenly(candidates);
        var staying = TakeEvenly(candidates.Where(each => !next.Find(each.Silo.Datacenter)!.IsDraining));
        return [.. (staying.Count > 0 && ToleratedFailures(staying.Count) >= ToleratedFailures(found.Count) ? staying : found).Order()];
    }

    /// <summary>Takes equally many silos from each datacenter, so that the loss of a large one costs no more than that of a small one.</summary>
    private static List<ReplicaId> TakeEvenly(IEnumerable<(StoreSilo Silo, ReplicaId Replica)> candidates)
    {
        var homes = candidates.GroupBy(static each => each.Silo.Datacenter).ToList();
        var most = homes.Select(static home => Math.Clamp(home.Count(static each => each.Silo.IsServing), 1, MaxPerDatacenter)).DefaultIfEmpty(1).Min();
        var count = Enumerable.Range(1, most).MaxBy(count => ToleratedFailures(count * homes.Count));
        return [.. homes.SelectMany(home => home.Take(count)).Select(static each => each.Replica)];
    }

    private bool HoldsTopology(MemberIncarnation member) => member.Datacenter == state.Own.Datacenter
        ? state.Own.Phase == FormationPhase.Member
        : peers.Identities.TryGetValue(member.Datacenter, out var peer) && peer.Incarnation == member.Current
            && peer.Phase == FormationPhase.Member && peer.Epoch == state.Topology.Epoch;

    // Only one acceptor proposes, so that proposals do not compete. A wrong view of which one is first causes only brief contention.
    private bool IsFirstAcceptor(EpochRegister register) => register.IsOrphaned
        ? ListAllMembers()[0] == register.Id
        : register.State.Value.Acceptors.FirstOrDefault(acceptor => acceptor == register.Id || IsConnected(acceptor)) == register.Id;

    private bool ReachesMajority(ReplicaId[] acceptors) =>
        acceptors.Count(acceptor => acceptor.Datacenter == state.Own.Datacenter.Value || IsConnected(acceptor)) > acceptors.Length / 2;

    private bool IsConnected(ReplicaId acceptor) =>
        peers.Identities.TryGetValue(new DatacenterId(acceptor.Datacenter), out var peer) && peer.Incarnation == acceptor.Incarnation;
}
