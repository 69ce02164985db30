namespace OrleansStore.Files.Keeping.Keepers;

/// <summary>A limited number of the trash entries and leftovers of one bucket, in the order in which they fall due. Safe for concurrent use.</summary>
/// <remarks>
/// For the records that do not fit, the queue remembers only the earliest due time. At that time, and at the start, the caller scans all records. A key
/// stays in the queue after its record has gone. The collector reads the record before it acts.
/// </remarks>
/// <param name="length">The limit for the records that age, and for those with a due time.</param>
/// <param name="pause">The shortest pause between two searches.</param>
internal sealed class TrashQueue(int length, TimeSpan pause)
{
    // Steady deletions make some record due at all times. This limits how often each is read, and delays it by that share of the history.
    private const int SearchesPerHistory = 10;

    private static readonly (ContentKind, ReadOnlyMemory<byte>) FirstPage = (ContentKind.Trash, default);

    private readonly Lock _gate = new();
    private readonly HashSet<StoreKey> _keys = [];

    // The history of a keyspace can change, so these are ordered by their end and not by their due time.
    private readonly Timeline _aging = new();
    private readonly Timeline _scheduled = new();
    private readonly Queue<StoreKey> _found = new();

    // Null between two searches.
    private (ContentKind Kind, ReadOnlyMemory<byte> Start)? _nextPage = FirstPage;
    private bool _isReading;
    private WallTime _searched;

    /// <summary>The number of keys in memory.</summary>
    public int Count => _keys.Count;

    /// <summary>Adds a record that is due when the history has passed since a time.</summary>
    public void AddAging(StoreKey key, WallTime since) => Add(_aging, key, since);

    public void Add(StoreKey key, WallTime due) => Add(_scheduled, key, due);

    /// <summary>Adds a due record of the page that is being searched. It always fits.</summary>
    public void AddFound(StoreKey key)
    {
        lock (_gate)
        {
            if (!_keys.Contains(key))
            {
                _found.Enqueue(Keep(key));
            }
        }
    }

    public StoreKey? TakeDue(WallTime now, TimeSpan history)
    {
        lock (_gate)
        {
            if (_found.TryDequeue(out var key) || _aging.TryTake(now, history, out key) || _scheduled.TryTake(now, TimeSpan.Zero, out key))
            {
                _keys.Remove(key);
                return key;
            }

            return null;
        }
    }

    /// <summary>Returns the page to read, or null. The caller adds its records and calls <see cref="EndSearch"/>, even if the read fails.</summary>
    public (ContentKind Kind, ReadOnlyMemory<byte> Start)? BeginSearch(WallTime now, TimeSpan history)
    {
        lock (_gate)
        {
            // The absolute difference keeps a clock that was once far ahead from postponing the search.
            var rested = (now - _searched).Duration();
            if (_nextPage is null && rested >= pause
                && (now >= _scheduled.FirstOmitted || (now - _aging.FirstOmitted >= history && rested >= history / SearchesPerHistory)))
            {
                (_nextPage, _aging.FirstOmitted, _scheduled.FirstOmitted) = (FirstPage, null, null);
            }

            if (_isReading || _nextPage is null || _found.Count > length / 2)
            {
                return null;
            }

            _isReading = true;
            return _nextPage;
        }
    }

    /// <summary>Notes the key at which the search continues; null after the last page of a kind.</summary>
    public void EndSearch(ReadOnlyMemory<byte>? next, WallTime now)
    {
        lock (_gate)
        {
            var kind = _nextPage!.Value.Kind;
            _nextPage = next is { } start ? (kind, start) : kind == ContentKind.Trash ? (ContentKind.Leftover, ReadOnlyMemory<byte>.Empty) : null;
            (_isReading, _searched) = (false, now);
        }
    }

    private void Add(Timeline timeline, StoreKey key, WallTime time)
    {
        lock (_gate)
        {
            if (_keys.Contains(key))
            {
                return;
            }

            if (timeline.Keys.Count < length)
            {
                timeline.Keys.Enqueue(Keep(key), time);
            }
            else if (timeline.FirstOmitted is not { } first || time < first)
            {
                timeline.FirstOmitted = time;
            }
        }
    }

    // The key is copied, because it may be a slice of a whole page.
    private StoreKey Keep(StoreKey key)
    {
        key = new StoreKey(key.Namespace, key.Bytes.ToArray());
        _keys.Add(key);
        return key;
    }

    private sealed class Timeline
    {
        public PriorityQueue<StoreKey, WallTime> Keys { get; } = new();

        /// <summary>The earliest time of a record that did not fit, since the latest search began.</summary>
        public WallTime? FirstOmitted { get; set; }

        public bool TryTake(WallTime now, TimeSpan delay, out StoreKey key) =>
            Keys.TryPeek(out key, out var time) && now - time >= delay && Keys.TryDequeue(out key, out _);
    }
}
