using System.Collections.Concurrent;
using System.Diagnostics;
using System.Diagnostics.Metrics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Time.Testing;

namespace OrleansStore.Layers.Tests.Jobs;

[Trait("Category", "Quick")]
public sealed class WorkerTests(LayerStore fixture) : IClassFixture<LayerStore>
{
    private readonly IStore _store = fixture.NewView();

    // The clock stands still, so no worker takes the job of another, and only the watch can wake one.
    [Fact]
    public async Task IdleWorkers_ClaimEachJobOnce()
    {
        var claims = 0L;
        using var meters = Listen("shared", (name, value, _) => Interlocked.Add(ref claims, name == "orleansstore.queue.claims" ? value : 0));
        var queue = _store.Queue<int>("shared", new FakeTimeProvider());
        var used = new ConcurrentDictionary<int, bool>();
        var workers = Enumerable.Range(0, 4).Select(i => RunningWorker.Start(queue, (job, _) => CountAsync(job, used[i] = true))).ToList();
        await Until.TrueAsync("all workers are announced", async () => (await _store.CountAsync("shared/@queue/workers/")).Count == 4);

        // The workers never announce themselves again, and their records must not expire on a slow machine.
        await foreach (var announced in _store.ScanAsync(ScanOptions.OfPrefix("shared/@queue/workers/")))
        {
            await _store.PutAsync(announced.Key, announced.Value).ThrowIfNotApplied();
        }

        // A worker that has not seen the others yet claims more, so the test waits for a run of jobs without a lost claim.
        var enqueued = 0;
        await Until.TrueAsync("20 jobs take 20 claims", async () =>
        {
            Interlocked.Exchange(ref claims, 0);
            for (var end = enqueued + 20; enqueued < end; enqueued++)
            {
                await queue.EnqueueAsync(1);
            }

            await Until.TrueAsync("the jobs are done", async () => await _store.GetTextAsync("sum") == $"{enqueued}");
            return Interlocked.Read(ref claims) == 20 && used.Count == 4;
        });

        await Task.WhenAll(workers.Select(worker => worker.DisposeAsync().AsTask()));
        Assert.Empty(await _store.DumpAsync("shared/"));
    }

    [Fact]
    public async Task JobsOfADeadWorker_AndDelayedJobs_AreTakenByATimer()
    {
        var clock = new FakeTimeProvider();
        var queue = _store.Queue<int>("jobs", clock);
        await _store.PutTextAsync("jobs/@queue/workers/dead", "").ThrowIfNotApplied();
        await _store.TransactAsync(async tx => Enumerable.Range(0, 30).ToList().ForEach(i => queue.In(tx).Enqueue(1, TimeSpan.FromSeconds(i % 3))));

        await using var worker = RunningWorker.Start(queue, (job, _) => CountAsync(job), new() { VisibilityTimeout = TimeSpan.FromDays(1) });

        await Until.TrueAsync("the jobs are done", async () =>
        {
            clock.Advance(TimeSpan.FromMilliseconds(200));
            return await _store.GetTextAsync("sum") == "30";
        });
    }

    [Fact, Trait("Category", "Slow")]
    public async Task Backlog_LongerThanAWorkerRemembers_IsDrained()
    {
        var queue = _store.Queue<int>("jobs", new FakeTimeProvider());
        await Parallel.ForAsync(
            0, 12, (_, stop) => _store.TransactAsync(async tx => Enumerable.Range(0, 100).ToList().ForEach(_ => queue.In(tx).Enqueue(1)), stop));

        await using var worker = RunningWorker.Start(queue, (job, _) => CountAsync(job), new() { Concurrency = 32 });

        await Until.TrueAsync("the jobs are done", async () => await _store.GetTextAsync("sum") == "1200");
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

    private sealed class Handler(ConcurrentQueue<(Handler Handler, string? Trace)> seen) : IJobHandler<int>, IDisposable
    {
        public bool IsDisposed { get; private set; }

        public async Task HandleAsync(Job<int> job, CancellationToken cancellationToken) => seen.Enqueue((this, Activity.Current?.TraceId.ToString()));

        public void Dispose() => IsDisposed = true;
    }
}
