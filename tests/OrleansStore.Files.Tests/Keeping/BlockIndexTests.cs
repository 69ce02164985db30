using OrleansStore.Files.Copies;
using OrleansStore.Files.Keeping;
using OrleansStore.Files.Keeping.Keepers;
using static OrleansStore.Files.Tests.Keeping.PlannerScene;

namespace OrleansStore.Files.Tests.Keeping;

[Trait("Category", "Unit")]
public sealed class BlockIndexTests
{
    private static readonly KeepingOptions Options = new();
    private static readonly MonotonicTime Start = MonotonicTime.Zero;

    private readonly BlockIndex _index = new(KeyspaceId.Default, Options);

    [Fact]
    public void Decisions_DoNotGrowWithTheNumberOfBlocks()
    {
        var view = ViewOf("11 21 31");
        Assert.Null(_index.Take(view, Start));
        for (var i = 1; i <= 10_000; i++)
        {
            Set(i, "11 21 31");
        }

        Set(5000, "11 21 31!");

        Assert.Equal(KeyOf(5000), _index.Take(view, Start));
        Assert.Null(_index.Take(view, Start));
        Assert.Equal(2, _index.Decisions);
        Assert.NotNull(_index.Take(ViewOf("11d 12 21 31"), Start));
        Assert.Equal(4, _index.Decisions);
    }

    // MinIO 18687 and 21579: one block that cannot be repaired stops the repair of the others.
    [Fact]
    public void Blocks_AreOfferedByUrgency_AndAFailedOneWaits()
    {
        var view = ViewOf("11 21 31");
        Set(1, "11 21");
        Set(2, "11 21 31!");
        Set(3, "11! 21! 31!");

        Assert.Equal(KeyOf(3), _index.Take(view, Start));
        _index.Release(KeyOf(3), Start);
        Assert.Equal(KeyOf(2), _index.Take(view, Start));
        _index.Release(KeyOf(2), Start);
        Assert.Null(_index.Take(view, Start));

        Assert.Equal(KeyOf(2), _index.Take(view, Start + Options.RetryInterval));
        Assert.Null(_index.Take(view, Start + Options.RetryInterval));
        Assert.Equal(KeyOf(1), _index.Take(view, Start + Options.LateCopyWait));
        Assert.Equal(KeyOf(3), _index.Take(view, Start + Options.DamagedRetryInterval));
    }

    [Fact]
    public void Count_FollowsChanges_AndAge()
    {
        Set(1, "11 21");
        Set(2, "11 21");
        Set(3, "11 21");
        Set(1, "11 21 31");
        _index.Remove(KeyOf(2));

        Assert.Equal([(2, 1L, 1L, 100L), (3, 1, 1, 100)], Count(Start));
        Assert.Equal([(2, 1L, 0L, 100L), (3, 1, 0, 100)], Count(Start + Options.YoungBlockAge));

        IEnumerable<(int, long, long, long)> Count(MonotonicTime now) =>
            _index.Count(now).Select(static group => (group.Copies.Places.Length, group.Blocks, group.YoungBlocks, group.Bytes)).Order();
    }

    [Fact]
    public async Task Slots_GoToTheMostUrgentMove_ThatStillWaits()
    {
        var slots = new MoveSlots(1);
        using var cancel = new CancellationTokenSource();
        await slots.EnterAsync(5, CancellationToken.None);
        var (late, cancelled, urgent) = (slots.EnterAsync(9, CancellationToken.None).AsTask(), slots.EnterAsync(1, cancel.Token).AsTask(), Enter(2));
        await cancel.CancelAsync();

        slots.Exit();
        Assert.Same(urgent, await Task.WhenAny(late, urgent));
        slots.Exit();
        await late;
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => cancelled);

        Task Enter(int priority) => slots.EnterAsync(priority, CancellationToken.None).AsTask();
    }

    private static StoreKey KeyOf(int number) => ContentKeys.Block(new ContentId(1), 0, number);

    private void Set(int number, string copies) => _index.Set(
        KeyOf(number),
        new BlockRecord(
            default, 100, default, [.. CopiesOf(copies).Places.Select(static place => new BlockCopy(place.Datacenter, place.Disk, default, place.IsDamaged))]),
        isNew: true,
        Start);
}
