using Microsoft.Extensions.Time.Testing;

namespace OrleansStore.Layers.Tests.Jobs;

[Trait("Category", "Quick")]
public sealed class SteeringTests : IClassFixture<LayerStore>
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    private readonly FakeTimeProvider _clock = new(new DateTimeOffset(2020, 1, 1, 0, 0, 0, TimeSpan.Zero).AddTicks(1234));
    private readonly IStore _store;
    private readonly JobQueue<int> _queue;

    public SteeringTests(LayerStore fixture)
    {
        _store = fixture.NewView();
        _queue = _store.Queue<int>("jobs", _clock);
    }

    [Fact]
    public async Task Token_SurvivesRetries_AndDiffersBetweenJobsWithOneId()
    {
        List<string> tokens = [];
        foreach (var fails in new[] { true, false, false })
        {
            _ = tokens.Count == 1 || await _queue.EnqueueAsync(1, id: "a");
            var attempts = await _queue.ProcessDueAsync(
                (job, _) =>
                {
                    tokens.Add(job.Token);
                    return fails ? throw new IOException() : Task.CompletedTask;
                },
                new() { RetryDelay = TimeSpan.Zero });
            Assert.Equal(1, attempts);
        }

        Assert.Equal((tokens[0], 2), (tokens[1], tokens.Distinct().Count()));
    }

    [Fact]
    public async Task WaitingJob_IsRescheduledAndCancelledByItsId()
    {
        await _queue.EnqueueAsync(1, id: "a");

        Assert.True(await _queue.RescheduleAsync("a", Hour));

        Assert.Equal(("a", 1), (await _queue.ListAsync(JobState.Delayed)).Items.Select(job => (job.Id, job.Value)).Single());
        Assert.Empty((await _queue.ListAsync(JobState.Due)).Items);
        Assert.False(await _queue.EnqueueAsync(2, id: "a"));
        Assert.Equal((true, false, false), (await _queue.CancelAsync("a"), await _queue.CancelAsync("a"), await _queue.RescheduleAsync("a", Hour)));
        Assert.Empty(await _store.DumpAsync());
    }

    [Fact]
    public async Task Transaction_ReplacesAJob_AndCancelsItsOwn()
    {
        await _queue.EnqueueAsync(1, id: "a");
        await _queue.RescheduleAsync("a", Hour);

        var results = await _store.TransactAsync(async tx => (
            await _queue.In(tx).CancelAsync("a"), await _queue.In(tx).EnqueueAsync(2, id: "a"), await _queue.In(tx).EnqueueAsync(3, id: "b"),
            await _queue.In(tx).CancelAsync("b"), await _queue.In(tx).CancelAsync("c")));

        Assert.Equal((true, true, true, true, false), results);
        Assert.Equal((1, 2), ((await _queue.GetStatisticsAsync()).Waiting, Assert.Single((await _queue.ListAsync(JobState.Due)).Items).Value));
    }

    // Users of Bull could not stop a handler whose job had been taken from it.
    [Fact]
    public async Task RunningJob_ThatIsCancelled_LosesItsTokenAndItsWrites()
    {
        await _queue.EnqueueAsync(1);
        Exception? late = null;

        await _queue.ProcessDueAsync(async (job, cancellation) =>
        {
            await _queue.CancelAsync((await _queue.ListAsync(JobState.Running, cancellationToken: default)).Items[0], default);
            _clock.Advance(TimeSpan.FromSeconds(10));
            await Until.TrueAsync("the handler is cancelled", () => cancellation.IsCancellationRequested);
            late = await Record.ExceptionAsync(() => job.CompleteAsync(tx => tx.Increment("sum"), default));
        });

        Assert.Equal(ErrorCode.LockLost, Assert.IsType<StoreException>(late).Code);
        Assert.Empty(await _store.DumpAsync());
    }

    [Fact]
    public async Task PermanentFailure_IsDeadAtOnce_AndShowsItsCauseAfterALongMessage()
    {
        await _queue.EnqueueAsync(1);

        await _queue.ProcessDueAsync((_, _) => throw new PermanentJobException(new string('\ud83d', 5000), new IOException("certificate\0 expired")));

        var dead = Assert.Single((await _queue.ListAsync(JobState.Dead)).Items);
        Assert.EndsWith(" ---> IOException: certificate\0 expired", dead.Error, StringComparison.Ordinal);
        Assert.True(await _queue.RescheduleAsync(dead, Hour));
        Assert.Equal((dead.Token, 0), (await _queue.ListAsync(JobState.Delayed)).Items.Select(job => (job.Token, job.Attempts)).Single());
    }

    [Fact]
    public async Task JobOfAnotherType_FailsWithoutReachingTheHandler()
    {
        await _store.Queue<Mail>("mixed", _clock).EnqueueAsync(new Mail("ada"));
        await _store.Queue<Refund>("mixed", _clock).EnqueueAsync(new Refund("17"));
        List<Refund> handled = [];

        await _store.Queue<Refund>("mixed", _clock).ProcessDueAsync(async (job, _) => handled.Add(job.Value), new() { MaxAttempts = 1 });

        Assert.Equal([new Refund("17")], handled);
        Assert.Equal(new Mail("ada"), Assert.Single((await _store.Queue<Mail>("mixed").ListDeadLettersAsync()).Items).Value);
    }

    [Fact]
    public async Task DueJobs_AreProcessedOnce_WithoutThoseThatTheirHandlersAdd()
    {
        await _queue.EnqueueManyAsync([1, 2, 3]);

        Assert.Equal(3, await _queue.ProcessDueAsync(async (job, stop) => await _queue.EnqueueAsync(job.Value, stop)));

        var first = await _queue.ListAsync(JobState.Due, limit: 2);
        var second = await _queue.ListAsync(JobState.Due, limit: 2, first.NextCursor);
        Assert.Equal([1, 2, 3], first.Items.Concat(second.Items).Select(job => job.Value));
        await Assert.ThrowsAsync<ArgumentException>(async () => await _queue.ListAsync(JobState.Dead, cursor: first.NextCursor));
    }

    [Fact]
    public async Task QueueOfALock_HandsOutNoJob_AfterTheLockIsLost()
    {
        await _queue.EnqueueManyAsync([1, 2]);
        var held = await _store.AcquireLockAsync("leader");
        var fenced = _store.ProtectedBy(held.Token).Queue<int>("jobs", _clock);
        Assert.True(await fenced.CancelAsync((await fenced.ListAsync(JobState.Due)).Items[0]));
        await held.DisposeAsync();

        var refusal = await Assert.ThrowsAsync<StoreException>(() => fenced.ProcessDueAsync((_, _) => Task.CompletedTask));

        Assert.Equal((ErrorCode.LockLost, 0), (refusal.Code, Assert.Single((await _queue.ListAsync(JobState.Due)).Items).Attempts));
    }

    [Fact]
    public async Task JobThatAnotherProgramWroteWithALongError_Runs()
    {
        await _store.PutTextAsync("jobs/@queue/waiting/0", $$"""{"value":1,"error":"{{new string('<', 800_000)}}"}""").ThrowIfNotApplied();

        Assert.Equal(1, await _queue.ProcessDueAsync((_, _) => Task.CompletedTask));
    }

    // In android-priority-jobqueue, the doubling overflowed into a negative delay. In BullMQ, jobs with ids stayed delayed after their first failure.
    [Fact]
    public async Task JobWithAnId_KeepsTheLongestDelay_AfterManyFailures()
    {
        await _queue.EnqueueAsync(1, id: "a");
        for (var attempt = 0; attempt < 70; attempt++, _clock.Advance(Hour))
        {
            Assert.Equal(1, await _queue.ProcessDueAsync((_, _) => throw new IOException(), new() { MaxAttempts = int.MaxValue }));
        }

        _clock.AdjustTime(_clock.GetUtcNow() - TimeSpan.FromSeconds(1));
        Assert.Equal(70, Assert.Single((await _queue.ListAsync(JobState.Delayed)).Items).Attempts);
    }

    private sealed record Mail(string To);

    private sealed record Refund(string Order);
}
