using Microsoft.Extensions.Time.Testing;
using Orleans.Providers.Streams.Common;
using OrleansStore.Orleans.Streams.Log;
using OrleansStore.Orleans.Streams.Receiving;

namespace OrleansStore.Orleans.Tests.Streams;

/// <summary>The cache, driven in the ways of Orleans' pulling agent.</summary>
[Trait("Category", "Unit")]
public sealed class EventCacheTests
{
    private const int MaxBytes = 8000;

    private static readonly StreamId[] Streams = [StreamId.Create("n", "a"), StreamId.Create("n", "b"), StreamId.Create("n", "c")];

    private readonly FakeTimeProvider _clock = new();
    private readonly List<StoredEvent> _stored = [];
    private EventCache _cache;

    public EventCacheTests() => _cache = NewCache();

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void SlowSubscribers_MissNothing_InBoundedMemory_AndHoldTheCheckpoint(int seed)
    {
        var random = new Random(seed);
        var subscribers = Enumerable.Range(0, 6).Select(i => (Cursor: Open(i % 3), Received: new List<long>())).ToList();
        for (var step = 0; step < 6000; step++)
        {
            if (step < 600)
            {
                Add(random.Next(3), gap: random.Next(1, 4));
            }

            subscribers.ForEach(each => each.Cursor.Refresh(null!));
            var (cursor, received) = subscribers[random.Next(6)];
            if (cursor.MoveNext())
            {
                received.Add(cursor.GetCurrent(out _).SequenceToken.SequenceNumber);
                Assert.InRange(_cache.AdvanceCheckpoint(), 0, received[^1] - 1);
            }

            if (random.Next(4) == 0 && _cache.Replays.Next is { } after)
            {
                var page = _stored.Where(each => each.Number > after).Take(20).ToList();
                _cache.Replay(after, _cache.Received, new EventPage(page, Expired: 0, IsLast: page.Count < 20));
            }

            Assert.InRange(_cache.Bytes, 0, MaxBytes + _stored[0].MemoryBytes);
        }

        Assert.All(subscribers, each => Assert.Equal(_stored.Where(one => one.Stream == each.Cursor.Stream.Id).Select(one => one.Number), each.Received));
        Assert.Equal(_stored[^1].Number, _cache.AdvanceCheckpoint());
    }

    [Fact]
    public void Checkpoint_PassesADisposedCursor_OnlyIfTheAgentPullsAgain()
    {
        var cursor = Open(0);
        Add(0);

        cursor.Dispose();

        Assert.Equal(0, _cache.AdvanceCheckpoint());
        _cache.BeginPull();
        Assert.Equal(1, _cache.AdvanceCheckpoint());
    }

    [Fact]
    public void Checkpoint_WaitsForTheDeliveryOfABatch()
    {
        _cache = NewCache(deliversBatches: true);
        var cursor = Open(0);
        Add(0);
        Add(0);

        Assert.Equal((true, true, false, 0), (cursor.MoveNext(), cursor.MoveNext(), cursor.MoveNext(), _cache.AdvanceCheckpoint()));
        Assert.Equal((false, 2), (cursor.MoveNext(), _cache.AdvanceCheckpoint()));
    }

    [Fact]
    public void Checkpoint_PassesAnAbandonedCursor_ButNotOneThatWaitsForSubscribers()
    {
        Open(0).MoveNext();
        Open(1);
        Add(0);
        Add(1);
        Assert.Equal(0, _cache.AdvanceCheckpoint());

        _clock.Advance(EventCache.AbandonedAfter);
        _cache.AdvanceCheckpoint();
        _cache.BeginPull();

        Assert.Equal(1, _cache.AdvanceCheckpoint());
    }

    [Fact]
    public void SubscriberOfAnIdleStream_ContinuesWithoutAReplay_WhenItsLastEventIsGone()
    {
        var before = Open(0);
        Add(0);
        before.MoveNext();
        var token = before.GetCurrent(out _).SequenceToken;
        _cache = NewCache();
        _cache.Start(checkpoint: 500);
        Add(0);

        var cursor = (EventCursor)_cache.GetCacheCursor(Streams[0], token);

        Assert.Equal((true, token), (cursor.MoveNext(), cursor.GetCurrent(out _).SequenceToken));
        Assert.Equal((true, 501), (cursor.MoveNext(), cursor.GetCurrent(out _).SequenceToken.SequenceNumber));
    }

    [Fact]
    public void Rewind_Continues_AfterAFailover()
    {
        _cache.Start(checkpoint: 500);
        var before = (EventCursor)_cache.GetCacheCursor(Streams[0], new EventSequenceTokenV2(7));
        before.Fill([new StoredEvent(7, Streams[0], [], [])], last: 7, expired: 0, MaxBytes);
        before.MoveNext();

        Assert.Equal(7, ((EventCursor)_cache.GetCacheCursor(Streams[0], before.GetCurrent(out _).SequenceToken)).After);
    }

    [Fact]
    public void Checkpoint_WaitsForAHandshake()
    {
        var held = _cache.BeginHandshake();
        Add(0);
        Assert.Equal(0, _cache.AdvanceCheckpoint());

        _cache.EndHandshake(held);

        Assert.Equal(0, _cache.AdvanceCheckpoint());
        _cache.BeginPull();
        Assert.Equal(1, _cache.AdvanceCheckpoint());
    }

    [Theory]
    [InlineData(true, 1, 0)]
    [InlineData(false, 2, 1)]
    public void SkippedEvent_IsRepeatedAfterAnOutage_AndOtherwiseHoldsTheCheckpointAsRefused(bool isOutage, long next, int refused)
    {
        var cursor = Open(0);
        Add(0);
        Add(0);
        cursor.MoveNext();

        cursor.RecordFailedAttempt(new DeliveryFailure(Guid.Empty, null, isOutage));
        cursor.RecordFailedAttempt(new DeliveryFailure(Guid.Empty, null, IsOutage: false));
        cursor.RecordDeliveryFailure();

        Assert.Equal((true, next), (cursor.MoveNext(), cursor.GetCurrent(out _).SequenceToken.SequenceNumber));
        Assert.Equal((refused, 0), (_cache.Refused.Count, _cache.AdvanceCheckpoint()));
    }

    [Fact]
    public void Rewind_SkipsThePagesThatLackItsStream_OnceAnotherHasReadThem()
    {
        _cache = new EventCache(1 << 20, deliversBatches: false, serializer: null!, _clock);
        _cache.Start(checkpoint: 30);
        foreach (var (after, stream) in new[] { (20, 1), (0, 0), (10, 0) })
        {
            _cache.Replay(after, 30, new EventPage([new StoredEvent(after + 10, Streams[stream], [], [])], Expired: 0, IsLast: false));
        }

        ((EventCursor)_cache.GetCacheCursor(Streams[2], new EventSequenceTokenV2(5))).MoveNext();
        Assert.Null(_cache.Replays.Next);
        ((EventCursor)_cache.GetCacheCursor(Streams[1], new EventSequenceTokenV2(5))).MoveNext();
        Assert.Equal(20, _cache.Replays.Next);
    }

    private EventCache NewCache(bool deliversBatches = false) => new(MaxBytes, deliversBatches, serializer: null!, _clock);

    private EventCursor Open(int stream) => (EventCursor)_cache.GetCacheCursor(Streams[stream], null);

    private void Add(int stream, int gap = 1)
    {
        _stored.Add(new StoredEvent(_cache.Received + gap, Streams[stream], [1], []));
        _cache.AddToCache(_cache.TakeNotices(new Queue<StoredEvent>([_stored[^1]]), 1));
        _cache.BeginPull();
        _clock.Advance(EventCache.MaxEvictionDelay);
    }
}
