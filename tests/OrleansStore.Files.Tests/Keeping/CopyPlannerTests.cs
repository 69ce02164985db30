using OrleansStore.Files.Keeping.Plans;
using static OrleansStore.Files.Tests.Keeping.PlannerScene;

namespace OrleansStore.Files.Tests.Keeping;

[Trait("Category", "Unit"), Trait("Category", "Virtual")]
public sealed class CopyPlannerTests
{
    [Theory]
    [InlineData("11 21 31", "11 21 31", "nothing")]
    [InlineData("11 21 31", "11 21", "Missing +31")]
    [InlineData("11 21 31f", "11 21", "nothing")]
    [InlineData("11 21 31", "11 21 31!", "Damaged +31-31")] // HDFS-17798: the only possible target is the disk with the damaged copy.
    [InlineData("11 21 31", "11! 21! 31!", "Endangered +11-11 +21-21 +31-31")]
    [InlineData("11 21 31al 32", "11 21 31", "Damaged +32-31")]
    [InlineData("11 21 31al", "11 21 31", "nothing")]
    [InlineData("11 21 31a 32", "11 21 31", "nothing")]
    [InlineData("11 21 31A 32", "11 21 31", "Missing +32-31")]
    [InlineData("11 12 21 22 31A", "11 21 31", "nothing")]
    [InlineData("11 21 31A 41", "11 21 31", "Missing +41-31")]
    [InlineData("11 12 21j 31a", "11 21 31", "nothing")]
    [InlineData("11 12 21a 31a", "11 21 31", "Endangered +12")]
    [InlineData("11 12 21a 31a 41", "11 21 31", "Endangered +41")]
    [InlineData("11 12 21A 31A", "11 12 21 31", "nothing")]
    [InlineData("11 12 21 31a", "11 12 21 31", "nothing")]
    [InlineData("11 12%5 21 31", "11 12 21 31", "Surplus -12")]
    [InlineData("11 21 31", "11 11 21 31", "Surplus -11")]
    [InlineData("11 21 31 32", "11 21 31! 32", "Surplus -31")]
    [InlineData("11d 12 21 31", "11 21 31", "Misplaced +12-11")]
    [InlineData("11d 21 22 31", "11 21 31", "nothing")]
    [InlineData("11d 12 21a 31a", "11 21 31", "Endangered +12")]
    [InlineData("11 12 21 31", "11 12 21", "Misplaced +31")] // SeaweedFS 2416 and 6042: the right number in the wrong places; the new copy comes first.
    [InlineData("11%50 12%40 21 31", "11 21 31", "nothing")]
    [InlineData("11%51 12%40 21 31", "11 21 31", "Balance +12-11")]
    [InlineData("11%90 21 22 31", "11 21 31", "nothing")]
    [InlineData("11%90 21 31 41", "11 21 31", "Balance +41-11")]
    [InlineData("11%90 12 21 31a", "11 21 31", "nothing")]
    [InlineData("11a 21a 31a 41", "11 21 31", "nothing")]
    [InlineData("11d 12", "11", "Misplaced +12-11")]
    public void Plan_ForTheDefaultPolicy(string disks, string copies, string expected)
    {
        var view = ViewOf(disks);
        Assert.Equal(expected, Describe(CopyPlanner.Plan(CopiesOf(copies), CopyPolicy.Of(view.Topology, KeyspaceId.Default)!, view)));
    }

    // Datacenters 1 and 2 are synchronous, 3 is the witness, 4 is asynchronous, and 5 is not named.
    [Theory]
    [InlineData("11 21 31 41 51", "11 21", "Missing +41")]
    [InlineData("11 21 31 41 51", "11 21 41", "nothing")]
    [InlineData("11 21 31 41A 51", "11 21 41", "nothing")]
    [InlineData("11 21a 31 41 51", "11 21 41", "nothing")]
    [InlineData("11 12 21a 31 41a 51", "11 21 41", "Endangered +31")]
    [InlineData("11 21f 31 41a 51", "11 21! 41", "nothing")]
    [InlineData("11 21A 31 41a 51", "11 21 31", "nothing")]
    [InlineData("11 21 31 41a 51", "11 31", "Missing +21-31")]
    [InlineData("11 21 31 41a 51", "11 21 31 41", "Surplus -31")]
    [InlineData("11 21 31 41 51", "11 41 51", "Misplaced +21-51")]
    public void Plan_ForNamedDatacenters(string disks, string copies, string expected) =>
        Assert.Equal(expected, Describe(CopyPlanner.Plan(CopiesOf(copies), new CopyPolicy(2, [Dc(1), Dc(2)], [Dc(4)], Dc(3)), ViewOf(disks))));

    [Fact]
    public void Copies_SpreadOverRegions_AndLeaveADrainingDatacenter()
    {
        var regions = ViewOf("11 21 31 41", TopologyOf(4, static each => each with { Region = each.Id.Value <= 2 ? "west" : null }));
        var policy = CopyPolicy.Of(regions.Topology, KeyspaceId.Default)!;
        Assert.Equal("Misplaced +41", Describe(CopyPlanner.Plan(CopiesOf("11 21 31"), policy, regions)));
        Assert.Equal("Surplus -11", Describe(CopyPlanner.Plan(CopiesOf("11 21 31 41"), policy, regions)));

        var topology = TopologyOf(3);
        var draining = topology.Replace(
            topology.ToDraft() with { Datacenters = topology.Datacenters.SetItem(0, topology.Datacenters[0] with { IsDraining = true }) });
        Assert.Equal(
            "Surplus -11", Describe(CopyPlanner.Plan(CopiesOf("11 21 31"), CopyPolicy.Of(draining, KeyspaceId.Default)!, ViewOf("11 21 31", draining))));
    }

    [Fact]
    public void Repairs_GoFirst_AndAmongThemTheFewestCopies()
    {
        var view = ViewOf("11 12d 21 31");
        var policy = CopyPolicy.Of(view.Topology, KeyspaceId.Default)!;
        string[] order = ["11 21! 31!", "11 21 31!", "11 21", "12 21 31", "11 11 21 31"];
        Assert.Equal(order, order.AsEnumerable().Reverse().OrderBy(copies => CopyPlanner.Plan(CopiesOf(copies), policy, view)!.Priority));
    }

    [Fact, Trait("Category", "Property")]
    public void Moves_ComeToAnEnd_AndNeverLoseACopyThatIsNeeded()
    {
        string[] states = ["", "", "", "", "", "%30", "%60", "j", "a", "A", "d", "l", "Al", "f"];
        var random = new SplitMix64(7);
        for (var run = 0; run < 1500; run++)
        {
            var count = 1 + random.Next(4);
            var disks = string.Join(' ', Enumerable.Range(1, count)
                .SelectMany(number => Enumerable.Range(1, 1 + random.Next(3)).Select(disk => $"{number}{disk}{states[random.Next(states.Length)]}")));
            var view = ViewOf(disks, TopologyOf(count, each => each with { Region = random.Next(2) == 0 ? "west" : null }));
            var policy = count == 4 && random.Next(2) == 0
                ? new CopyPolicy(1 + random.Next(4), [Dc(1), Dc(2)], [Dc(4)], Dc(3))
                : new CopyPolicy(1 + random.Next(5), [.. Enumerable.Range(1, count).Select(Dc)], []);
            var copies = new CopySet(Enumerable.Range(0, 1 + random.Next(5))
                .Select(_ => PlaceOf(view.Disks[random.Next(view.Disks.Length)]) with { IsDamaged = random.Next(6) == 0 }));
            for (var step = 0; CopyPlanner.Plan(copies, policy, view) is { } move; step++)
            {
                var (target, before) = (move.Surplus is null ? move.Draw(random) : null, view.FindSources(copies).Count);
                var places = (target?.Replaced ?? move.Surplus) is { } leaving ? copies.Places.Remove(leaving) : copies.Places;
                var scene = $"Run {run}, step {step}: {Describe(move)} for {policy.Copies} copies, with {copies} on {disks}.";
                copies = new CopySet(target is null ? places : places.Add(PlaceOf(target.Disk)));
                Assert.True(step < 20, scene);
                Assert.True(view.FindSources(copies).Count >= Math.Min(before, policy.Copies), scene);
            }
        }
    }
}
