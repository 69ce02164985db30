using OrleansStore.Verification;

namespace OrleansStore.TestKit.Invariants;

/// <summary>Checks that historical data is accurate: the previous record of each change, and reads at earlier revisions and times. Not thread-safe.</summary>
/// <param name="report">Receives each violation.</param>
public sealed class PastChecker(Action<Violation> report)
{
    private readonly Dictionary<BucketId, Past> _buckets = [];

    // Results of point-in-time reads. Every read of the same key and time must return the same result.
    private readonly Dictionary<(StoreKey Key, WallTime Time), ulong> _moments = [];

    // Reads at a revision. They are checked later, because the changes up to that revision may not have been observed yet.
    private readonly List<(BucketId Bucket, StoreKey Key, Revision Revision, ulong Content)> _reads = [];

    /// <summary>Records the changes of consecutive revisions. Revisions already observed in another replica are skipped.</summary>
    /// <param name="bucket">The bucket.</param>
    /// <param name="from">The first revision.</param>
    /// <param name="last">The last revision.</param>
    /// <param name="changes">All changes of these revisions, in order.</param>
    public void Observe(BucketId bucket, Revision from, Revision last, IEnumerable<PastChange> changes)
    {
        ArgumentNullException.ThrowIfNull(changes);
        if (!_buckets.TryGetValue(bucket, out var past))
        {
            _buckets.Add(bucket, past = new Past());
        }

        if (from > past.Last.Next)
        {
            // The changes in between were not observed, so the known history restarts here.
            past.Records.Clear();
            past.First = from;
        }

        foreach (var change in changes)
        {
            if (change.Revision <= past.Last)
            {
                continue;
            }

            if (change.Before is { } before && past.Find(change.Key, change.Revision) is { } known && known != before)
            {
                Report($"bucket {bucket}: the change of {change.Key} at revision {change.Revision} has the wrong previous record");
            }

            past.Add(change);
        }

        past.Last = last > past.Last ? last : past.Last;
    }

    /// <summary>Records the result of a read at a revision.</summary>
    /// <param name="bucket">The bucket.</param>
    /// <param name="key">The key.</param>
    /// <param name="revision">The revision.</param>
    /// <param name="content">As <see cref="PastChange.After"/>.</param>
    public void ObserveRead(BucketId bucket, StoreKey key, Revision revision, ulong content) => _reads.Add((bucket, key, revision, content));

    /// <summary>Checks the result of a point-in-time read against earlier reads of the same key and time.</summary>
    public void ObserveRead(StoreKey key, WallTime time, ulong content)
    {
        if (!_moments.TryAdd((key, time), content) && _moments[(key, time)] != content)
        {
            Report($"two reads of {key} at the time {time} returned different records");
        }
    }

    /// <summary>Compares the reads with the changes that were seen.</summary>
    /// <returns>The number of reads that could be compared.</returns>
    public int CheckReads()
    {
        var compared = 0;
        foreach (var (bucket, key, revision, content) in _reads)
        {
            if (_buckets.TryGetValue(bucket, out var past) && revision <= past.Last && past.Find(key, revision) is { } known)
            {
                compared++;
                if (known != content)
                {
                    Report($"bucket {bucket}: a read of {key} at revision {revision} returned a record that it did not have then");
                }
            }
        }

        return compared;
    }

    private void Report(string what) => report(new Violation(VerifiedProperty.Past, what));

    private sealed class Past
    {
        public Dictionary<StoreKey, List<(Revision Revision, ulong Content)>> Records { get; } = [];

        /// <summary>The first revision of the gapless known history.</summary>
        public Revision First { get; set; } = Revision.None.Next;

        public Revision Last { get; set; }

        /// <summary>Returns the content of a record after a revision, from the changes added so far: 0 if it was missing, null if unknown.</summary>
        public ulong? Find(StoreKey key, Revision revision)
        {
            var changes = Records.GetValueOrDefault(key) ?? [];
            var last = changes.FindLastIndex(change => change.Revision <= revision);
            return last >= 0 ? changes[last].Content : First == Revision.None.Next ? 0 : null;
        }

        public void Add(PastChange change)
        {
            if (!Records.TryGetValue(change.Key, out var changes))
            {
                Records.Add(change.Key, changes = []);
            }

            changes.Add((change.Revision, change.After));
        }
    }
}
