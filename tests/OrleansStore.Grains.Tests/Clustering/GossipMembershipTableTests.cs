using System.Net;
using OrleansStore.Grains.Clustering;

namespace OrleansStore.Grains.Tests.Clustering;

[Trait("Category", "Unit")]
public sealed class GossipMembershipTableTests
{
    [Fact]
    public async Task Copies_Converge_WhateverTheOrderOfWritesAndMerges()
    {
        for (var seed = 0; seed < 50; seed++)
        {
            var random = new Random(seed);
            var tables = await Task.WhenAll(Enumerable.Range(1, 4).Select(port => StartAsync(port)));
            for (var step = 0; step < 30; step++)
            {
                var table = tables[random.Next(4)];
                var version = table.Copy.Version;
                table.Merge(tables[random.Next(4)].Copy);
                Assert.InRange(table.Copy.Version, version, int.MaxValue);
                var suspect = MembershipCopy.CopyOf(random.GetItems(table.Copy.Rows, 1)[0]);
                suspect.SuspectTimes = [Tuple.Create(table.Copy.Owner, DateTime.UnixEpoch.AddSeconds(step))];
                Assert.True(await table.UpdateRow(suspect, string.Empty, Next(table)));
            }

            Exchange(tables);
            Assert.Single(tables.Select(table => table.Copy.Version).Distinct());
            Assert.All(tables, table => Assert.Equal(4, table.Copy.Active.Count()));
            Assert.Equal(4, tables.SelectMany(table => table.Copy.Rows).DistinctBy(row => (row.SiloAddress, row.SuspectTimes!.SingleOrDefault())).Count());
        }
    }

    [Theory, InlineData(2, 0), InlineData(3, 0), InlineData(3, 2)]
    public async Task Partition_EvictsOnlyTheSmallerSide(int count, int alone)
    {
        var tables = await Task.WhenAll(Enumerable.Range(1, count).Select(port => StartAsync(port)));
        Exchange(tables);
        foreach (var other in tables.Except([tables[alone]]))
        {
            await KillAsync(other, tables[alone]);
            await KillAsync(tables[alone], other);
        }

        Exchange(tables);

        Assert.Equal([tables[alone]], tables.Where(table => table.Copy.StatusOf(table.Copy.Owner) == SiloStatus.Dead));
    }

    [Fact]
    public async Task Restart_EndsThePreviousGeneration_WhoseRowStaysAwayOnceItIsCleanedUp()
    {
        var (sibling, before, after) = (await StartAsync(1), await StartAsync(2), await StartAsync(2, generation: 2));
        Exchange(sibling, before);
        Exchange(sibling, after);
        Assert.Equal(SiloStatus.Dead, sibling.Copy.StatusOf(before.Copy.Owner));

        await sibling.CleanupDefunctSiloEntries(DateTimeOffset.UnixEpoch);
        Exchange(sibling, after);

        Assert.Equal([sibling.Copy.Owner, after.Copy.Owner], sibling.Copy.Rows.Select(row => row.SiloAddress));
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task Restart_WithAnEarlierClock_EndsThePreviousProcess(bool hasLeft)
    {
        var (sibling, before, after) = (await StartAsync(1), await StartAsync(2, generation: 3600), await StartAsync(2));
        Exchange(sibling, before);
        if (hasLeft)
        {
            await KillAsync(sibling, before);
        }

        Exchange(sibling, after);
        sibling.Merge(before.Copy);

        Assert.All([sibling, after], table => Assert.Equal([sibling.Copy.Owner, after.Copy.Owner], table.Copy.Active.OrderBy(silo => silo.Endpoint.Port)));
    }

    [Fact]
    public async Task Write_Fails_IfAMergeCameAfterItsRead()
    {
        var table = await StartAsync(1);
        var read = await table.ReadAll();
        table.Merge((await StartAsync(2)).Copy);

        Assert.False(await table.UpdateRow(read.Members[0].Item1, read.Members[0].Item2, read.Version.Next()));
    }

    private static async Task<GossipMembershipTable> StartAsync(int port, int generation = 1)
    {
        var table = new GossipMembershipTable(SiloAddress.New(IPAddress.Loopback, port, generation));
        Assert.True(await table.InsertRow(new MembershipEntry { SiloAddress = table.Copy.Owner, Status = SiloStatus.Active }, Next(table)));
        return table;
    }

    private static async Task KillAsync(GossipMembershipTable table, GossipMembershipTable victim) =>
        Assert.True(await table.UpdateRow(new MembershipEntry { SiloAddress = victim.Copy.Owner, Status = SiloStatus.Dead }, string.Empty, Next(table)));

    private static TableVersion Next(GossipMembershipTable table) => new(table.Copy.Version + 1, string.Empty);

    private static void Exchange(params GossipMembershipTable[] tables)
    {
        for (var round = 0; tables.Sum(table => tables.Count(other => table.Merge(other.Copy))) > 0; round++)
        {
            Assert.InRange(round, 0, 5);
        }
    }
}
