using System.Collections.Concurrent;
using System.Diagnostics;
using System.Diagnostics.Metrics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using OrleansStore.Client.Pipeline;
using OrleansStore.Contract.Jobs;

namespace OrleansStore.Layers.Tests.Jobs;

[Trait("Category", "Quick")]
public sealed class WorkerTests(LayerStore fixture) : IClassFixture<LayerStore>
{
    private readonly IStore _store = fixture.NewView();

    [Fact]
    public async Task IdleWorkers_AreWokenByEachJob_AndRunItOnce()
    {
        var (queue, attempts) = (_store.Queue<int>("shared"), 0);
        var workers = Enumerable.Range(0, 4)
            .Select(_ => RunningWorker.Start(queue, (job, _) => CountAsync(job, Interlocked.Increment(ref attempts) > 0))).ToList();
        for (var sum = 1; sum <= 5; sum++)
        {
            // The delay outlasts the wait of a claim, so only a timer of the server can wake a worker.
            await queue.EnqueueAsync(1, TimeSpan.FromMilliseconds(sum % 2 * 300));
            await Until.TrueAsync("the job is done", async () => await _store.GetTextAsync("sum") == $"{sum}");
        }

        await Task.WhenAll(workers.Select(worker => worker.DisposeAsync().AsTask()));
        Assert.Equal(5, attempts);
        Assert.Empty(await _store.DumpAsync("shared/"));
    }

    [Fact]
    public async Task Worker_RepeatsAClaimWhoseAnswersAreLost_SoItsJobsKeepTheirOnlyAttempt()
    {
        var name = $"{Guid.NewGuid():N}";
        var logger = new LogRecorder<WorkerTests>();
        await fixture.Client.Queue<int>(name).EnqueueManyAsync(Enumerable.Repeat(1, 20));

        // The answers are lost until the client's timeout has passed once.
        using var line = new LossyHandler(request => request.RequestUri!.AbsolutePath.EndsWith("/claim", StringComparison.Ordinal) && logger.Messages.IsEmpty);
        var options = new StoreClientOptions { Endpoints = [fixture.Server.Address], Timeout = TimeSpan.FromSeconds(1) };
        using var lossy = new HttpStore(options, line, new SplitMix64(1), TimeProvider.System, NullLogger<HttpStore>.Instance);
        var runs = 0;

        await using var worker = RunningWorker.Start(
            lossy.Queue<int>(name), async (_, _) => Interlocked.Increment(ref runs), new() { MaxAttempts = 1, Concurrency = 20, Logger = logger });

        await Until.TrueAsync("no job is left", async () => await fixture.Client.Queue<int>(name).GetStatisticsAsync() is { Waiting: 0, Running: 0 });
        Assert.Equal((20, false), (runs, logger.Messages.IsEmpty));
    }

    [Fact]
    public async Task Cancellation_WhoseAnswerIsLost_StillReportsAMissingJob()
    {
        var attempts = 0;
        using var line = new LossyHandler(_ => Interlocked.Increment(ref attempts) == 1);
        var options = new StoreClientOptions { Endpoints = [fixture.Server.Address], Timeout = TimeSpan.FromMinutes(1) };
        using var lossy = new HttpStore(options, line, new SplitMix64(2), TimeProvider.System, NullLogger<HttpStore>.Instance);

        Assert.False(await lossy.Queue<int>($"{Guid.NewGuid():N}").CancelAsync("ada"));

        Assert.InRange(attempts, 2, int.MaxValue);
    }

    [Fact]
    public async Task Host_Throws_IfItsWorkerCannotStart()
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddSingleton(new Gate()).AddQueueWorker<int, GatedHandler>(_ => fixture.Client.InKeyspace("missing").Queue<int>("jobs"));

        var failure = await Assert.ThrowsAsync<StoreException>(() => builder.Build().RunAsync());

        Assert.Equal((ErrorCode.KeyspaceNotFound, 0), (failure.Code, Environment.ExitCode));
    }

    [Fact]
    public async Task HungHandler_LosesItsSlotAndItsJob_AtTheTimeLimit()
    {
        var (clock, hung, never) = (new FakeTimeProvider(), new TaskCompletionSource<(Job<int> Job, CancellationToken Token)>(), new TaskCompletionSource());
        var queue = _store.Queue<int>("jobs", clock);
        await queue.EnqueueManyAsync([100, 1]);
        await using var worker = RunningWorker.Start(
            queue,
            (job, token) => job.Value == 100 && hung.TrySetResult((job, token)) ? never.Task : CountAsync(job),
            new() { TimeLimit = TimeSpan.FromSeconds(5), MaxAttempts = 1 });
        var (late, cancellation) = await hung.Task;

        clock.Advance(TimeSpan.FromSeconds(5));

        await Until.TrueAsync("the next job is done", async () => await _store.GetTextAsync("sum") == "1");
        Assert.True(cancellation.IsCancellationRequested);
        Assert.Contains("time limit", Assert.Single((await queue.ListDeadLettersAsync()).Items).Error);
        Assert.Equal(ErrorCode.LockLost, (await Assert.ThrowsAsync<StoreException>(() => CountAsync(late))).Code);
    }

    [Fact]
    public async Task JobThatMayHaveKilledItsWorker_MakesItsLastAttemptAlone()
    {
        var (clock, running, most) = (new FakeTimeProvider(), 0, new ConcurrentQueue<int>());
        var queue = _store.Queue<int>("jobs", clock);
        await queue.EnqueueManyAsync([1, 1, 1]);
        var claim = new QueueCall(QueueAction.Claim, "jobs", new ClaimBody(Limit: 3, MaxAttempts: 2, Now: QueueKeys.ToWall(clock.GetUtcNow())));
        Assert.Equal(3, (await _store.CallQueueAsync<ClaimAnswer>(claim, default)).Jobs.Count);
        await queue.EnqueueAsync(1);
        clock.Advance(TimeSpan.FromMinutes(1));

        await using var worker = RunningWorker.Start(
            queue,
            async (job, _) =>
            {
                Interlocked.Increment(ref running);
                await CountAsync(job);
                most.Enqueue(Interlocked.Decrement(ref running));
            },
            new() { Concurrency = 8, MaxAttempts = 2 });

        await Until.TrueAsync("all jobs are done", () => most.Count == 4);
        Assert.Equal([0, 0, 0, 0], most);
    }

    [Fact]
    public async Task StoppingHost_StopsAllItsWorkersAtOnce()
    {
        var (builder, gate) = (Host.CreateEmptyApplicationBuilder(null), new Gate());
        builder.Services.AddSingleton(_store).AddSingleton(gate).AddQueueWorker<int, GatedHandler>("first").AddQueueWorker<int, GatedHandler>("second");
        using var host = builder.Build();
        await Task.WhenAll(_store.Queue<int>("first").EnqueueAsync(1).AsTask(), _store.Queue<int>("second").EnqueueAsync(2).AsTask());
        await host.StartAsync();
        await Until.TrueAsync("both jobs run", () => gate.Tokens.Count == 2);

        var stopped = host.StopAsync();

        await Until.TrueAsync("both workers were told", () => gate.Tokens.All(token => token.IsCancellationRequested));
        gate.Open.SetResult();
        await stopped;
    }

    [Fact, Trait("Category", "Slow")]
    public async Task Worker_OutlastsTheReplacementOfItsKeyspace()
    {
        await using var own = await LayerStore.StartAsync();
        await own.Client.CreateKeyspaceAsync("shop");
        var (shop, logger) = (own.Client.InKeyspace("shop"), new LogRecorder<WorkerTests>());
        await using var worker = RunningWorker.Start(shop.Queue<int>("jobs"), (job, _) => CountAsync(job), new() { Logger = logger });
        await shop.Queue<int>("jobs").EnqueueAsync(1);
        await Until.TrueAsync("the first job is done", async () => await shop.GetTextAsync("sum") == "1");

        await own.Client.AbandonKeyspaceAsync("shop");
        await Until.TrueAsync("the worker has noticed", () => !logger.Messages.IsEmpty);
        await Until.TrueAsync("the name is free", async () => await Record.ExceptionAsync(async () => await own.Client.CreateKeyspaceAsync("shop")) is null);

        await shop.Queue<int>("jobs").EnqueueAsync(2);
        await Until.TrueAsync("the next job is done", async () => await shop.GetTextAsync("sum") == "2");
    }

    [Fact]
    public async Task DelayedJobs_FollowTheClockOfTheProgram()
    {
        var clock = new FakeTimeProvider();
        var queue = _store.Queue<int>("jobs", clock);
        await _store.TransactAsync(async tx => Enumerable.Range(0, 30).ToList().ForEach(i => queue.In(tx).Enqueue(1, TimeSpan.FromSeconds(i % 3))));

        await using var worker = RunningWorker.Start(queue, (job, _) => CountAsync(job), new() { VisibilityTimeout = TimeSpan.FromDays(1) });

        await Until.TrueAsync("the jobs are done", async () =>
        {
            clock.Advance(TimeSpan.FromMilliseconds(200));
            return await _store.GetTextAsync("sum") == "30";
        });
    }

    [Fact, Trait("Category", "Slow")]
    public async Task Backlog_LongerThanASiloRemembers_IsDrained()
    {
        var queue = _store.Queue<int>("jobs", new FakeTimeProvider());
        await queue.EnqueueManyAsync(Enumerable.Repeat(1, 2200));

        await using var worker = RunningWorker.Start(queue, (job, _) => CountAsync(job), new() { Concurrency = 32 });

        await Until.TrueAsync("the jobs are done", async () => await _store.GetTextAsync("sum") == "2200");
    }

    [Fact]
    public async Task StoppingWorker_ReleasesItsJob_WithoutSpendingAnAttempt()
    {
        var (queue, started) = (_store.Queue<int>("jobs", new FakeTimeProvider()), new TaskCompletionSource());
        await queue.EnqueueAsync(1);
        await using (RunningWorker.Start(queue, (_, cancellation) => started.TrySetResult() ? Task.Delay(Timeout.Infinite, cancellation) : started.Task))
        {
            await started.Task;
        }

        var attempt = 0;
        await queue.ProcessDueAsync(async (job, _) => attempt = job.Attempt);

        Assert.Equal(1, attempt);
    }

    [Fact, Trait("Category", "Slow")]
    public async Task Worker_OutlastsAnOutage()
    {
        await using var own = await LayerStore.StartAsync();
        using var impatient = new HttpStore(new StoreClientOptions { Endpoints = [own.Server.Address], Timeout = TimeSpan.FromSeconds(1) });
        var logger = new LogRecorder<WorkerTests>();
        await own.Client.Queue<int>("jobs").EnqueueAsync(1);
        own.Server.Disconnect();

        await using var worker = RunningWorker.Start(impatient.Queue<int>("jobs"), (job, _) => CountAsync(job), new() { Logger = logger });
        await Until.TrueAsync("the worker has noticed", () => !logger.Messages.IsEmpty);
        own.Server.Reconnect();

        await Until.TrueAsync("the job is done", async () => await own.Client.GetTextAsync("sum") == "1");
    }

    [Fact]
    public async Task Worker_EndsWithAnError_IfItsKeyspaceDoesNotExist()
    {
        var queue = _store.InKeyspace("missing").Queue<int>("jobs");

        Assert.Equal(ErrorCode.KeyspaceNotFound, (await Assert.ThrowsAsync<StoreException>(() => queue.ProcessAsync((_, _) => Task.CompletedTask))).Code);
    }

    [Fact]
    public async Task HostedWorkers_GiveEachJobAScope_ContinueItsTrace_AndReportTheQueue()
    {
        using var spans = new ActivityListener
        {
            ShouldListenTo = source => source.Name == "OrleansStore.Queues",
            Sample = (ref _) => ActivitySamplingResult.AllData,
        };
        ActivitySource.AddActivityListener(spans);
        var reported = new TaskCompletionSource();
        using var meters = Listen(
            "second", (name, value, tags) => _ = name == "orleansstore.queue.jobs" && tags.Contains("waiting") && value > 0 && reported.TrySetResult());
        var seen = new ConcurrentQueue<(Handler Handler, string? Trace)>();
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddSingleton(_store).AddSingleton(seen).AddQueueWorker<int, Handler>("first").AddQueueWorker<int, Handler>("second");
        using var host = builder.Build();
        await _store.Queue<int>("second").EnqueueAsync(0, TimeSpan.FromDays(1));
        await host.StartAsync();

        using var request = new Activity("request").Start();
        await _store.Queue<int>("first").EnqueueAsync(1);
        await _store.Queue<int>("second").EnqueueAsync(2);

        await Until.TrueAsync("both jobs ran, and the delayed one is reported", () => seen.Count == 2 && reported.Task.IsCompleted);
        await host.StopAsync();
        Assert.Equal(2, seen.Select(each => each.Handler).Distinct().Count(handler => handler.IsDisposed));
        Assert.All(seen, each => Assert.Equal(request.TraceId.ToString(), each.Trace));
    }

    private static Task CountAsync(Job<int> job, bool counts = true) => job.CompleteAsync(tx => tx.Increment("sum", counts ? job.Value : 0));

    private static MeterListener Listen(string queue, Action<string, long, object?[]> measured)
    {
        var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, _) =>
        {
            if (instrument.Meter.Name == "OrleansStore.Queues")
            {
                listener.EnableMeasurementEvents(instrument);
            }
        };
        listener.SetMeasurementEventCallback<long>((instrument, value, tags, _) =>
        {
            if (tags.ToArray().Select(tag => tag.Value).ToArray() is var values && values.Contains(queue))
            {
                measured(instrument.Name, value, values);
            }
        });
        listener.Start();
        return listener;
    }

    private sealed class LossyHandler(Func<HttpRequestMessage, bool> loses) : DelegatingHandler(new SocketsHttpHandler { UseProxy = false })
    {
        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var response = await base.SendAsync(request, cancellationToken);
            if (!loses(request))
            {
                return response;
            }

            response.Dispose();
            throw new HttpRequestException(HttpRequestError.ResponseEnded, "The answer was lost.");
        }
    }

    private sealed record Gate
    {
        public ConcurrentQueue<CancellationToken> Tokens { get; } = new();

        public TaskCompletionSource Open { get; } = new();
    }

    private sealed class GatedHandler(Gate gate) : IJobHandler<int>
    {
        public Task HandleAsync(Job<int> job, CancellationToken cancellationToken)
        {
            gate.Tokens.Enqueue(cancellationToken);
            return gate.Open.Task;
        }
    }

    private sealed class Handler(ConcurrentQueue<(Handler Handler, string? Trace)> seen) : IJobHandler<int>, IDisposable
    {
        public bool IsDisposed { get; private set; }

        public async Task HandleAsync(Job<int> job, CancellationToken cancellationToken) => seen.Enqueue((this, Activity.Current?.TraceId.ToString()));

        public void Dispose() => IsDisposed = true;
    }
}
