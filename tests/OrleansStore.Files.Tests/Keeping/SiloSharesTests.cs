using OrleansStore.Files.Copies;
using OrleansStore.Files.Keeping.Plans;

namespace OrleansStore.Files.Tests.Keeping;

[Trait("Category", "Unit"), Trait("Category", "Virtual")]
public sealed class SiloSharesTests
{
    private const int Block = FileLimits.MaxBlockBytes;

    [Theory]
    [InlineData("24 0 0", "1 1 1", "0 0 0", "8 8 8", 16)]
    [InlineData("25 0 0", "1 1 1", "0 0 0", "9 8 8", 16)]
    [InlineData("12 12 0", "1 1 1", "0 0 0", "8 8 8", 8)]
    [InlineData("24 0 0", "1 2 3", "0 0 0", "4 8 12", 20)]
    [InlineData("105 100 95", "1 1 1", "0 0 0", "105 100 95", 0)]
    [InlineData("1 0 0", "1 1 1", "0 0 0", "1 0 0", 0)]
    [InlineData("24 0 0", "1 1 9", "50 50 90", "12 12 0", 12)]
    [InlineData("24 0 0", "1 1 1", "90 90 90", "8 8 8", 16)]
    public void Blocks_FollowTheCapacities_WithTheFewestMoves(string blocks, string capacities, string fills, string expected, int expectedMoves)
    {
        var (counts, view, moves) = (Parse(blocks), ViewOf(Parse(capacities), Parse(fills)), 0);
        var shares = Count();
        for (var i = shares.ListMovable(SiloShares.StartTolerance).Count > 0 ? 0 : counts.Length; i < counts.Length; i++)
        {
            while (shares.IsUneven(SiloShares.EndTolerance) && shares.Take(default, CopiesOn(view.Disks[i]), Block) is { } move)
            {
                counts[i]--;
                counts[view.Disks.IndexOf(move.Targets.Single().Disk)]++;
                moves++;
            }
        }

        Assert.Equal((expected, expectedMoves), (string.Join(' ', counts), moves));
        Assert.Empty(Count().ListMovable(SiloShares.StartTolerance));

        SiloShares Count() => new(
            PlannerScene.Dc(1), [.. view.Disks.Zip(counts, static (disk, count) => new BlockGroup(default, CopiesOn(disk), count, 0, count * Block))],
            view, Block);
    }

    [Fact]
    public void Keepers_DoNotUndoTheShares_WhenTheFillsDiffer()
    {
        var view = ViewOf([9, 1], [70, 10]);
        Assert.Null(CopyPlanner.Plan(CopiesOn(view.Disks[0]), CopyPolicy.Of(view.Topology, default)!, view));
    }

    private static int[] Parse(string numbers) => [.. numbers.Split(' ').Select(static number => int.Parse(number, provider: null))];

    private static CopySet CopiesOn(KnownDisk disk) => new([PlannerScene.PlaceOf(disk)]);

    private static DiskView ViewOf(int[] capacities, int[] fills) => new(
        PlannerScene.TopologyOf(1),
        capacities.Select((capacity, i) => new KnownDisk(new DiskId((ulong)i + 1), PlannerScene.Dc(1), $"silo{i}")
        {
            Owner = PlannerScene.Dc(i + 1),
            CapacityBytes = (long)capacity << 30,
            FillPercent = fills[i],
        }),
        Presence.Away);
}
