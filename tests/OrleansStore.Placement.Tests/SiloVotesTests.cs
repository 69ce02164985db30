namespace OrleansStore.Placement.Tests;

[Trait("Category", "Property")]
public sealed class SiloVotesTests
{
    private const int MaxSilos = 7;

    [Theory, InlineData(1), InlineData(2), InlineData(3)]
    public void FormerMajority_MeetsEachLaterOne_OrHasASiloWithALaterEpoch(int datacenters)
    {
        for (var seed = 1UL; seed <= 20; seed++)
        {
            var random = new SplitMix64(seed);
            var topology = Found(datacenters);

            // The majorities of former topologies in which no silo is known to have a later one.
            var unaware = ListMajorities(topology);
            for (var step = 0; step < 16; step++)
            {
                var informed = ListSubsets(topology)[random.Next(1 << topology.Silos.Length)];
                if (random.Next(2) == 0 && topology.SettleVotes(informed) is { } settled)
                {
                    unaware = [.. unaware.Where(each => !each.Overlaps(informed)), .. ListMajorities(topology)];
                    topology = settled;
                }
                else
                {
                    topology = Change(topology, random);
                }

                var present = ListMajorities(topology);
                Assert.True(present.TrueForAll(each => unaware.TrueForAll(each.Overlaps)), $"seed {seed}, step {step}");
                Assert.Equal(topology.SiloTable.Counted.AsEnumerable(), Topology.Decode(topology.Encode()).SiloTable.Counted);
                unaware.AddRange(present);
            }
        }
    }

    private static Topology Found(int datacenters)
    {
        Datacenter[] all = [.. Enumerable.Range(1, datacenters).Select(static number => new Datacenter(new((ushort)number), $"dc{number}"))];
        return Add(Topology.Create(new TopologyDraft { Datacenters = [.. all], BucketCount = 1 }), new(1)).SettleVotes([])!;
    }

    private static Topology Change(Topology topology, SplitMix64 random)
    {
        var silo = topology.Silos[random.Next(topology.Silos.Length)];
        return topology.Silos.Length < MaxSilos && random.Next(2) == 0
            ? Add(topology, silo.Datacenter)
            : topology.PutSilos(silo with { IsAbsent = !silo.IsAbsent });
    }

    private static Topology Add(Topology topology, DatacenterId home) =>
        topology.PutSilos(new StoreSilo(new((ushort)(topology.Silos.Length + 1)), home, $"silo{topology.Silos.Length + 1}"));

    private static List<HashSet<DatacenterId>> ListMajorities(Topology topology) => ListSubsets(topology).FindAll(topology.IsKeyspaceMajority);

    private static List<HashSet<DatacenterId>> ListSubsets(Topology topology) =>
    [
        .. Enumerable.Range(0, 1 << topology.Silos.Length)
            .Select(bits => topology.Silos.Where((_, index) => (bits >> index & 1) == 1).Select(static silo => silo.Id).ToHashSet()),
    ];
}
