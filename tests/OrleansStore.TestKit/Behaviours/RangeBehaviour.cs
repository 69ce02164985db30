using System.Text;
using OrleansStore.Client;

namespace OrleansStore.TestKit.Behaviours;

/// <summary>Counts, descending scans, revisions and ranges in transactions, through any kind of <see cref="IStore"/>.</summary>
public abstract class RangeBehaviour
{
    private readonly string _prefix = $"{{{TestKeys.Unique()}}}/";

    /// <summary>The store, which has several buckets; owned by the derived class.</summary>
    protected abstract IStore Store { get; }

    [Theory]
    [InlineData(false, "a b|b0 c")]
    [InlineData(true, "c b0|b a")]
    public async Task Pages_FollowTheirCursor_WhichCannotLeaveTheRange(bool isDescending, string expected)
    {
        await FillAsync("a", "b", "b0", "c");
        var options = new ScanOptions { Descending = isDescending };

        var first = await Store.ScanPageAsync(_prefix, 2, cursor: null, options);
        var second = await Store.ScanPageAsync(_prefix, 2, first.NextCursor, options);

        Assert.Equal((expected, null), ($"{NamesOf(first)}|{NamesOf(second)}", second.NextCursor));
        Assert.Equal(3, await Store.ScanAsync(_prefix, options with { Limit = 3, PageSize = 2 }).CountAsync());
        await RefusedAsync("other/", first.NextCursor, options);
        await RefusedAsync(_prefix, first.NextCursor, options with { Descending = !isDescending });
        await Task.WhenAll(((string[])["?", "YQ", "ZA", "YR", "a", " "]).Select(cursor => RefusedAsync("", cursor, options)));

        string NamesOf(StorePage<StoreItem> page) => string.Join(' ', page.Items.Select(item => item.Key.GetText()[_prefix.Length..]));

        Task RefusedAsync(string prefix, string? cursor, ScanOptions scan) =>
            Assert.ThrowsAsync<ArgumentException>(nameof(cursor), async () => await Store.ScanPageAsync(prefix, 2, cursor, scan));
    }

    [Fact]
    public async Task FailedWrites_NameTheirKeyAndStep_AlsoInBatches()
    {
        var (tea, cake) = ($"{_prefix}tea", $"{_prefix}cake");
        await Store.PutManyAsync([Operation.Put(tea, "5")]).ThrowIfNotApplied();

        var soldOut = Assert.IsType<WriteOutcome.PreconditionFailed>(await Store.Transact().Increment(tea, -1).Increment(cake, -1, min: 0).CommitAsync());
        Assert.Equal((true, false), (await Store.ExistsAsync(tea), await Store.ExistsAsync(cake)));
        var batch = await Store.PutManyAsync([Operation.Put(cake, "1"), Operation.Put(tea, "1")], new() { OnlyIfAbsent = true });
        var writes = Task.WhenAll(Store.PutAsync(cake, "2").AsTask(), Store.PutAsync(tea, "2", WriteCondition.NotExists).AsTask());

        Assert.Equal((1, cake), (soldOut.FailedStep, soldOut.Key?.GetText()));
        Assert.Contains($"step 1 would leave its bounds for key '{cake}'", Assert.Throws<StoreException>(soldOut.ThrowIfNotApplied).Message);
        Assert.Equal(ErrorCode.OutOfRange, (await Assert.ThrowsAsync<StoreException>(async () => await Store.IncrementAsync(tea, long.MaxValue))).Code);
        Assert.Contains($"'{tea}'", Assert.Throws<StoreException>(() => batch.ThrowIfNotApplied()).Message);
        Assert.Contains($"'{tea}'", (await Assert.ThrowsAsync<StoreException>(writes.ThrowIfNotApplied)).Message);
    }

    [Fact]
    public async Task Count_AddsAllBuckets_AndExcludesTheEnd()
    {
        var prefix = TestKeys.Unique();
        await Store.CommitAsync(new([], [.. Enumerable.Range(10, 30).Select(number => Operation.Put($"{prefix}{number}", "v"))])).ThrowIfNotApplied();

        var bounds = new ScanOptions { Start = Encoding.UTF8.GetBytes($"{prefix}15"), End = Encoding.UTF8.GetBytes($"{prefix}20"), PageSize = 2 };
        Assert.Equal(new RecordCount(30, null), await Store.CountAsync(prefix));
        Assert.Equal(5, (await Store.CountAsync(bounds)).Count);
        Assert.Equal(0, (await Store.CountAsync(bounds with { Start = bounds.End, End = bounds.Start })).Count);
    }

    [Fact]
    public async Task DescendingScan_ReversesTheAscendingOne_WithBoundsLevelsAndThePast()
    {
        var (prefix, seen) = (TestKeys.Unique(), new StorePosition());
        var keys = Enumerable.Range(10, 12).Select(number => $"{prefix}{number}").Append($"{prefix}2");
        await Store.CommitAsync(new([], [.. keys.Select(static key => Operation.Put(key, key))]), new WriteOptions { Seen = seen }).ThrowIfNotApplied();
        var revision = await FillAsync("a", "b", "c");
        (await Store.DeleteAsync(Key("b"))).ThrowIfNotApplied();

        var all = ScanOptions.OfPrefix(prefix) with { PageSize = 5 };
        await AssertReversedAsync(13, all with { PageSize = 1 });
        await AssertReversedAsync(6, all with { Start = Encoding.UTF8.GetBytes($"{prefix}12"), End = Encoding.UTF8.GetBytes($"{prefix}18") });
        await AssertReversedAsync(13, all with { Consistency = ReadConsistency.Eventual, Seen = seen });
        await AssertReversedAsync(3, ScanOptions.OfPrefix(_prefix) with { Revision = revision, PageSize = 2 });
        Assert.Equal(13, (await Store.CountAsync(all with { Descending = true })).Count);

        async Task AssertReversedAsync(int count, ScanOptions options)
        {
            var descending = await Store.ScanAsync(options with { Descending = true }).Select(static item => (item.Key, item.GetText())).ToListAsync();
            Assert.Equal(await Store.ScanAsync(options).Select(static item => (item.Key, item.GetText())).Reverse().ToListAsync(), descending);
            Assert.Equal(count, descending.Count);
        }
    }

    [Fact]
    public async Task LockedWrite_OmitsItsRevisionOnRequest_AndKeepsItsGuarantees()
    {
        await using var held = await Store.AcquireLockAsync(_prefix);
        var (key, options) = (TestKeys.Unique(), new WriteOptions { OmitRevision = true, Seen = new() });

        // A write in the bucket of the lock has its revision anyway.
        for (var i = 0; (await held.Store.PutAsync(key, "1", options: options)).ThrowIfNotApplied().Revision != Revision.None; i++)
        {
            Assert.InRange(i, 0, 50);
            key = TestKeys.Unique();
        }

        Assert.Equal("1", await Store.GetTextAsync(key, new ReadOptions { Consistency = ReadConsistency.Eventual, Seen = options.Seen }));
        var once = options with { IdempotencyKey = key };
        var first = (await held.Store.IncrementAsync(key, 1, options: once)).ThrowIfNotApplied();
        var retry = (await held.Store.IncrementAsync(key, 1, options: once with { OmitRevision = false })).ThrowIfNotApplied();
        Assert.Equal((2, Revision.None, 2, (await Store.GetAsync(key))!.Revision), (first.Number, first.Revision, retry.Number, retry.Revision));

        await held.ReleaseAsync();
        Assert.Equal(ErrorCode.LockLost, (await Assert.ThrowsAsync<StoreException>(async () => await held.Store.PutAsync(key, "3", options: options))).Code);
    }

    [Fact]
    public async Task CountScanAndWatch_MeetAtOneRevision()
    {
        using var stop = new CancellationTokenSource(TimeSpan.FromMinutes(2));
        await FillAsync("a", "b");
        var (count, revision) = await Store.CountAsync(_prefix);
        var deleted = (await Store.DeleteAsync(Key("a"))).ThrowIfNotApplied();

        var past = ScanOptions.OfPrefix(_prefix) with { Revision = revision };
        Assert.Equal((2, 2, 2), (count, (await Store.CountAsync(past)).Count, await Store.ScanAsync(past).CountAsync()));
        var first = await Store.WatchAsync(WatchRequest.ForPrefix(_prefix) with { FromRevision = revision!.Value.Next }, stop.Token)
            .FirstAsync(static next => next.Changes is not null);
        Assert.Equal(new RecordChange(RecordChangeKind.Delete, Key("a"), deleted.Revision, null), Assert.Single(first.Changes!.Changes));
    }

    [Fact]
    public async Task Watch_SkipsChangesBeforeAFutureRevision_AlsoWhenItIsResumed()
    {
        using var stop = new CancellationTokenSource(TimeSpan.FromMinutes(2));
        var start = new Revision((await FillAsync("a")).Value + 5);
        var open = await Store.WatchAsync(WatchRequest.ForPrefix(_prefix) with { FromRevision = start }, stop.Token).FirstAsync();
        List<Revision> written = [];
        while (written.Count == 0 || written[^1] < start)
        {
            written.Add(await FillAsync("a"));
        }

        var resumed = Store.WatchAsync(WatchRequest.ForPrefix(_prefix) with { From = open.Token }, stop.Token);

        Assert.Equal(written[^1], (await resumed.FirstAsync(static next => next.Changes is not null)).Changes!.Revision);
    }

    [Fact]
    public async Task RevisionOrRange_IsRefused_ForKeysOfSeveralBuckets()
    {
        var watch = Store.WatchAsync(WatchRequest.ForPrefix(TestKeys.Unique()) with { FromRevision = new Revision(1) });
        var deletion = Transaction.Of(Operation.DeleteRange(KeyRange.OfPrefix(TestKeys.Unique())));

        Assert.Equal(ErrorCode.CrossBucket, (await Assert.ThrowsAsync<StoreException>(async () => await watch.FirstAsync())).Code);
        Assert.Equal(ErrorCode.CrossBucket, (await Assert.ThrowsAsync<StoreException>(async () => await Store.CommitAsync(deletion))).Code);
    }

    [Fact]
    public async Task Transaction_ReplacesARange_AndReadsTheStateBeforeIt_Once()
    {
        await FillAsync("a", "b", "c", "d");
        var replace = Store.Transact().Then(Operation.DeleteRange(Range("b", "d"))).Put(Key("b"), "new")
            .Then(Operation.GetRange(Range("b", "z"), limit: 2)).Then(Operation.CountRange(Range("a", "d")));
        var once = new WriteOptions { IdempotencyKey = Guid.NewGuid().ToString() };

        for (var attempt = 0; attempt < 2; attempt++)
        {
            var applied = (await replace.CommitAsync(once)).ThrowIfNotApplied();

            Assert.Equal([OperationOutcome.RangeDeleted, OperationOutcome.Created, OperationOutcome.Read, OperationOutcome.Read], applied.Operations.ToList());
            Assert.Equal([2, null, null, 3], applied.Results.Select(static result => result.Number));
            Assert.Equal([$"{Key("b")}=old", $"{Key("c")}=old"], applied.Results[2].Items.Select(static item => $"{item.Key}={item.GetText()}"));
            Assert.True(applied is { HasChanged: true, Results: [_, _, { HasMore: true }, _] });
        }

        Assert.Equal(["old", "new", "old"], await Store.ScanAsync(_prefix).Select(static item => item.GetText()).ToListAsync());
        Assert.False((await Store.CommitAsync(Transaction.Of(Operation.DeleteRange(Range("x", "y"))))).ThrowIfNotApplied().HasChanged);
    }

    [Fact]
    public async Task Guards_DecideAlike_WithAndWithoutARange()
    {
        var revision = await FillAsync("a", "b");
        var (value, some, none) = (Encoding.UTF8.GetBytes("old"), Key(""), Key("z"));
        List<Guard> guards = [];
        foreach (var key in (StoreKey[])[Key("a"), none])
        {
            guards.AddRange(Guard.Exists(key), Guard.NotExists(key), Guard.RevisionIn(key, revision), Guard.RevisionNotIn(key, revision));
            guards.AddRange(Enum.GetValues<CompareOperator>().Select(op => Guard.Compare(key, op, value)));
            guards.Add(Guard.CompareLease(key, CompareOperator.NotEqual, null));
        }

        foreach (var (prefix, op) in ((StoreKey[])[some, none]).SelectMany(prefix => Enum.GetValues<CompareOperator>().Select(op => (prefix, op))))
        {
            guards.AddRange(Guard.CompareRange(prefix, op, value), Guard.CompareRange(prefix, CompareField.Count, op, 2));
            guards.AddRange(Guard.CompareRange(prefix, CompareField.Version, op, 1), Guard.CompareRange(prefix, CompareField.Revision, op, ulong.MaxValue));
            guards.Add(Guard.CompareRangeLease(prefix, op == CompareOperator.Equal ? op : CompareOperator.NotEqual, null));
        }

        foreach (var guard in guards)
        {
            var plain = await Store.Transact().When(guard).Get(none).Else().CommitAsync().ThrowIfNotApplied();
            var ranged = await Store.Transact().When(guard).Then(Operation.CountRange(Range("a", "b"))).Else().CommitAsync().ThrowIfNotApplied();
            Assert.True(plain.Succeeded == ranged.Succeeded, $"{guard.Kind} {guard.Key} {guard.Field} {guard.Operator}");
        }
    }

    [Fact]
    public async Task Transaction_NamesTheGuardThatFailed_AndChangesNothing()
    {
        await FillAsync("a", "b");

        var outcome = await Store.Transact()
            .When(Guard.CompareRange(Range("a", "b"), CompareField.Count, CompareOperator.Equal, 1))
            .When(Guard.CompareRange(Range("b", "c"), CompareField.Count, CompareOperator.Equal, 0))
            .Then(Operation.DeleteRange(KeyRange.OfPrefix(_prefix))).CommitAsync();

        Assert.Equal(1, Assert.IsType<WriteOutcome.PreconditionFailed>(outcome).FailedGuard);
        Assert.Equal(2, (await Store.CountAsync(_prefix)).Count);
    }

    [Fact]
    public async Task Transaction_CombinesARange_WithIncrementsOfAnyBucket()
    {
        await FillAsync("a", "b");

        var outcome = await Store.Transact().Increment(Key("n")).Increment(StoreKey.FromText(TestKeys.Unique()), 5)
            .Then(Operation.DeleteRange(Range("a", "c")).In("default")).CommitAsync();

        Assert.Equal([1, 5, 2], Assert.IsType<WriteOutcome.Applied>(outcome).Results.Select(static step => step.Number));
        Assert.Equal(1, (await Store.CountAsync(_prefix)).Count);
    }

    private StoreKey Key(string name) => StoreKey.FromText(_prefix + name);

    private KeyRange Range(string start, string end) => KeyRange.Between(_prefix + start, _prefix + end);

    private async Task<Revision> FillAsync(params string[] names) =>
        (await Store.CommitAsync(new Transaction([], [.. names.Select(name => Operation.Put(Key(name), "old"))]))).ThrowIfNotApplied().Revision;
}
