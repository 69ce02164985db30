using Orleans.Providers.Streams.Common;
using Orleans.Streams;
using OrleansStore.Orleans.Streams.Log;

namespace OrleansStore.Orleans.Streams.Receiving;

/// <summary>The position of one subscriber. If it is behind the cache, it reports no event until <see cref="Fill"/> brings some from the store.</summary>
/// <param name="cache">The cache.</param>
/// <param name="stream">The stream.</param>
/// <param name="after">The cursor returns the events above this number.</param>
/// <param name="placeholder">The token of an empty first delivery, for a pulling agent that skips the event of its token; or null.</param>
internal sealed class EventCursor(EventCache cache, CachedStream stream, long after, StreamSequenceToken? placeholder) : IQueueCacheCursor
{
    private readonly List<StoredEvent> _inFlight = [];
    private Queue<StoredEvent> _loaded = new();
    private StreamSequenceToken? _placeholder = placeholder;
    private Delivery? _current;
    private long? _expired;
    private bool _hasMoved;
    private bool _hasGivenUp;

    public CachedStream Stream => stream;

    /// <summary>The events up to this number have been returned or loaded.</summary>
    public long After { get; private set; } = after;

    public bool IsBehind => After < stream.Evicted;

    /// <summary>The subscriber needs no received event up to this number.</summary>
    public long Delivered => (_inFlight.FirstOrDefault()?.Number - 1)
        ?? (_loaded.TryPeek(out var next) ? next.Number - 1 : IsBehind ? After : (stream.FindAfter(After)?.Number - 1) ?? long.MaxValue);

    /// <summary>The timestamp of the first notice that the agent has not passed on to this cursor.</summary>
    public long? IgnoredSince { get; private set; }

    /// <summary>The number of the last event that the subscriber has processed; null if it is unknown.</summary>
    public long? LastProcessed { get; set; }

    /// <summary>Why the events in flight have not been delivered; null if no attempt has failed.</summary>
    public DeliveryFailure? Failure { get; private set; }

    public bool MoveNext()
    {
        if (_hasGivenUp)
        {
            KeepUndelivered();
        }

        // The agent moves on when it has delivered an event. If it collects batches, only a move after the end of the events proves a delivery.
        if (!cache.DeliversBatches || _current is null)
        {
            _inFlight.Clear();
        }

        (_current, _placeholder, _hasMoved) = (_placeholder is null ? null : cache.CreatePlaceholder(this, _placeholder), null, true);
        if (_current is not null || _expired is not null)
        {
            return true;
        }

        if (IsBehind && _loaded.Count == 0 && cache.Index.Skip(stream.Id, After) is var skipped && skipped > After)
        {
            After = skipped;
            cache.Replays.Cancel(this);
        }

        if ((_loaded.TryDequeue(out var loaded) ? loaded : IsBehind ? null : stream.FindAfter(After)) is { } next)
        {
            (After, _current) = (Math.Max(After, next.Number), cache.CreateDelivery(this, next));
            _inFlight.Add(next);
            return true;
        }

        if (IsBehind)
        {
            cache.Replays.Request(this);
        }
        else if (_inFlight.Count > 0)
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

    public void RecordSuccess()
    {
        (LastProcessed, Failure) = (_inFlight.FindLast(static each => each.Payload.Length > 0)?.Number ?? LastProcessed, null);
        _inFlight.Clear();
    }

    public void RecordFailedAttempt(DeliveryFailure failure) => Failure = failure with { IsOutage = failure.IsOutage || Failure is { IsOutage: true } };

    public void RecordOutage() => Failure = Failure is null ? null : Failure with { IsOutage = true };

    /// <summary>Orleans also calls this if it shuts down or the subscriber is gone. Only its next move shows that it skips the events.</summary>
    public void RecordDeliveryFailure() => _hasGivenUp = true;

    public void Dispose() => cache.Remove(this);

    private void KeepUndelivered()
    {
        var failure = Failure ?? new DeliveryFailure(Guid.Empty, Error: null, IsOutage: false);
        if (failure.IsOutage)
        {
            _loaded = new Queue<StoredEvent>(_inFlight.Concat(_loaded));
        }
        else
        {
            _inFlight.FindAll(static each => each.Payload.Length > 0).ForEach(each => cache.Refused.Enqueue((each, failure)));
        }

        _inFlight.Clear();
        (Failure, _hasGivenUp) = (null, false);
    }
}
