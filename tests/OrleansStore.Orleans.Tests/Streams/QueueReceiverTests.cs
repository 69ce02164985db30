using System.Diagnostics.Metrics;
using Microsoft.Extensions.Time.Testing;
using OrleansStore.Client;
using OrleansStore.Orleans.Records;
using OrleansStore.Orleans.Streams.Log;
using OrleansStore.Orleans.Streams.Receiving;
using OrleansStore.Orleans.Tests.Support;

namespace OrleansStore.Orleans.Tests.Streams;

/// <summary>A receiver on a real store, with the test as its pulling agent. Each pull takes a second of its clock.</summary>
[Collection(StoreSilo.Collection), Trait("Category", "Integration")]
public sealed class QueueReceiverTests : IDisposable
{
    private readonly FakeTimeProvider _clock = new();
    private readonly List<int> _received = [];
    private readonly IStore _store;
    private readonly QueueSet _queues;
    private readonly EventCache _cache;
    private readonly QueueReceiver _receiver;
    private readonly QueueMetrics _metrics;
    private readonly LogRecorder<QueueReceiver> _log = new();
    private int _requests;
    private bool _isDown;

    public QueueReceiverTests(StoreSilo silo)
    {
        (_store, _cache) = (silo.Http, new EventCache(1 << 20, deliversBatches: false, serializer: null!, _clock));
        _queues = new QueueSet(new ProviderStore("The provider", CountRequest), "shop", StoreSilo.NewName(), 1);
        _metrics = new QueueMetrics(nameof(QueueReceiverTests), _clock);
        _receiver = new QueueReceiver(new QueueLog(_queues, 0), _cache, "shop", TimeSpan.FromDays(1), _clock, _log, _metrics, default);
    }

    [Fact]
    public Task IdleReceiver_DoesNotPoll() => RunAsync(async () =>
    {
        await AppendAsync(1);
        await PullUntilAsync(() => _received.Count == 1);
        var (before, end) = (_requests, _clock.GetUtcNow().AddSeconds(60));

        await PullUntilAsync(() => _clock.GetUtcNow() > end);

        // The checkpoint, and one search for the oldest batch.
        Assert.InRange(_requests - before, 0, 2);
    });

    [Fact]
    public Task Receiver_ContinuesWithoutAGap_AfterItsWatchHasFailed() => RunAsync(async () =>
    {
        await AppendAsync(1);
        await PullUntilAsync(() => _received.Count == 1);
        var damaged = _queues.KeysOf(0).Batch(_cache.Received + 1);
        await _store.PutAsync(damaged, "damaged"u8.ToArray()).ThrowIfNotApplied();
        await AppendAsync(2);
        var before = _requests;
        await PullUntilAsync(() => _requests > before + 5);
        Assert.Equal([1], _received);

        await _store.DeleteAsync(damaged).ThrowIfNotApplied();
        await AppendAsync(3);

        await PullUntilAsync(() => _received.Contains(3));
        Assert.Equal([1, 2, 3], _received);
    });

    [Fact]
    public Task FailingSubscriber_IsNamedAndMeasured_AndNotBlamedForAnOutage() => RunAsync(async () =>
    {
        var (cursor, lag) = ((EventCursor)_cache.GetCacheCursor(StreamId.Create("n", "k"), null), 0.0);
        using var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, self) =>
        {
            if (instrument.Name == "orleansstore.streams.lag")
            {
                self.EnableMeasurementEvents(instrument);
            }
        };
        listener.SetMeasurementEventCallback<double>((_, value, tags, _) => lag = tags is [{ Value: nameof(QueueReceiverTests) }, _] ? value : lag);
        listener.Start();
        await AppendAsync(1);
        cursor.RecordFailedAttempt(new DeliveryFailure(Guid.Empty, null, IsOutage: false));

        await PullUntilAsync(() => _log.Messages.Any(message => message.Contains("subscriber of stream n/k")));
        listener.RecordObservableInstruments();
        Assert.Equal((true, false), (lag > 10, cursor.Failure!.IsOutage));

        _isDown = true;
        await PullUntilAsync(() => cursor.Failure.IsOutage);
        _isDown = false;
    });

    public void Dispose()
    {
        _receiver.Dispose();
        _metrics.Dispose();
    }

    private IStore CountRequest()
    {
        _requests++;
        return _isDown ? throw new StoreException() : _store;
    }

    private Task AppendAsync(byte item) =>
        new QueueWriter(_queues, 0, _clock).AppendAsync([new Append(Guid.NewGuid(), EventBatch.Encode(StreamId.Create("n", "k"), [[item]], []))]);

    private Task<TimeSpan> PullUntilAsync(Func<bool> condition) => Until.TrueAsync("the receiver has made progress", async () =>
    {
        var pull = _receiver.GetQueueMessagesAsync(10);
        _clock.Advance(TimeSpan.FromSeconds(1));
        var notices = await pull;
        _cache.AddToCache(notices);
        _received.AddRange(notices.Cast<StreamNotice>().Select(notice => (int)notice.Event!.Payload[0]));
        return condition();
    });

    private Task RunAsync(Func<Task> test) => new TaskFactory(new ConcurrentExclusiveSchedulerPair().ExclusiveScheduler).StartNew(async () =>
    {
        await _receiver.Initialize(Timeout.InfiniteTimeSpan);
        await test();
        await _receiver.Shutdown(Timeout.InfiniteTimeSpan);
    }).Unwrap();
}
