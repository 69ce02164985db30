using System.Collections.Frozen;
using OrleansStore.Storage.Encryption;
using OrleansStore.Storage.Tables.Format;
using OrleansStore.Storage.Tables.Reading;
using OrleansStore.Tables;

namespace OrleansStore.Storage.Tables;

/// <summary>Tracks the tables of a silo, their pins and the running jobs, and decides what to merge and delete. It does no IO, and is thread-safe.</summary>
/// <param name="context">The objects that the tables share.</param>
/// <param name="options">The limits of tables.</param>
/// <param name="onWorkDue">Called outside the lock when there may be something new to merge or delete.</param>
internal sealed class TableCatalog(ReadContext context, TableOptions options, Action onWorkDue)
{
    // Only one merge above this size runs at a time, so that the other worker can keep the chains short.
    private const long LargeMergeBytes = 64 << 20;

    // Guards the collections below, and their contents.
    private readonly Lock _gate = new();
    private readonly SortedDictionary<BucketId, BucketTables> _buckets = [];
    private readonly List<TableJob> _jobs = [];
    private readonly HashSet<BucketId> _behind = [];
    private volatile bool _isBehind;

    public bool IsBehind => _isBehind;

    /// <summary>Makes the catalog agree with a listing of the medium.</summary>
    /// <param name="id">The bucket.</param>
    /// <param name="listed">Its stored tables.</param>
    /// <param name="mark">The mark of its newest snapshot, as for <see cref="Commit"/>.</param>
    /// <param name="lastNumber">New tables get higher numbers than this, and than those of the listed tables.</param>
    /// <returns>The tables that were known but no longer exist.</returns>
    public List<Table> Attach(BucketId id, List<Table> listed, ulong? mark, ulong lastNumber)
    {
        List<Table> gone = [];
        Change(id, bucket =>
        {
            gone.AddRange(bucket.Tables.ExceptBy(listed.Select(NameOf), NameOf));
            bucket.Change([.. listed.ExceptBy(bucket.Tables.Concat(bucket.Garbage).Select(NameOf), NameOf)], gone);
            bucket.LastNumber = Math.Max(bucket.LastNumber, lastNumber);
            bucket.Commit(mark);
        });
        return gone;

        static TableName NameOf(Table table) => table.Name;
    }

    /// <summary>Records the mark of a bucket's newest snapshot, once no crash can bring back an earlier one. Null says that the mark is unknown.</summary>
    public void Commit(BucketId id, ulong? mark)
    {
        if (Locked(() => _buckets.ContainsKey(id)))
        {
            Change(id, bucket => bucket.Commit(mark));
        }
    }

    /// <summary>Returns the mark of a bucket's newest snapshot and its chain, which is empty if a table is missing.</summary>
    public (ulong? Mark, Table[] Chain) CommittedOf(BucketId id) =>
        Locked(() => _buckets.TryGetValue(id, out var bucket) ? (bucket.CommittedMark, bucket.Committed) : (null, []));

    public List<BucketId> ListBuckets() => Locked(_buckets.Keys.ToList);

    /// <summary>Lists the bucket of each pinned set, so that tests can find a pin that has lost its owner.</summary>
    public List<BucketId> ListPinned() => Locked(() => _buckets.SelectMany(static bucket => bucket.Value.Sets.Select(_ => bucket.Key)).ToList());

    public List<Table> ListTables() => Locked(() => _buckets.Values.SelectMany(static bucket => bucket.Tables.Concat(bucket.Garbage)).ToList());

    /// <summary>Returns the uncompressed size of the largest committed chain with its sources, or null if no bucket has had tables.</summary>
    public long? LargestBucketBytes() =>
        Locked(() => _buckets.Values.Max(static bucket => (long?)bucket.CommittedWithSources.Sum(static table => table.UncompressedBytes)));

    public int CountPendingMerges() => Locked(() =>
        _buckets.Values.Count(static bucket => bucket.Merging.Count > 0 || bucket.ChooseMerge(bucket.Committed, TableSpace.Unlimited) is not null));

    /// <summary>Adds the size of each table, including unfinished and dead ones, to the count of its key.</summary>
    public void CountBytes(Dictionary<uint, long> bytes, KeySet keys)
    {
        lock (_gate)
        {
            _jobs.ForEach(job => Count(job.Key!.Id, job.ExpectedBytes));
            foreach (var table in ListTables())
            {
                // A table that could not be loaded may have any key.
                foreach (var id in table.KeyId is { } known ? [known] : keys.Keys.Select(static key => key.Id).Append(keys.OldestId))
                {
                    Count(id, table.Bytes);
                }
            }
        }

        void Count(uint id, long size) => bytes[id] = bytes.GetValueOrDefault(id) + Math.Max(size, 1);
    }

    /// <summary>Pins the shortest chain to a mark. Returns null if there is none.</summary>
    public TablePin? TryPin(BucketId id, ulong mark)
    {
        lock (_gate)
        {
            if (!_buckets.TryGetValue(id, out var bucket) || bucket.ChainTo(mark) is not { Length: > 0 } chain)
            {
                return null;
            }

            bucket.Sets.Add(new TableSet(this, context.Meter, chain));
            return bucket.Sets[^1].TakeFirstPin();
        }
    }

    public void Release(TableSet set) => Change(set.Bucket, bucket => bucket.MayHaveGarbage |= bucket.Sets.Remove(set));

    /// <summary>Takes into account that a table was loaded or found damaged, and returns whether its bucket depends on it.</summary>
    public bool Review(Table table)
    {
        var matters = false;
        Change(table.Name.Bucket, bucket =>
        {
            if (!table.Values.Sources.IsEmpty)
            {
                bucket.Change(added: [], removed: []);
            }

            (bucket.MayHaveGarbage, matters) = (true, bucket.Matters(table));
        });
        return matters;
    }

    public TableJob StartFlush(BucketId id, ulong basis, long expectedBytes) => Locked(() =>
    {
        var number = ++GetOrAdd(id).LastNumber;
        return Start(new TableName(id, basis, number, number), expectedBytes, inputs: [], FrozenSet<ulong>.Empty);
    });

    /// <summary>Starts the merge of the longest chain that is due, or, if space is short, the one that frees the most.</summary>
    public TableJob? StartUrgentMerge(TableSpace space)
    {
        lock (_gate)
        {
            if (_jobs.Exists(static job => job is { Inputs.Length: > 0, ExpectedBytes: > LargeMergeBytes }))
            {
                space = space with { RoomBytes = Math.Min(space.RoomBytes, LargeMergeBytes) };
            }

            (long Urgency, Table[]? Chain, MergePolicy.Choice Choice) best = default;
            foreach (var bucket in _buckets.Values)
            {
                if (bucket.ChooseMerge(bucket.Committed, space) is { } choice)
                {
                    var urgency = bucket.Committed.Length + (space.IsShort ? choice.FreedBytes : 0);
                    best = urgency > best.Urgency ? (urgency, bucket.Committed, choice) : best;
                }
            }

            return best.Chain is null ? null : StartMerge(best.Chain, best.Choice);
        }
    }

    public TableJob? StartMergeIfLong(TableSet set) => Locked(() =>
    {
        var bucket = _buckets[set.Bucket];
        return bucket.ChainTo(set.Mark) is { Length: >= MergePolicy.LongChain } chain && bucket.ChooseMerge(chain, TableSpace.Unlimited) is { } choice
            ? StartMerge(chain, choice)
            : null;
    });

    /// <summary>Starts to copy a table if it or one of its sources does not have the current key. The copy empties those sources.</summary>
    public TableJob? StartRewrite(uint currentKeyId) => Locked(() =>
    {
        foreach (var table in _buckets.Values.SelectMany(static bucket => bucket.Current.Except(bucket.Merging)))
        {
            HashSet<ulong> outdated = [.. Table.WithSources([table]).Where(each => each.KeyId != currentKeyId).Select(static each => each.Name.Number)];
            if (outdated.Count > 0 && BucketTables.IsSound([table]))
            {
                var movedBytes = table.Values.Sources.Where(source => outdated.Contains(source.Table)).Sum(static source => source.Length);
                var expectedBytes = table.UncompressedBytes - table.Values.HeldUncompressedBytes + movedBytes;
                return StartMerge([table], new MergePolicy.Choice(First: 0, expectedBytes, FreedBytes: 0) { Emptied = outdated });
            }
        }

        return null;
    });

    /// <summary>Ends a job. Its table is durable, or null if the job has failed.</summary>
    /// <returns>The pinned set of a flush. It is pinned in the same step, because the table would otherwise be garbage.</returns>
    public TablePin? Finish(TableJob job, Table? table)
    {
        TablePin? flushed = null;

        // A failed merge must not wake its own worker, or it would be repeated without a pause.
        Change(job.Name.Bucket, isWorkDue: table is not null, change: bucket =>
        {
            _jobs.Remove(job);
            bucket.Merging.RemoveAll(job.Inputs.Contains);

            // A listing that ran after the commit has added the table already.
            var isKnown = bucket.Tables.Concat(bucket.Garbage).Any(known => known.Name == job.Name);
            bucket.Change(table is null || isKnown ? [] : [table], removed: []);
            flushed = table is not null && job.Inputs.Length == 0 ? TryPin(job.Name.Bucket, job.Name.To) : null;
        });
        return flushed;
    }

    /// <summary>Lists the tables that nothing needs. No chain uses them from now on.</summary>
    public List<Table> ListGarbage()
    {
        lock (_gate)
        {
            List<Table> garbage = [];
            foreach (var bucket in _buckets.Values.Where(static bucket => bucket.CommittedMark is not null))
            {
                bucket.FindGarbage();
                garbage.AddRange(bucket.Garbage);
            }

            return garbage;
        }
    }

    public void AddGarbage(Table table) => Change(table.Name.Bucket, bucket => bucket.Garbage.Add(table));

    public void NoteDeleted(Table table) => Locked(() => _buckets[table.Name.Bucket].Garbage.Remove(table));

    private TableJob StartMerge(Table[] chain, MergePolicy.Choice choice)
    {
        var inputs = chain[choice.First..];
        var bucket = _buckets[inputs[0].Name.Bucket];
        bucket.Merging.AddRange(inputs);
        return Start(inputs[0].Name with { To = inputs[^1].Name.To, Number = ++bucket.LastNumber }, choice.ExpectedBytes, inputs, choice.Emptied);
    }

    private TableJob Start(TableName name, long expectedBytes, Table[] inputs, IReadOnlySet<ulong> emptied)
    {
        // The key is chosen under the lock. A count that starts after a rotation therefore includes every job with an older key.
        _jobs.Add(new TableJob(name, context.Keyring?.State.Current, expectedBytes, inputs) { Emptied = emptied });
        return _jobs[^1];
    }

    private BucketTables GetOrAdd(BucketId id)
    {
        if (!_buckets.TryGetValue(id, out var bucket))
        {
            _buckets[id] = bucket = new BucketTables(options);
            bucket.Commit(0);
        }

        return bucket;
    }

    private void Change(BucketId id, Action<BucketTables> change, bool isWorkDue = true)
    {
        lock (_gate)
        {
            var bucket = GetOrAdd(id);
            change(bucket);

            // A damaged chain is never merged, so it must not hold up the writes of other buckets.
            _ = bucket.Committed.Length >= MergePolicy.MaxChain && BucketTables.IsSound(bucket.Committed) ? _behind.Add(id) : _behind.Remove(id);
            _isBehind = _behind.Count > 0;
        }

        if (isWorkDue)
        {
            onWorkDue();
        }
    }

    private T Locked<T>(Func<T> step)
    {
        lock (_gate)
        {
            return step();
        }
    }
}
