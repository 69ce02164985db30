using Orleans.Providers.Streams.Common;
using Orleans.Streams;
using OrleansStore.Orleans.Streams.Log;

namespace OrleansStore.Orleans.Streams.Receiving;

/// <summary>The position of one subscriber. If it is behind the cache, it reports no event until <see cref="Fill"/> brings some from the store.</summary>
/// <param name="cache">The cache.</param>
/// <param name="stream">The stream.</param>
/// <param name="after">The cursor returns the events above this number.</param>
/// <param name="placeholder">An empty first delivery, for a pulling agent that skips the event of its token; or null.</param>
internal sealed class EventCursor(EventCache cache, CachedStream stream, long after, Delivery? placeholder) : IQueueCacheCursor
{
    private readonly Queue<StoredEvent> _loaded = new();
    private Delivery? _placeholder = placeholder;
    private Delivery? _current;
    private long? _firstInFlight;
    private long? _expired;
    private bool _hasMoved;

    public CachedStream Stream => stream;

    /// <summary>The events up to this number have been returned or loaded.</summary>
    public long After { get; private set; } = after;

    public bool IsBehind => After < stream.Evicted;

    /// <summary>The subscriber needs no received event up to this number.</summary>
    public long Delivered => (_firstInFlight - 1)
        ?? (_loaded.TryPeek(out var next) ? next.Number - 1 : IsBehind ? After : (stream.FindAfter(After)?.Number - 1) ?? long.MaxValue);

    /// <summary>The timestamp of the first notice that the agent has not passed on to this cursor.</summary>
    public long? IgnoredSince { get; private set; }

    public bool MoveNext()
    {
        // The agent moves on when it has delivered an event. If it collects batches, only a move after the end of the events proves a delivery.
        if (!cache.DeliversBatches || _current is null)
        {
            _firstInFlight = null;
        }

        (_current, _placeholder, _hasMoved) = (_placeholder, null, true);
        if (_current is not null || _expired is not null)
        {
            return true;
        }

        if ((_loaded.TryDequeue(out var loaded) ? loaded : IsBehind ? null : stream.FindAfter(After)) is { } next)
        {
            (After, _current) = (Math.Max(After, next.Number), cache.CreateDelivery(next));
            _firstInFlight ??= next.Number;
            return true;
        }

        if (IsBehind)
        {
            cache.Replays.Request(this);
        }
        else if (_firstInFlight is not null)
        {
            cache.Wake(stream.Id);
        }

        return false;
    }

    public IBatchContainer GetCurrent(out Exception exception)
    {
        // Later versions of Orleans hide this exception from the subscriber if MoveNext or GetCacheCursor throws it.
        if (_expired is { } expired)
        {
            cache.ResumeNextCursorAfter(stream.Id, expired);
            throw new QueueCacheMissException(
                new EventSequenceTokenV2(After + 1), new EventSequenceTokenV2(expired + 1), new EventSequenceTokenV2(cache.Received));
        }

        exception = null!;
        return _current!;
    }

    /// <summary>Takes events of the stream from a page of the store: at least one, and then up to a size.</summary>
    /// <param name="events">All events of the stream from <see cref="After"/> or earlier up to <paramref name="last"/>.</param>
    /// <param name="last">The last number that the page covers.</param>
    /// <param name="expired">The events up to this number have been deleted.</param>
    /// <param name="maxBytes">The memory for this cursor.</param>
    public void Fill(IEnumerable<StoredEvent> events, long last, long expired, int maxBytes)
    {
        if (After < expired)
        {
            _expired = expired;
            return;
        }

        var bytes = 0;
        foreach (var next in events.Where(each => each.Number > After && each.Number <= last))
        {
            if (bytes > maxBytes)
            {
                return;
            }

            _loaded.Enqueue(next);
            (After, bytes) = (next.Number, bytes + next.MemoryBytes);
        }

        After = Math.Max(After, last);
    }

    /// <summary>Skips the numbers before an event that is about to be evicted, because no other event of the stream has them.</summary>
    public void SkipTo(StoredEvent oldest) => After = IsBehind ? After : Math.Max(After, oldest.Number - 1);

    /// <summary>A cursor that never moves only keeps events for the agent while it looks for subscribers, and is not refreshed.</summary>
    public void ExpectRefresh(long now) => IgnoredSince ??= _hasMoved ? now : null;

    public void Refresh(StreamSequenceToken token) => IgnoredSince = null;

    public void RecordDeliveryFailure()
    {
        // Orleans reports the failure to the subscriber and moves on. If it is shutting down instead, the event stays in flight.
    }

    public void Dispose() => cache.Remove(this);
}
