using OrleansStore.Buckets.Records;
using OrleansStore.Buckets.Replicas;

namespace OrleansStore.Service.Watches;

/// <summary>The change feed of one bucket, read once for all watches of this process. Safe for concurrent use.</summary>
/// <remarks>
/// The feed caches the latest revisions and notifies the watches that they concern. A watch that falls behind the cache reads the replica's history itself. So
/// lagging watches do not make the feed larger, and no watch needs its own buffer.
/// </remarks>
/// <param name="bucket">The bucket.</param>
internal sealed class BucketFeed(BucketId bucket)
{
    private const int MaxChanges = 1024;
    private const long MaxBytes = 256 * 1024;

    // Longer than a commit takes to reach every replica, so that normal replication lag does not wake the bucket.
    private static readonly TimeSpan WakeAfter = TimeSpan.FromMilliseconds(500);

    private readonly Lock _gate = new();
    private readonly Dictionary<Revision, RevisionChanges> _recent = [];
    private readonly CursorIndex _cursors = new();

    // Reused by Add.
    private readonly HashSet<HashSet<WatchCursor>> _concerned = [];

    // Watches that owe a progress event for a revision that the feed has not reached.
    private readonly Dictionary<Watch, Revision> _awaiting = [];

    // Invariant: _recent holds exactly the revisions in (_before, Through].
    private Revision _before;
    private WallTime _latestTime;
    private int _changes;
    private long _bytes;
    private (MonotonicTime AskedAt, LogIndex End)? _awaited;
    private MonotonicTime _wakesAt;

    public BucketId Bucket => bucket;

    /// <summary>The last revision that was read.</summary>
    public Revision Through { get; private set; }

    /// <summary>No revision up to <see cref="Through"/> was applied later than this.</summary>
    public WallTime LatestTime
    {
        get
        {
            lock (_gate)
            {
                return _latestTime;
            }
        }
    }

    /// <summary>The splits up to <see cref="Through"/>, and possibly later ones.</summary>
    public Lineage Lineage { get; private set; } = Lineage.None;

    /// <summary>The applied index of the replica in its latest response.</summary>
    public LogIndex Applied { get; private set; }

    /// <summary>Whether the current revision of the bucket is known.</summary>
    public bool IsStarted { get; private set; }

    /// <summary>The feed has read every write that was acknowledged before this time. Null before the first proof.</summary>
    public MonotonicTime? ProvenAt { get; private set; }

    /// <summary>When the feed was created.</summary>
    public MonotonicTime CreatedAt { get; init; }

    /// <summary>Wakes the watches of a change that concerns many; null to wake them at once. The feeds of a process share it.</summary>
    public FanOut? FanOut { private get; init; }

    /// <summary>The number of watches that hold the feed, attached or not.</summary>
    public int Count { get; private set; }

    /// <summary>The time at which the last watch released the feed; null while a watch holds it.</summary>
    public MonotonicTime? IdleSince { get; private set; }

    /// <summary>Keeps the feed for a watch, until <see cref="Release"/>.</summary>
    public void Hold()
    {
        lock (_gate)
        {
            Count++;
            IdleSince = null;
        }
    }

    public void Release(MonotonicTime now)
    {
        lock (_gate)
        {
            IdleSince = --Count == 0 ? now : null;
        }
    }

    /// <summary>Subscribes a watch to the feed.</summary>
    /// <param name="cursor">The cursor of the watch, set to the first wanted revision, or to <see cref="Revision.None"/> for future changes only.</param>
    public void Attach(WatchCursor cursor)
    {
        lock (_gate)
        {
            _cursors.Add(cursor);
            cursor.Next = cursor.Next == Revision.None ? Through.Next : cursor.Next;
            if (cursor.Next <= Through)
            {
                Call(cursor);
            }
        }
    }

    /// <summary>Unsubscribes a watch. Does nothing if it was never attached.</summary>
    public void Detach(WatchCursor cursor)
    {
        lock (_gate)
        {
            _cursors.Remove(cursor);
            _awaiting.Remove(cursor.Watch);
        }
    }

    /// <summary>Returns whether the feed has reached a revision. If not, it wakes the watch when it has.</summary>
    public bool HasReached(Revision revision, Watch watch)
    {
        lock (_gate)
        {
            if (Through < revision)
            {
                _awaiting[watch] = revision;
            }

            return Through >= revision;
        }
    }

    /// <summary>Returns the split that follows a number of earlier ones, which must include the one that created the bucket; null if none is known.</summary>
    public FeedSplit? FindSplit(int passed) => Lineage is var lineage && passed < lineage.Count && lineage.AncestorOf(bucket, passed).Child is var child
        ? new FeedSplit(lineage.Revisions[passed], bucket with { Number = child.Number }, child)
        : null;

    /// <summary>Notes the splits of an answer, before any of its revisions is delivered.</summary>
    public void Learn(Lineage lineage)
    {
        lock (_gate)
        {
            Lineage = lineage.Count > Lineage.Count ? lineage : Lineage;
        }
    }

    /// <summary>Adds a history response to the feed. Revisions that it already has, for example from another replica, are skipped.</summary>
    /// <param name="answer">The answer to a request that started no later than the revision after <see cref="Through"/>.</param>
    /// <param name="skippedTime">If the answer leaves out revisions, a time that is not before any of theirs.</param>
    public void Take(HistoryAnswer answer, WallTime skippedTime)
    {
        Learn(answer.Lineage);
        lock (_gate)
        {
            var before = Through;
            _latestTime = skippedTime > _latestTime ? skippedTime : _latestTime;
            foreach (var revision in answer.Changes)
            {
                if (revision.Revision > Through)
                {
                    // An import makes the revision jump.
                    Skip(new Revision(revision.Revision.Value - 1));
                    Add(revision);
                }
            }

            Skip(answer.Through);
            AnnounceSplits(before);
            foreach (var (watch, revision) in _awaiting)
            {
                if (revision <= Through)
                {
                    _awaiting.Remove(watch);
                    watch.WakeForProgress();
                }
            }

            // Update this last, because a proof must cover only revisions that the watches can already read.
            Applied = answer.Applied > Applied ? answer.Applied : Applied;
        }
    }

    /// <summary>When a revision was applied; null if the feed does not hold it.</summary>
    public WallTime? FindTime(Revision revision)
    {
        lock (_gate)
        {
            return _recent.GetValueOrDefault(revision)?.Time;
        }
    }

    /// <summary>Reads the next revision for a watch.</summary>
    /// <param name="cursor">The cursor of the watch.</param>
    /// <param name="found">The changes of the next revision that concerns the watch; null if there is none.</param>
    /// <returns>False if the watch is behind the cache and must read the history of the replica.</returns>
    public bool TryRead(WatchCursor cursor, out RevisionChanges? found)
    {
        found = null;
        lock (_gate)
        {
            while (cursor.Next <= Through)
            {
                if (cursor.Next <= _before)
                {
                    return false;
                }

                found = _recent[cursor.Next].Within(cursor.Watch.Range);
                cursor.Next = cursor.Next.Next;
                if (found is not null)
                {
                    return true;
                }
            }

            cursor.IsCalled = false;
            return true;
        }
    }

    /// <summary>Records how far a watch has read the history of the replica itself.</summary>
    public void Advance(WatchCursor cursor, Revision through)
    {
        lock (_gate)
        {
            cursor.Next = through >= cursor.Next ? through.Next : cursor.Next;
        }
    }

    /// <summary>The revision up to which a watch has received all its changes.</summary>
    public Revision PositionOf(WatchCursor cursor)
    {
        lock (_gate)
        {
            var reported = new Revision(cursor.Next.Value - 1);
            return cursor.IsCalled || reported > Through ? reported : Through;
        }
    }

    /// <summary>Compares the progress of the feed with the log ends of a majority.</summary>
    /// <returns>Whether the replica has been behind for a while and should be woken.</returns>
    public bool Compare(LogEnds ends)
    {
        lock (_gate)
        {
            if (_awaited is { } awaited && Applied >= awaited.End)
            {
                (ProvenAt, _awaited) = (awaited.AskedAt, null);
            }

            if (ends.Of(bucket) is not { } end)
            {
                return false;
            }

            if (Applied >= end)
            {
                (ProvenAt, _awaited) = (ends.RequestedAt, null);
                return false;
            }

            // Never raise the target, or a busy bucket would not reach it. It may fall, because the uncommitted tail of a log can be truncated.
            if (_awaited is not { } earlier)
            {
                (_awaited, _wakesAt) = ((ends.RequestedAt, end), ends.RequestedAt + WakeAfter);
                return false;
            }

            _awaited = (earlier.AskedAt, earlier.End < end ? earlier.End : end);
            if (ends.RequestedAt < _wakesAt)
            {
                return false;
            }

            _wakesAt = ends.RequestedAt + WakeAfter;
            return true;
        }
    }

    /// <summary>Skips to a later revision. Watches must read the gap from the history of the replica, and end as compacted if it is gone.</summary>
    private void Skip(Revision through)
    {
        IsStarted = true;
        if (through <= Through)
        {
            return;
        }

        var missed = Through.Next;
        _recent.Clear();
        (_changes, _bytes, _before, Through) = (0, 0, through, through);
        foreach (var cursor in _cursors.All)
        {
            // A watch without a pending notification has seen all earlier revisions.
            cursor.Next = cursor.IsCalled || cursor.Next > missed ? cursor.Next : missed;
            if (cursor.Next <= through)
            {
                Call(cursor);
            }
        }
    }

    /// <summary>Notifies every watch if the feed has passed a split since a revision.</summary>
    private void AnnounceSplits(Revision before)
    {
        foreach (var split in Lineage.Revisions)
        {
            foreach (var cursor in split > before && split <= Through ? _cursors.All : [])
            {
                cursor.Next = cursor.IsCalled || cursor.Next > Through ? cursor.Next : Through.Next;
                Call(cursor);
            }
        }
    }

    private void Add(RevisionChanges revision)
    {
        _recent.Add(revision.Revision, revision);
        Through = revision.Revision;
        _latestTime = revision.Time > _latestTime ? revision.Time : _latestTime;
        _changes += revision.Changes.Length;
        _bytes += revision.CountBytes();

        // A revision that came in pieces may look small only because it lacks its previous records.
        var isAbridged = revision.Changes is [_, _, ..] && revision.Changes.Any(static change => change.LacksPrevious);
        while (_changes > (isAbridged ? 0 : MaxChanges) || _bytes > MaxBytes)
        {
            _before = _before.Next;
            _recent.Remove(_before, out var oldest);
            _changes -= oldest!.Changes.Length;
            _bytes -= oldest.CountBytes();
        }

        _cursors.Find(revision, _concerned);
        foreach (var cursors in _concerned)
        {
            Call(cursors, revision.Revision);
        }

        _concerned.Clear();
    }

    private void Call(HashSet<WatchCursor> cursors, Revision revision)
    {
        var fanOut = cursors.Count > FanOut.Step ? FanOut : null;
        foreach (var cursor in cursors)
        {
            // A watch that is ahead has already received the revision from another datacenter.
            if (!cursor.IsCalled && cursor.Next <= revision)
            {
                (cursor.Next, cursor.IsCalled) = (revision, true);
                if (fanOut is not null)
                {
                    cursor.Watch.Call(cursor.Index, fanOut);
                }
                else
                {
                    cursor.Watch.Call(cursor.Index);
                }
            }
        }
    }

    private static void Call(WatchCursor cursor)
    {
        if (!cursor.IsCalled)
        {
            cursor.IsCalled = true;
            cursor.Watch.Call(cursor.Index);
        }
    }
}
