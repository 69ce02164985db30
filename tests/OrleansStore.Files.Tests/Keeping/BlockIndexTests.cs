using OrleansStore.Files.Keeping;
using OrleansStore.Files.Keeping.Keepers;
using OrleansStore.Files.Keeping.Plans;
using static OrleansStore.Files.Tests.Keeping.PlannerScene;

namespace OrleansStore.Files.Tests.Keeping;

[Trait("Category", "Unit"), Trait("Category", "Virtual")]
public sealed class BlockIndexTests
{
    private const int QueueLength = 8;

    private static readonly KeepingOptions Options = new();
    private static readonly MonotonicTime Start = MonotonicTime.Zero;

    private readonly BlockIndex _index = new(KeyspaceId.Default, Options, QueueLength, Start);
    private readonly SortedDictionary<StoreKey, BlockSummary> _records = [];
    private int _pagesRead;

    [Fact]
    public void Decisions_DoNotGrowWithTheNumberOfBlocks()
    {
        var view = ViewOf("11 21 31");
        Assert.Null(Take(view, Start));
        for (var i = 1; i <= 10_000; i++)
        {
            Set(i, "11 21 31");
        }

        Set(5000, "11 21 31!");

        Assert.Equal(KeyOf(5000), Take(view, Start));
        Assert.Null(Take(view, Start));
        Assert.Equal((2L, 1, 0), (_index.Decisions, _index.QueuedBlocks, _pagesRead));
        Assert.NotNull(Take(ViewOf("11d 12 21 31"), Start));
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

        Assert.Equal(KeyOf(3), Take(view, Start));
        _index.Release(KeyOf(3), Start);
        Assert.Equal(KeyOf(2), Take(view, Start));
        _index.Release(KeyOf(2), Start);
        Assert.Null(Take(view, Start));

        Assert.Equal(KeyOf(2), Take(view, Start + Options.RetryInterval));
        Assert.Null(Take(view, Start + Options.RetryInterval));
        Assert.Equal(KeyOf(1), Take(view, Start + Options.LateCopyWait));
        Assert.Equal(KeyOf(3), Take(view, Start + Options.DamagedRetryInterval));
    }

    [Fact]
    public void Count_FollowsChanges_AndAge()
    {
        Set(1, "11 21");
        Set(2, "11 21");
        Set(3, "11 21");
        Set(1, "11 21 31");
        Assert.True(_index.TryChange(_records[KeyOf(2)], null, Start));

        Assert.Equal([(2, 1L, 1L, 100L), (3, 1, 1, 100)], Count(Start));
        Assert.Equal([(2, 1L, 0L, 100L), (3, 1, 0, 100)], Count(Start + Options.YoungBlockAge));

        IEnumerable<(int, long, long, long)> Count(MonotonicTime now) =>
            _index.Count(now).Select(static group => (group.Copies.Places.Length, group.Blocks, group.YoungBlocks, group.Bytes)).Order();
    }

    [Fact]
    public void Drain_OffersEveryBlockOnce_WithFewKeysInMemory_AlthoughManyMovesFail()
    {
        var (view, offered) = (ViewOf("11d 12 21 31"), new List<int>());
        Enumerable.Range(1, 400).ToList().ForEach(number => Set(number, "11 21 31"));

        MoveAll(Start, succeeds: static number => number > 100);
        Assert.Equal(Enumerable.Range(1, 400), offered);
        Assert.Equal(400 / QueueLength, _pagesRead);

        MoveAll(Start + Options.RetryInterval, succeeds: static _ => true);
        Assert.Equal(Enumerable.Range(1, 100), offered.Skip(400).Order());
        Assert.Equal((400L, 0), (Assert.Single(_index.Count(Start)).Blocks, _index.QueuedBlocks));

        void MoveAll(MonotonicTime now, Func<int, bool> succeeds)
        {
            for (; Take(view, now) is { } key; _index.Release(key, now))
            {
                Assert.InRange(_index.QueuedBlocks, 1, 3 * QueueLength);
                offered.Add((int)ContentKeys.PlaceOf(key.Bytes.Span).End);
                if (succeeds(offered[^1]))
                {
                    Set(offered[^1], "12 21 31");
                }
            }
        }
    }

    [Fact]
    public void Search_IgnoresABlock_ThatChangedWhileItsPageWasRead()
    {
        var view = ViewOf("11 21 31");
        Set(1, "11 21 31!");
        Set(2, "11 21 31!");
        Assert.True(_index.TryBeginSearch(view, Start, out _));
        var page = _records.Values.ToList();

        Set(1, "11 21 31");
        _index.EndSearch(page, next: null, Start);

        Assert.Equal(KeyOf(2), Take(view, Start));
        Assert.Null(Take(view, Start));
    }

    [Fact]
    public void Change_OfABlockThatWasNeverCounted_IsRefused() =>
        Assert.False(_index.TryChange(new BlockSummary(KeyOf(1), CopiesOf("11"), 100, new Revision(1)), null, Start));

    [Fact]
    public void Change_Counts_OnlyIfThePageOfItsKeyWasReadBeforeIt()
    {
        var pages = new CountedPages();
        pages.Add(new Revision(10), KeyOf(2).Bytes);
        Assert.Equal([false, false, false], Missed(10));
        Assert.Equal([true, false, false], Missed(11));

        pages.Add(new Revision(20), KeyOf(3).Bytes);
        pages.Add(new Revision(30), null);
        Assert.Equal([true, false, false], Missed(20));
        Assert.Equal([true, true, false], Missed(30));
        Assert.Equal([true, true, true], Missed(31));

        List<bool> Missed(ulong revision) => [.. Enumerable.Range(1, 3).Select(number => pages.HaveMissed(KeyOf(number), new Revision(revision)))];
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

    private void Set(int number, string copies)
    {
        var block = new BlockSummary(KeyOf(number), CopiesOf(copies), 100, new Revision((ulong)number));
        Assert.True(_index.TryChange(_records.GetValueOrDefault(block.Key), block, Start));
        _records[block.Key] = block;
    }

    private StoreKey? Take(DiskView view, MonotonicTime now)
    {
        for (; _index.TryBeginSearch(view, now, out var start); _pagesRead++)
        {
            var page = _records.Values.Where(block => block.Key.Bytes.Span.SequenceCompareTo(start.Span) >= 0).Take(QueueLength + 1).ToList();
            _index.EndSearch(page.Take(QueueLength), page.ElementAtOrDefault(QueueLength)?.Key.Bytes, now);
        }

        return _index.Take(view, now);
    }
}
