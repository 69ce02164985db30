using System.Collections.Immutable;

namespace OrleansStore.Service.Watches;

/// <summary>One watch: its places in the buckets, and the calls to read on in some of them. Feeds call it from any thread; one caller reads.</summary>
internal sealed class Watch
{
    private readonly Lock _gate = new();
    private readonly Queue<int> _called = new();
    private readonly StoreId _store;
    private readonly Revision[] _told;
    private TaskCompletionSource? _waiting;
    private WatchEvent? _end;
    private bool _isProgressDue;

    // Invariant: no revision up to those in _told was applied later than this.
    private WallTime _latestTime;

    /// <param name="range">The keys.</param>
    /// <param name="store">The store.</param>
    /// <param name="feeds">The feeds of its buckets, in order.</param>
    public Watch(KeyRange range, StoreId store, ImmutableArray<BucketFeed> feeds)
    {
        (Range, _store, Feeds) = (range, store, feeds);
        _told = new Revision[feeds.Length];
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

    /// <summary>The error that takes the place of <see cref="End"/> if no datacenter can resume the watch.</summary>
    public StoreException? Failure { get; private set; }

    /// <summary>Why the watch ends; null while it goes on.</summary>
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

    /// <summary>Calls the watch to read on in a bucket.</summary>
    public void Call(int place)
    {
        lock (_gate)
        {
            _called.Enqueue(place);
            Signal();
        }
    }

    /// <summary>Ends the watch, before anything that it has not read.</summary>
    public void Finish(WatchEvent end)
    {
        lock (_gate)
        {
            _end ??= end;
            Signal();
        }
    }

    /// <summary>Ends the watch for good.</summary>
    public void Fail(StoreException failure)
    {
        Failure = failure;
        Finish(new WatchEvent(WatchEventKind.Unavailable) { Detail = failure.Message });
    }

    /// <summary>Records the time of a revision that the next token may cover.</summary>
    public void NoteTime(WallTime time) => _latestTime = time > _latestTime ? time : _latestTime;

    /// <summary>Has the watch say how far it is, where that has changed. Most watches rest, and are left alone.</summary>
    public void CallForProgress()
    {
        if (!HasMoved())
        {
            return;
        }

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

    /// <summary>Whether the watch was asked how far it is since the last time.</summary>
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

        // Not Task.WaitAsync: it would continue on the thread pool, and so out of the order that a simulation must keep.
        await using var registration = cancellationToken.UnsafeRegister(static (source, token) => ((TaskCompletionSource)source!).TrySetCanceled(token), waiting);
        await waiting.Task;
    }

    /// <summary>Notes that a bucket was told up to a revision, and returns the token to go on from.</summary>
    public string Tell(int place, Revision revision)
    {
        _told[place] = revision;
        return EncodeToken();
    }

    /// <summary>Looks how far all buckets have come.</summary>
    /// <param name="token">The token to go on from.</param>
    /// <returns>Whether any has come further than the last token said.</returns>
    public bool Advance(out string token)
    {
        var hasMoved = false;
        for (var i = 0; i < _told.Length; i++)
        {
            var position = Feeds[i].PositionOf(Cursors[i]);
            hasMoved |= position > _told[i];
            _told[i] = position > _told[i] ? position : _told[i];
            NoteTime(Feeds[i].LatestTime);
        }

        token = EncodeToken();
        return hasMoved;
    }

    /// <summary>Notes how far all buckets have come but one, of which a revision is about to be told.</summary>
    public void AdvanceOthers(int place)
    {
        for (var i = 0; i < _told.Length; i++)
        {
            if (i != place && Feeds[i].PositionOf(Cursors[i]) is var position && position > _told[i])
            {
                _told[i] = position;
                NoteTime(Feeds[i].LatestTime);
            }
        }
    }

    private string EncodeToken() => WatchToken.Encode(_store, Feeds[0].Bucket, _told, UsesTimedTokens() ? _latestTime : null);

    // The reader may be writing what it has told: then this is late or early by one call.
    private bool HasMoved()
    {
        for (var i = 0; i < _told.Length; i++)
        {
            if (Feeds[i].PositionOf(Cursors[i]) > _told[i])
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
