namespace OrleansStore.Service.Watches;

/// <summary>The state of one watch: its cursors and its pending notifications. Feeds notify it from any thread, and a single consumer reads it.</summary>
/// <remarks>
/// Invariant: a watch of all buckets has a cursor in a child exactly if it has delivered the parent up to the split. A watch of one bucket has one cursor,
/// which moves to the child that takes its keys.
/// </remarks>
internal sealed class Watch
{
    private readonly Lock _gate = new();
    private readonly Queue<int> _called = new();
    private readonly StoreId _store;
    private readonly Func<BucketId, BucketFeed> _holdFeed;
    private TaskCompletionSource? _waiting;
    private WatchEvent? _end;
    private bool _isProgressDue;
    private bool _isTokenOld;
    private bool _isInFanOut;

    // The delivered revisions by bucket, from that of the first cursor on. Every event needs them all for its token, and the cursors are scattered in memory.
    private Revision[]? _positions;

    // Invariant: no revision up to the delivered ones was applied later than this.
    private WallTime _latestTime;

    /// <param name="range">The keys.</param>
    /// <param name="store">The store.</param>
    /// <param name="starts">Its buckets, beginning with the lowest.</param>
    /// <param name="holdFeed">Returns the feed of a child, and keeps it until the watch ends.</param>
    public Watch(KeyRange range, StoreId store, IEnumerable<FeedStart> starts, Func<BucketId, BucketFeed> holdFeed)
    {
        (Range, _store, _holdFeed) = (range, store, holdFeed);
        Cursors = [.. starts.Select((start, place) => new WatchCursor(this, place, start.Feed) { Splits = start.Splits })];
    }

    public KeyRange Range { get; }

    /// <summary>The cursors. A split replaces the array, so any thread may enumerate it.</summary>
    public WatchCursor[] Cursors { get; private set; }

    public IEnumerable<BucketFeed> Feeds => Cursors.Select(static cursor => cursor.Feed);

    /// <inheritdoc cref="WatchRequest.FollowsAllBuckets"/>
    public bool FollowsAllBuckets { get; init; }

    /// <summary>For a watch from a revision, the revision before it. The bucket may not have reached it.</summary>
    public Revision StartsAfter { get; set; }

    /// <summary>In a watch of one bucket, the latest revision of the bucket up to which everything was delivered at the last <c>Advance</c>.</summary>
    public Revision Position =>
        Cursors[0].Delivered > StartsAfter ? Cursors[0].Delivered : new Revision(Math.Min(StartsAfter.Value, Cursors[0].Feed.Through.Value));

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

    /// <summary>As <see cref="Call(int)"/>, but a waiting consumer is woken only in its turn.</summary>
    public void Call(int place, FanOut fanOut)
    {
        lock (_gate)
        {
            _called.Enqueue(place);
            if (_waiting is null || _isInFanOut)
            {
                return;
            }

            _isInFanOut = true;
        }

        fanOut.Add(this);
    }

    public void WakeFromFanOut()
    {
        lock (_gate)
        {
            _isInFanOut = false;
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
        MoveTo(Cursors[place], revision);
        return EncodeToken();
    }

    /// <summary>Updates the positions of all buckets.</summary>
    /// <param name="token">The resume token.</param>
    /// <returns>Whether any bucket has advanced since the last token.</returns>
    public bool Advance(out string token)
    {
        var first = Cursors[0];
        var wasAhead = first.Feed.Through < StartsAfter;
        foreach (var cursor in Cursors)
        {
            Advance(cursor);
        }

        // An ordinary token that is ahead of its bucket would look like one from before a restore.
        var (hasMoved, isAhead) = (_isTokenOld, (wasAhead || Cursors[0] != first) && Cursors[0].Delivered <= StartsAfter);
        token = isAhead ? RevisionToken.Of(StartsAfter.Next) : EncodeToken();
        _isTokenOld = false;
        return hasMoved;
    }

    /// <summary>Updates the positions of all buckets except the one whose revision is about to be delivered.</summary>
    public void AdvanceOthers(int place)
    {
        foreach (var cursor in Cursors)
        {
            if (cursor.Index != place)
            {
                Advance(cursor);
            }
        }
    }

    /// <summary>Passes the splits that a cursor has reached. Everything that it has read must have been delivered.</summary>
    public void FollowSplits(WatchCursor cursor)
    {
        if (cursor.Feed.FindSplit(cursor.Splits) is not null)
        {
            Advance(cursor);
            WakeForProgress();
        }
    }

    /// <summary>Passes the next split of a cursor.</summary>
    /// <returns>The cursor in the child, which the caller must attach; null if the child has none of the keys.</returns>
    /// <exception cref="StoreException">The watch would have too many buckets.</exception>
    public WatchCursor? Pass(WatchCursor parent, FeedSplit split)
    {
        parent.Splits++;
        var isSingle = Cursors.Length == 1 && !FollowsAllBuckets;
        if (isSingle && !split.Moves(Range))
        {
            return null;
        }

        WatchToken.RequireBuckets(isSingle ? 1 : 1 << split.Hashes.Bits);
        var start = split.Revision > StartsAfter ? split.Revision : StartsAfter;
        var child = new WatchCursor(this, isSingle ? 0 : Cursors.Length, _holdFeed(split.Child))
        {
            Next = start.Next,
            Delivered = start,
            Splits = parent.Splits,
        };
        NoteTime(parent.Feed.LatestTime);
        (Cursors, _positions) = (isSingle ? [child] : [.. Cursors, child], null);
        if (isSingle)
        {
            parent.Feed.Detach(parent);
            lock (_gate)
            {
                // The notifications were the parent's, and a request for progress must now wait in the child's feed.
                _called.Clear();
                _isProgressDue = true;
            }
        }

        return child;
    }

    private void Advance(WatchCursor cursor)
    {
        MoveTo(cursor, cursor.Feed.PositionOf(cursor));
        NoteTime(cursor.Feed.LatestTime);
    }

    private void MoveTo(WatchCursor cursor, Revision position)
    {
        if (position > cursor.Delivered)
        {
            (cursor.Delivered, _isTokenOld) = (position, true);
            if (_positions is not null && Cursors[cursor.Index] == cursor)
            {
                _positions[OffsetOf(cursor)] = position;
            }
        }

        while (Cursors[cursor.Index] == cursor && cursor.Feed.FindSplit(cursor.Splits) is { } split && split.Revision <= cursor.Delivered)
        {
            if (Pass(cursor, split) is { } child)
            {
                child.Feed.Attach(child);
                MoveTo(child, child.Delivered);
            }
        }
    }

    private string EncodeToken()
    {
        if (_positions is null)
        {
            _positions = new Revision[Cursors.Max(OffsetOf) + 1];
            Array.ForEach(Cursors, cursor => _positions[OffsetOf(cursor)] = cursor.Delivered);
        }

        _isTokenOld = false;
        return WatchToken.Encode(_store, Cursors[0].Bucket, _positions, _latestTime);
    }

    private int OffsetOf(WatchCursor cursor) => (int)(cursor.Bucket.Number - Cursors[0].Bucket.Number);

    // The reader may be updating the positions concurrently. A progress event then comes one interval early or late.
    private bool HasMoved() => _isTokenOld || Array.Exists(Cursors, static cursor => cursor.Feed.PositionOf(cursor) > cursor.Delivered);

    private void Signal()
    {
        _waiting?.TrySetResult();
        _waiting = null;
    }
}
