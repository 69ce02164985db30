namespace OrleansStore.Placement;

/// <summary>Counts majorities of silos. Each datacenter has one vote, which it divides among its serving silos.</summary>
/// <remarks>
/// The shares change when a silo is added, drained or absent, and a silo that has missed the change still uses the former ones. A decision about keyspaces
/// therefore needs a majority by both, as in a joint configuration of Raft, until a majority by the former shares knows the new ones.
/// </remarks>
internal static class SiloVotes
{
    /// <summary>Whether some silos hold most of the votes of this topology.</summary>
    public static bool IsMajority(this Topology topology, IReadOnlyCollection<SiloId> silos) => HoldMost(topology, silos, ListVoters(topology));

    /// <summary>Whether enough silos know of a keyspace, or were asked for it. Two such sets intersect, or one has a silo with a later epoch.</summary>
    /// <remarks>Until the counted silos are recorded, release 0.4 may be running. It counts all living silos, and a tie is no majority.</remarks>
    public static bool IsKeyspaceMajority(this Topology topology, IReadOnlyCollection<SiloId> silos) => topology.SiloTable.Counted.IsEmpty
        ? ShareOf(silos, topology.LivingSilos()) > 0.5
        : topology.IsMajority(silos) && HoldMost(topology, silos, ListCounted(topology));

    /// <summary>Whether the recorded shares are the present ones.</summary>
    public static bool AreVotesSettled(this Topology topology) =>
        !topology.HasSilos || topology.SiloTable.Counted.SequenceEqual(ListVoters(topology).Select(static silo => silo.Id));

    /// <summary>Returns the topology that records the next shares, or null if too few silos know this one.</summary>
    /// <param name="topology">The topology in force.</param>
    /// <param name="informed">The silos that have adopted it.</param>
    public static Topology? SettleVotes(this Topology topology, IReadOnlyCollection<SiloId> informed)
    {
        var next = topology.SiloTable.Counted.IsEmpty ? topology.LivingSilos()
            : HoldMost(topology, informed, ListCounted(topology)) ? ListVoters(topology)
            : null;
        return next is null ? null : topology.With(topology.SiloTable with { Counted = [.. next.Select(static silo => silo.Id)] });
    }

    private static List<StoreSilo> ListVoters(Topology topology) =>
        [.. topology.LivingSilos().Where(silo => silo.IsServing || !topology.SilosIn(silo.Datacenter).Any(static each => each.IsServing))];

    // A silo that is lost or removed answers no request, so leaving it out only raises the share of each former majority.
    private static List<StoreSilo> ListCounted(Topology topology) => [.. topology.LivingSilos().Where(silo => topology.SiloTable.Counted.Contains(silo.Id))];

    // With added silos, the lowest number breaks a tie. Otherwise a second silo would make its store depend on both.
    private static bool HoldMost(Topology topology, IReadOnlyCollection<SiloId> silos, List<StoreSilo> voters) =>
        voters.Count == 0 || (ShareOf(silos, voters) is var share && (share > 0.5 || (share == 0.5 && topology.HasSilos && silos.Contains(voters[0].Id))));

    // The result is rounded, so that a tie is exactly one half.
    private static double ShareOf(IReadOnlyCollection<SiloId> silos, IEnumerable<StoreSilo> voters) =>
        Math.Round(voters.GroupBy(static silo => silo.Datacenter).Average(home => home.Average(silo => silos.Contains(silo.Id) ? 1 : 0)), 9);
}
