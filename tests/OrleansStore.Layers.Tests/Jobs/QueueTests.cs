using System.Text.Json;
using Microsoft.Extensions.Time.Testing;

namespace OrleansStore.Layers.Tests.Jobs;

[Trait("Category", "Quick")]
public sealed class QueueTests : IClassFixture<LayerStore>
{
    private static readonly QueueStatistics Empty = new(0, 0, 0, default);

    private readonly FakeTimeProvider _clock = new();
    private readonly IStore _store;
    private readonly JobQueue<int> _queue;

    public QueueTests(LayerStore fixture)
    {
        _store = fixture.NewView();
        _queue = _store.Queue<int>("jobs", _clock);
    }

    [Fact]
    public async Task Jobs_RunWhenTheyAreDue_InOrder()
    {
        await _queue.EnqueueAsync(9, TimeSpan.FromHours(1));
        await _store.TransactAsync(async tx => Enumerable.Range(0, 5).ToList().ForEach(i => _queue.In(tx).Enqueue(i)));
        await Assert.ThrowsAsync<IOException>(async () => await _store.TransactAsync(tx =>
        {
            _queue.In(tx).Enqueue(7);
            throw new IOException();
        }));
        _clock.Advance(TimeSpan.FromMinutes(1));

        Assert.Equal(new QueueStatistics(6, 0, 0, TimeSpan.FromMinutes(1)), await _queue.GetStatisticsAsync());
        Assert.Equal([0, 1, 2, 3, 4], await DrainAsync());
        _clock.Advance(TimeSpan.FromHours(1));
        Assert.Equal([9], await DrainAsync());
        Assert.Empty(await _store.DumpAsync());
    }

    [Fact]
    public async Task Record_KeepsItsStoredLayout()
    {
        await _queue.EnqueueAsync(7, id: "{a}");

        var records = await _store.ScanAsync().ToListAsync();

        Assert.Equal("jobs/@queue/ids/|7Ba|7D", records[0].Key.GetText());
        Assert.EndsWith($"/{records[1].Key.GetText()}", records[0].GetText());
        Assert.Matches("^jobs/@queue/waiting/20000101T000000.0009999Z-s[0-9a-f]{24}{[0-9a-f]{8}}[0-9a-f]{24}$", records[1].Key.GetText());
        Assert.Equal("""{"value":7,"id":"{a}","enqueuedAt":"2000-01-01T00:00:00+00:00","attempts":0,"reserves":true}""", records[1].GetText());
    }

    [Fact]
    public async Task Id_PreventsASecondJob_UntilTheFirstStarts()
    {
        Assert.Single(await Task.WhenAll(Enumerable.Range(0, 8).Select(i => _queue.EnqueueAsync(i, id: "a").AsTask())), isAdded => isAdded);

        await _queue.ProcessDueAsync(async (job, _) => await _queue.EnqueueAsync(99, TimeSpan.FromSeconds(1), job.Id, default));

        Assert.False(await _queue.EnqueueAsync(0, id: "a"));
        _clock.Advance(TimeSpan.FromSeconds(1));
        Assert.Equal([99], await DrainAsync());
    }

    [Fact]
    public async Task Id_IsTakenOnce_ByOverlappingCallsOfOneTransaction()
    {
        await _store.TransactAsync(async tx => await Task.WhenAll(Enumerable.Range(0, 8).Select(i => _queue.In(tx).EnqueueAsync(i, id: "a").AsTask())));

        Assert.Single(await DrainAsync());
    }

    [Fact]
    public async Task FailingJob_WaitsLongerEachTime_BecomesADeadLetter_AndCanBeRetried()
    {
        await _queue.EnqueueAsync(1, id: "a");
        var options = new WorkerOptions { MaxAttempts = 4, MaxRetryDelay = TimeSpan.FromSeconds(15) };
        List<int> seconds = [];
        foreach (var second in new[] { 0, 4, 5, 14, 15, 29, 30, 999 })
        {
            _clock.SetUtcNow(_clock.Start.AddSeconds(second));
            seconds.AddRange(Enumerable.Repeat(second, await _queue.ProcessDueAsync((job, _) => throw new IOException($"no {job.Attempt}"), options)));
        }

        var letter = Assert.Single((await _queue.ListDeadLettersAsync()).Items);
        Assert.Equal([0, 5, 15, 30], seconds);
        Assert.Equal(new DeadLetter<int>(letter.Id, "a", 1, "1", 4, "IOException: no 4", _clock.Start.AddSeconds(30)), letter);
        Assert.Equal((true, false), (await _queue.RetryDeadLetterAsync(letter.Id), await _queue.RetryDeadLetterAsync(letter.Id)));
        Assert.Equal([1], await DrainAsync());
    }

    [Fact]
    public async Task UnreadableJobs_BecomeDeadLetters_AndBlockNothing()
    {
        await _store.Queue<string>("jobs", _clock).EnqueueAsync("text");
        await _store.PutTextAsync("jobs/@queue/waiting/0", "no JSON").ThrowIfNotApplied();
        const string WithoutId = """{"id":"","enqueuedAt":"2000-01-01","attempts":0,"value":7,"reserves":true}""";
        await _store.PutTextAsync("jobs/@queue/waiting/0-1", WithoutId).ThrowIfNotApplied();
        await _queue.EnqueueAsync(1);

        Assert.Equal([1], await DrainAsync(new() { MaxAttempts = 1 }));

        var letters = (await _queue.ListDeadLettersAsync()).Items;
        Assert.Equal(["no JSON", WithoutId, "\"text\""], letters.Select(letter => letter.Json));
        Assert.StartsWith("FormatException", letters[2].Error);
        Assert.All(await Task.WhenAll(letters.Select(letter => _queue.DeleteDeadLetterAsync(letter.Id).AsTask())), Assert.True);
        Assert.Empty(await _store.DumpAsync());
    }

    [Fact]
    public async Task BadInput_IsRefused_AndWritesNothing()
    {
        await Assert.ThrowsAsync<ArgumentException>(async () => await _store.Queue<string>("jobs").EnqueueAsync(new string('a', 128 * 1024)));
        await Assert.ThrowsAsync<ArgumentException>(async () => await _queue.EnqueueAsync(1, id: new string('a', 257)));
        await Assert.ThrowsAsync<ArgumentOutOfRangeException>(async () => await _queue.EnqueueAsync(1, TimeSpan.MaxValue));
        await Assert.ThrowsAsync<ArgumentException>(async () => await _queue.ListDeadLettersAsync(cursor: "forged"));
        Assert.Throws<ArgumentException>(() => _store.Queue<int>("{open"));
        Assert.Throws<ArgumentOutOfRangeException>(() => new WorkerOptions { Concurrency = 0 });

        Assert.Empty(await _store.DumpAsync());
    }

    [Fact]
    public async Task WorkerWithAWrongClock_TakesARunningJob_ButOnlyOneCompletionCommits()
    {
        await _queue.EnqueueAsync(1);
        var ahead = _store.Queue<int>("jobs", new FakeTimeProvider(_clock.Start.AddHours(1)));
        Exception? late = null;

        await _queue.ProcessDueAsync(async (job, _) =>
        {
            await ahead.ProcessDueAsync((again, _) => again.CompleteAsync(tx => tx.Increment("sum", again.Attempt), default), cancellationToken: default);
            late = await Record.ExceptionAsync(() => job.CompleteAsync(tx => tx.Increment("sum", 100), default));
        });

        Assert.Equal((ErrorCode.LockLost, "2"), (Assert.IsType<StoreException>(late).Code, await _store.GetTextAsync("sum")));
        Assert.Equal(Empty, await _queue.GetStatisticsAsync());
    }

    [Fact]
    public async Task JobThatOutlivesItsLastClaim_BecomesADeadLetter_AndItsHandlerIsCancelled()
    {
        await _queue.EnqueueAsync(1);
        var (options, isCancelled) = (new WorkerOptions { MaxAttempts = 1 }, false);
        var ahead = _store.Queue<int>("jobs", new FakeTimeProvider(_clock.Start.AddHours(1)));

        await _queue.ProcessDueAsync(
            async (_, cancellation) =>
            {
                await ahead.ProcessDueAsync((_, _) => Task.CompletedTask, options, default);
                _clock.Advance(options.VisibilityTimeout / 3);
                await Until.TrueAsync("the renewal has failed", () => isCancelled = cancellation.IsCancellationRequested);
            },
            options);

        Assert.True(isCancelled);
        Assert.Contains("died", Assert.Single((await _queue.ListDeadLettersAsync()).Items).Error);
    }

    [Fact]
    public async Task LongHandler_KeepsItsClaim_AlsoWithinItsCompletion()
    {
        await _queue.EnqueueAsync(1);

        await _queue.ProcessDueAsync((job, cancellation) => job.CompleteAsync(
            async tx =>
            {
                for (var renewals = 0; renewals < 5; renewals++)
                {
                    var claim = Assert.Single((await _queue.ListAsync(JobState.Running, cancellationToken: default)).Items).Time;
                    _clock.Advance(TimeSpan.FromSeconds(10));
                    await Until.TrueAsync("the claim is renewed", async () => (await _queue.ListAsync(JobState.Running)).Items[0].Time > claim);
                    Assert.Empty(await DrainAsync());
                }

                tx.Put("done", "yes");
            },
            cancellation));

        Assert.Equal(("yes", Empty), (await _store.GetTextAsync("done"), await _queue.GetStatisticsAsync()));
    }

    [Fact]
    public async Task Completion_AwaitsEveryKindOfFunction_AndHappensOnce()
    {
        var users = await _store.OpenUsersAsync();
        await users.PutAsync("0", new User(null));
        Func<Job<int>, Task>[] forms =
        [
            job => job.CompleteAsync(tx => users.In(tx).UpdateAsync("0", user => user with { Team = "new" })),
            job => job.CompleteAsync(tx => users.In(tx).PutAsync("1", new User(null, "new"))),
            job => job.CompleteAsync(tx => users.In(tx).PutAsync("2", new User(null, "new")).AsTask()),
            job => job.CompleteAsync(async tx => await users.In(tx).PutAsync("3", new User(null, "new"))),
            job => job.CompleteAsync(async tx => await users.In(tx).UpdateAsync("3", user => user with { Score = 1 })),
        ];
        await _store.TransactAsync(async tx => Enumerable.Range(0, forms.Length).ToList().ForEach(i => _queue.In(tx).Enqueue(i)));
        List<Exception?> repeated = [];

        await _queue.ProcessDueAsync(async (job, _) =>
        {
            await forms[job.Value](job);
            repeated.Add(await Record.ExceptionAsync(() => job.CompleteAsync(tx => tx.Increment("twice"), default)));
        });

        Assert.Equal(("0 1 2 3", 1), (await users.By("team").Equal("new").IdsAsync(), (await users.GetAsync("3"))!.Value.Score));
        Assert.Equal(forms.Length, repeated.OfType<InvalidOperationException>().Count());
    }

    [Fact, Trait("Category", "Slow")]
    public async Task Jobs_OutliveADefaultTimeToLive_AndAFullQuota()
    {
        await using var own = await LayerStore.StartAsync();
        var policy = new KeyspacePolicy { DefaultTimeToLive = TimeSpan.FromHours(1), QuotaBytes = 64 * 1024 };
        await own.Client.CreateKeyspaceAsync("small", new() { Buckets = 2, Policy = policy });
        var (queue, count) = (own.Client.InKeyspace("small").Queue<JsonElement>("jobs", _clock), 0);
        var value = JsonSerializer.SerializeToElement(new string('é', 500));
        await Until.TrueAsync("the keyspace is full", async () => await Record.ExceptionAsync(async () => count += await queue.EnqueueAsync(value) ? 1 : 0)
            is StoreException { Code: ErrorCode.QuotaExceeded });
        await own.Server.AdvanceClockAsync(TimeSpan.FromHours(2));

        Assert.Equal(count, (await queue.GetStatisticsAsync()).Waiting);
        Assert.Equal(count, await queue.ProcessDueAsync((_, _) => throw new IOException(new string('x', 2000)), new() { RetryDelay = TimeSpan.Zero }));
        Assert.Equal(count, await queue.ProcessDueAsync((_, _) => Task.CompletedTask));
        Assert.Equal(Empty, await queue.GetStatisticsAsync());
    }

    private async Task<List<int>> DrainAsync(WorkerOptions? options = null)
    {
        List<int> values = [];
        await _queue.ProcessDueAsync(async (job, _) => values.Add(job.Value), options);
        return values;
    }
}
