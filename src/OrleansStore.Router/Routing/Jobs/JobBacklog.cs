using OrleansStore.Contract.Jobs;

namespace OrleansStore.Service.Routing.Jobs;

/// <summary>The earliest waiting jobs of a queue, as a watch and scans have shown them. It may be wrong, because each claim is conditional.</summary>
/// <remarks>
/// Silos that serve the same queue would all claim its first jobs. So after a lost claim, a silo takes due jobs for a while in the order of their hashes,
/// from a random point on. Safe for concurrent use.
/// </remarks>
/// <param name="keys">The queue.</param>
/// <param name="readCapacity">Returns how many jobs it may remember; at least 2.</param>
internal sealed class JobBacklog(QueueKeys keys, Func<int> readCapacity)
{
    /// <summary>How long an idle worker has to claim a job that was reported to it, before another worker is woken.</summary>
    public static readonly TimeSpan AnnouncementTime = TimeSpan.FromMilliseconds(500);

    private const int MaxUntimed = 256;

    private static readonly TimeSpan ContentionTime = TimeSpan.FromSeconds(2);

    private readonly Lock _lock = new();
    private readonly SortedSet<Candidate> _candidates = new(Comparer<Candidate>.Create(static (left, right) => left.Key.CompareTo(right.Key)));

    // The first key that may be unknown; null if all are known, or will be after the running scan.
    private StoreKey? _horizon = new(NamespaceId.Default, keys.Waiting);
    private bool _isScanning;
    private (MonotonicTime Until, ulong Start)? _contention;

    /// <summary>Adds a job, unless earlier ones may be unknown.</summary>
    public void Add(StoreKey key, int bytes) => Add(new Candidate(key, QueueKeys.TimeOf(keys.Waiting, key), bytes));

    /// <inheritdoc cref="Add(StoreKey, int)"/>
    public void Add(Candidate candidate)
    {
        lock (_lock)
        {
            if (!(candidate.Key >= _horizon) && _candidates.Add(candidate))
            {
                Shrink();
            }
        }
    }

    /// <summary>Forgets the latest jobs beyond the capacity.</summary>
    public void Shrink()
    {
        lock (_lock)
        {
            for (var capacity = readCapacity(); _candidates.Count > capacity;)
            {
                LowerHorizon(_candidates.Max!.Key);
                _candidates.Remove(_candidates.Max);
            }
        }
    }

    public void Remove(StoreKey key)
    {
        lock (_lock)
        {
            _candidates.Remove(new Candidate(key, default, 0));
        }
    }

    /// <summary>Reads further jobs if few are known. It resumes the previous scan, and so skips the deleted keys at the head of the queue.</summary>
    /// <returns>Whether it has read a page.</returns>
    public async ValueTask<bool> FillAsync(QueueSteps steps)
    {
        ReadOnlyMemory<byte> start;
        var capacity = readCapacity();
        lock (_lock)
        {
            if (_isScanning || _horizon is not { } horizon || _candidates.Count >= capacity / 2)
            {
                return false;
            }

            (start, _horizon, _isScanning) = (horizon.Bytes, null, true);
        }

        ReadOnlyMemory<byte>? next = start;
        try
        {
            var page = await steps.ScanAsync(new ScanRequest(NamespaceId.Default, keys.Waiting, start, limit: capacity / 2, includeValues: false));
            foreach (var record in page.Records)
            {
                Add(record.Key, record.ValueBytes);
            }

            next = page.Next;
            return true;
        }
        finally
        {
            lock (_lock)
            {
                _isScanning = false;
                if (next is { } position)
                {
                    LowerHorizon(new StoreKey(NamespaceId.Default, position[..Math.Min(position.Length, StoreLimits.MaxKeyBytes)]));
                }

                // The watch has added any key during the scan. Delayed jobs beyond unknown ones would count as known, and so prevent the next scan.
                if (_horizon is { } horizon)
                {
                    _candidates.RemoveWhere(each => each.Key >= horizon);
                }
            }
        }
    }

    /// <summary>Removes and returns the due jobs that one claim can hold.</summary>
    public List<Candidate> Take(int limit, StoreKey? through, WallTime wall, MonotonicTime now)
    {
        lock (_lock)
        {
            var due = _candidates.Where(each => each.Due <= wall && !(each.Key > through));
            if (_contention is var (until, start) && now < until)
            {
                due = due.OrderBy(each => unchecked(each.Hash - start));
            }

            return TakePage(due, limit);
        }
    }

    /// <summary>Removes and returns the first jobs whose keys have no time, unless one claim can take all due jobs anyway.</summary>
    /// <remarks>Such keys sort before all others, and in no order. The caller gives them a time, so that they take their turn.</remarks>
    public List<Candidate> TakeUntimed(int limit, WallTime wall)
    {
        lock (_lock)
        {
            return _candidates.Min?.Due == WallTime.Zero && _candidates.Where(each => each.Due <= wall).Skip(limit).Any()
                ? TakePage(_candidates.TakeWhile(static each => each.Due == WallTime.Zero), MaxUntimed)
                : [];
        }
    }

    /// <summary>Returns whether there is a due job for one more idle worker.</summary>
    public bool TryAnnounce(WallTime wall, MonotonicTime now)
    {
        lock (_lock)
        {
            var job = _candidates.FirstOrDefault(each => each.Due <= wall && !(each.AnnouncedUntil > now));
            job?.AnnouncedUntil = now + AnnouncementTime;
            return job is not null;
        }
    }

    /// <summary>Returns when a claim that has found no job should look again.</summary>
    public WallTime FindNextTime(WallTime wall)
    {
        lock (_lock)
        {
            return _candidates.Count == 0 ? WallTime.Max : _candidates.Min(each => each.Due > wall ? each.Due : wall + AnnouncementTime);
        }
    }

    /// <summary>Notes that another silo has claimed a job first.</summary>
    public void NoteContention(MonotonicTime now, ulong random)
    {
        lock (_lock)
        {
            _contention = (now + ContentionTime, random);
        }
    }

    private List<Candidate> TakePage(IEnumerable<Candidate> candidates, int limit)
    {
        var bytes = 0;
        var taken = candidates.Take(limit).TakeWhile((each, index) => (bytes += each.Bytes) <= QueueLimits.MaxPageBytes || index == 0).ToList();
        taken.ForEach(each => _candidates.Remove(each));
        return taken;
    }

    private void LowerHorizon(StoreKey key) => _horizon = _horizon < key ? _horizon : key;
}
