using Microsoft.Extensions.DependencyInjection;
using OrleansStore.Client;
using OrleansStore.Orleans.Reminders;
using OrleansStore.Orleans.Tests.Support;
using static OrleansStore.Orleans.Tests.Support.Entries;

namespace OrleansStore.Orleans.Tests;

[Collection(StoreSilo.Collection), Trait("Category", "Integration")]
public sealed class ReminderTableTests(StoreSilo silo)
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Reminder_IsReplaced_AndRemovedOnlyWithItsCurrentETag(bool inSilo)
    {
        using var table = Create(inSilo);
        var grain = GrainId.Create(GrainType.Create("a/b"), new IdSpan([0xFF, 0, .. Enumerable.Repeat((byte)'{', 2000)]));
        var entry = Reminder(grain, "x/y\\#?é");
        var first = await table.UpsertRow(entry);

        var second = await table.UpsertRow(entry);

        var read = (await table.ReadRow(grain, entry.ReminderName))!;
        Assert.Equal((grain, entry.ReminderName, Noon, entry.Period, second), (read.GrainId, read.ReminderName, read.StartAt, read.Period, read.ETag));
        Assert.Equal(DateTimeKind.Utc, read.StartAt.Kind);
        Assert.False(await table.RemoveRow(grain, entry.ReminderName, first!));
        Assert.False(await table.RemoveRow(grain, entry.ReminderName, "nonsense"));
        Assert.False(await table.RemoveRow(grain, "other", second!));
        Assert.True(await table.RemoveRow(grain, entry.ReminderName, second!));
        Assert.False(await table.RemoveRow(grain, entry.ReminderName, second!));
        Assert.Null(await table.ReadRow(grain, entry.ReminderName));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task RangeReads_ReturnTheArcOfTheRing(bool inSilo)
    {
        using var table = Create(inSilo);
        var grains = Enumerable.Range(0, 60).Select(i => GrainId.Create("cart", $"{i}")).ToList();
        await Task.WhenAll(grains.Select(grain => table.UpsertRow(Reminder(grain))));
        var hashes = grains.ConvertAll(grain => grain.GetUniformHashCode());
        uint[] points = [0, 0x0FFF_FFFF, 0x1000_0000, hashes[0] - 1, hashes[0], hashes[1], uint.MaxValue];

        await Task.WhenAll(points.SelectMany(_ => points, async (begin, end) => Assert.Equal(
            hashes.Where(hash => begin < end ? hash > begin && hash <= end : hash > begin || hash <= end).Order(),
            (await table.ReadRows(begin, end)).Reminders.Select(entry => entry.GrainId.GetUniformHashCode()).Order())));
    }

    [Fact]
    public async Task GrainsAndServices_AreSeparate()
    {
        using ReminderTable table = Create(inSilo: false), other = Create(inSilo: false);
        var grain = NewGrain();
        await Task.WhenAll(
            table.UpsertRow(Reminder(grain, "a")), table.UpsertRow(Reminder(grain, "")), table.UpsertRow(Reminder(NewGrain())),
            other.UpsertRow(Reminder(grain, "c")));

        Assert.Equal(["", "a"], (await table.ReadRows(grain)).Reminders.Select(entry => entry.ReminderName).Order());
        await table.TestOnlyClearTable();
        Assert.Empty((await table.ReadRows(0, 0)).Reminders);
        Assert.Single((await other.ReadRows(0, 0)).Reminders);
    }

    private ReminderTable Create(bool inSilo) => new(StoreSilo.Wrap(inSilo ? silo.Services.GetRequiredService<IStore>() : silo.Http), StoreSilo.NewName());
}
