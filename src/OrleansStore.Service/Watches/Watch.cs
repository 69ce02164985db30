using System.Collections.Immutable;

namespace OrleansStore.Service.Watches;

/// <summary>The state of one watch: its cursors and its pending notifications. Feeds notify it from any thread, and a single consumer reads it.</summary>
internal sealed class Watch
{
    private readonly Lock _gate = new();
    private readonly Queue<int> _called = new();
    private readonly StoreId _store;
    private readonly Revision[] _delivered;
    private TaskCompletionSource? _waiting;
    private WatchEvent? _end;
    private bool _isProgressDue;

    // Invariant: no revision up to those in _delivered was applied later than this.
    private WallTime _latestTime;

    /// <param name="range">The keys.</param>
    /// <param name="store">The store.</param>
    /// <param name="feeds">The feeds of its buckets, in order.</param>
    public Watch(KeyRange range, StoreId store, ImmutableArray<BucketFeed> feeds)
    {
        (Range, _store, Feeds) = (range, store, feeds);
        _delivered = new Revision[feeds.Length];
        Cursors = new WatchCursor[feeds.Length];
        for (var i = 0; i < feeds.Length; i++)
        {
            Cursors[i] = new WatchCursor(this, i);
        }
    }

    public KeyRange Range { get; }

    public ImmutableArray<BucketFeed> Feeds { get; }

    public WatchCursor[] Cursors { get; }

    /// <summary>Whether tokens hold a time; see <see cref="ResumePoint.Time"/>.</summary>
    public required Func<bool> UsesTimedTokens { get; init; }

    /// <summary>For a watch from a revision, the revision before it. The bucket may not have reached it.</summary>
    public Revision StartsAfter { get; set; }

    /// <summary>In a watch of one bucket, the latest revision of the bucket up to which everything was delivered at the last <see cref="Advance"/>.</summary>
    public Revision Position => _delivered[0] > StartsAfter ? _delivered[0] : new Revision(Math.Min(StartsAfter.Value, Feeds[0].Through.Value));

    /// <summary>The error that takes the place of <see cref="End"/> if no datacenter can resume the watch.</summary>
    public StoreException? Failure { get; private set; }

    /// <summary>The event that ends the watch; null while it is running.</summary>
    public WatchEvent? End
    {
        get
        {
            lock (_gate)
            {
                return _end;
            }
        }
    }

    /// <summary>Notifies the watch that a bucket has changes to read.</summary>
    public void Call(int place)
    {
        lock (_gate)
        {
            _called.Enqueue(place);
            Signal();
        }
    }

    /// <summary>Ends the watch without delivering its unread changes.</summary>
    public void Finish(WatchEvent end)
    {
        lock (_gate)
        {
            _end ??= end;
            Signal();
        }
    }

    /// <summary>Ends the watch with an error from which it cannot be resumed.</summary>
    public void Fail(StoreException failure)
    {
        Failure = failure;
        Finish(new WatchEvent(WatchEventKind.Unavailable) { Detail = failure.Message });
    }

    /// <summary>Records the time of a revision that the next token may cover.</summary>
    public void NoteTime(WallTime time) => _latestTime = time > _latestTime ? time : _latestTime;

    /// <summary>Requests a progress event if the position has changed. Most watches are idle and are not woken.</summary>
    public void CallForProgress()
    {
        if (HasMoved())
        {
            WakeForProgress();
        }
    }

    /// <summary>Wakes the consumer, so that it checks whether a progress event is due.</summary>
    public void WakeForProgress()
    {
        lock (_gate)
        {
            _isProgressDue = true;
            Signal();
        }
    }

    /// <summary>Takes the next bucket in which there is something to read.</summary>
    public bool TryTake(out int place)
    {
        lock (_gate)
        {
            return _called.TryDequeue(out place);
        }
    }

    /// <summary>Returns whether a progress event was requested, and clears the request.</summary>
    public bool TakeProgressCall()
    {
        lock (_gate)
        {
            var isDue = _isProgressDue;
            _isProgressDue = false;
            return isDue;
        }
    }

    /// <summary>Waits until there is something to do.</summary>
    public async ValueTask WaitAsync(CancellationToken cancellationToken)
    {
        TaskCompletionSource waiting;
        lock (_gate)
        {
            if (_called.Count > 0 || _end is not null || _isProgressDue)
            {
                return;
            }

            waiting = _waiting = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        }

        // Task.WaitAsync would continue on the thread pool, which breaks the deterministic order of a simulation.
        await using var registration = cancellationToken.UnsafeRegister(
            static (source, token) => ((TaskCompletionSource)source!).TrySetCanceled(token), waiting);
        await waiting.Task;
    }

    /// <summary>Records that a bucket was delivered up to a revision, and returns the resume token.</summary>
    public string RecordDelivery(int place, Revision revision)
    {
        _delivered[place] = revision;
        return EncodeToken();
    }

    /// <summary>Updates the positions of all buckets.</summary>
    /// <param name="token">The resume token.</param>
    /// <returns>Whether any bucket has advanced since the last token.</returns>
    public bool Advance(out string token)
    {
        var (hasMoved, isAhead) = (false, Feeds[0].Through < StartsAfter);
        for (var i = 0; i < _delivered.Length; i++)
        {
            var position = Feeds[i].PositionOf(Cursors[i]);
            hasMoved |= position > _delivered[i];
            _delivered[i] = position > _delivered[i] ? position : _delivered[i];
            NoteTime(Feeds[i].LatestTime);
        }

        // An ordinary token that is ahead of its bucket would look like one from before a restore.
        token = isAhead ? RevisionToken.Of(StartsAfter.Next) : EncodeToken();
        return hasMoved;
    }

    /// <summary>Updates the positions of all buckets except the one whose revision is about to be delivered.</summary>
    public void AdvanceOthers(int place)
    {
        for (var i = 0; i < _delivered.Length; i++)
        {
            if (i != place && Feeds[i].PositionOf(Cursors[i]) is var position && position > _delivered[i])
            {
                _delivered[i] = position;
                NoteTime(Feeds[i].LatestTime);
            }
        }
    }

    private string EncodeToken() => WatchToken.Encode(_store, Feeds[0].Bucket, _delivered, UsesTimedTokens() ? _latestTime : null);

    // The reader may be updating _delivered concurrently. A progress event then comes one interval early or late.
    private bool HasMoved()
    {
        for (var i = 0; i < _delivered.Length; i++)
        {
            if (Feeds[i].PositionOf(Cursors[i]) > _delivered[i])
            {
                return true;
            }
        }

        return false;
    }

    private void Signal()
    {
        _waiting?.TrySetResult();
        _waiting = null;
    }
}
