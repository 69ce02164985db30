using System.Collections.Immutable;
using OrleansStore.Client.Pipeline;

namespace OrleansStore.Client.Transactions;

/// <summary>The reads and buffered writes of one round. Safe for concurrent use.</summary>
/// <param name="reader">Reads the records. Their keys include the prefixes of their namespaces.</param>
/// <param name="place">The place of the view on which the transaction runs.</param>
internal sealed class TransactRound(RoundReader reader, StorePlace place)
{
    // One guard checks the number of records, and one that none is newer than the newest that was read. The second alone would miss deletions.
    private const int GuardsPerList = 2;

    private static readonly Comparer<StoreItem> ByKey = Comparer<StoreItem>.Create(
        static (left, right) => left.Key.Bytes.Span.SequenceCompareTo(right.Key.Bytes.Span));

    private readonly Lock _gate = new();
    private readonly Dictionary<RoundKey, Task<StoreItem?>> _gets = [];
    private readonly Dictionary<RoundKey, Task<ImmutableArray<StoreItem>>> _lists = [];
    private readonly Dictionary<RoundKey, Operation> _written = [];
    private readonly List<Guard> _guards = [];
    private readonly Dictionary<RoundKey, Task<StoreFileInfo?>> _files = [];
    private readonly List<string> _changedFiles = [];
    private readonly HashSet<LockToken> _locks = [.. place.Locks];
    private readonly Dictionary<object, IRoundPart> _parts = [];
    private readonly List<RoundWrite> _startedWrites = [];

    // The guards of reads that the parts have made themselves.
    private readonly List<Guard> _dependencies = [];
    private readonly Increments _increments = new(place);
    private bool _isOver;

    public StorePlace Place { get; } = place;

    /// <summary>The path of the first file that the round changes; null if there is none.</summary>
    public string? FirstChangedFile => _changedFiles.FirstOrDefault();

    /// <summary>The parts. Use them after <see cref="End"/>.</summary>
    public IEnumerable<IRoundPart> Parts => _parts.Values;

    private IEnumerable<Task> Reads => _gets.Values.Concat<Task>(_lists.Values).Concat(_files.Values);

    /// <summary>Returns the name of a keyspace in this round, which is null for the transaction's own.</summary>
    public string? NameOf(string? keyspace) => keyspace == Place.Keyspace ? null : keyspace;

    public async ValueTask<StoreItem?> GetAsync(RoundKey key, CancellationToken cancellationToken)
    {
        Task<StoreItem?> read;
        Operation? own;
        lock (_gate)
        {
            ThrowIfOver();
            if (_written.TryGetValue(key, out own) && own.Kind != OperationKind.Increment)
            {
                return ItemOf(own);
            }

            read = ReadOnce(_gets, key, 1, reader.GetAsync);
        }

        var stored = await read.WaitAsync(cancellationToken).ConfigureAwait(false);
        return own is null ? stored : ItemOf(ResolveIncrement(key, stored));
    }

    public async ValueTask<ImmutableArray<StoreItem>> ListAsync(RoundKey prefix, CancellationToken cancellationToken)
    {
        Task<ImmutableArray<StoreItem>> read;
        Dictionary<StoreKey, Operation> own;
        lock (_gate)
        {
            ThrowIfOver();
            read = ReadOnce(_lists, prefix, GuardsPerList, reader.ListAsync);
            own = _written.Where(each => each.Key.IsUnder(prefix)).ToDictionary(static each => each.Key.Key, static each => each.Value);
        }

        var stored = await read.WaitAsync(cancellationToken).ConfigureAwait(false);
        var changed = own.Values.Select(write => ItemOf(write.Kind == OperationKind.Increment
            ? ResolveIncrement(prefix with { Key = write.Key }, stored.FirstOrDefault(item => item.Key == write.Key))
            : write));
        return own.Count == 0 ? stored : [.. stored.Where(item => !own.ContainsKey(item.Key)).Concat(changed.OfType<StoreItem>()).Order(ByKey)];
    }

    public async ValueTask<StoreFileInfo?> GetFileAsync(StoreKey name, CancellationToken cancellationToken)
    {
        Task<StoreFileInfo?> read;
        lock (_gate)
        {
            ThrowIfOver();
            read = ReadOnce(_files, new RoundKey(null, name), 1, reader.GetFileAsync);
        }

        return await read.WaitAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Adds a step that changes the given files. Unlike for a record, a later step cannot replace it.</summary>
    public void WriteFile(Operation step, params string[] paths)
    {
        lock (_gate)
        {
            Write(paths.Any(_changedFiles.Contains) ? throw new ArgumentException("A transaction can change each file only once.", nameof(paths)) : step);
            _changedFiles.AddRange(paths);
        }
    }

    /// <summary>Whether the round moves files, and has seen each of them exist.</summary>
    public bool HasSeenAllSources()
    {
        lock (_gate)
        {
            var moves = _written.Values.Select(static write => write.ToStep()).OfType<FileStep.Move>().ToList();
            return moves.Count > 0 && moves.TrueForAll(move =>
                _files.GetValueOrDefault(new RoundKey(null, FileLimits.KeyOf(move.Source))) is { IsCompletedSuccessfully: true, Result: not null });
        }
    }

    public void Write(Operation operation)
    {
        var key = new RoundKey(operation.Keyspace, operation.Key);
        lock (_gate)
        {
            ThrowIfOver();
            if (_written.Count == StoreLimits.MaxOperations && !_written.ContainsKey(key))
            {
                throw new ArgumentException($"A transaction writes at most {StoreLimits.MaxOperations} keys.", nameof(operation));
            }

            _written[key] = operation;
        }
    }

    public RoundWrite Track(Task task)
    {
        var write = new RoundWrite(task);
        lock (_gate)
        {
            _startedWrites.Add(write);
            return write;
        }
    }

    /// <summary>Prevents a commit that lacks one of the function's writes.</summary>
    public void ThrowIfWriteIsDropped()
    {
        lock (_gate)
        {
            if (_startedWrites.Find(static write => write.IsDropped) is { } dropped)
            {
                throw new InvalidOperationException(
                    "The function of the transaction did not await one of its writes, so nothing was written. Make it async, and await every call.",
                    dropped.Failure);
            }
        }
    }

    public void Increment(Operation increment)
    {
        lock (_gate)
        {
            Write(_written.GetValueOrDefault(new RoundKey(increment.Keyspace, increment.Key)) switch
            {
                null => increment,
                { Kind: OperationKind.Increment } earlier => _increments.Merge(earlier, increment),
                var earlier => _increments.ToPut(increment, ItemOf(earlier), RecordMetadata.Of(earlier)),
            });
        }
    }

    /// <summary>Whether the function added a guard itself, as opposed to one that validates a read. Call it after <see cref="End"/>.</summary>
    public bool HasAdded(Guard guard) => _guards.Contains(guard);

    /// <summary>Puts a value with the metadata of the record that this round has written or reads.</summary>
    public async ValueTask UpdateAsync(RoundKey key, ReadOnlyMemory<byte> value, string? contentType, CancellationToken cancellationToken)
    {
        var item = await GetAsync(key, cancellationToken).ConfigureAwait(false);
        lock (_gate)
        {
            var metadata = _written.TryGetValue(key, out var own) ? RecordMetadata.Of(own)
                : item is null ? default
                : RecordMetadata.Keep(item.ExpiresAt, item.Lease, item.Flags);
            Write(metadata.Put(key.Key, value, contentType ?? item?.ContentType).In(key.Keyspace));
        }
    }

    /// <summary>Whether each lease that the round writes is one that the record had when the round read it.</summary>
    public bool HasOnlyKeptLeases()
    {
        lock (_gate)
        {
            return _written.All(write => write.Value.Owner is not { } owner
                || (_gets.GetValueOrDefault(write.Key) is { IsCompletedSuccessfully: true } read && read.Result?.Lease?.Owner == owner));
        }
    }

    public void AddGuard(Guard guard)
    {
        lock (_gate)
        {
            ThrowIfOver();
            CheckGuardLimit(1);
            _guards.Add(guard);
        }
    }

    /// <summary>Adds a guard that validates a read, so that its failure is always a conflict.</summary>
    public void DependOn(Guard guard)
    {
        lock (_gate)
        {
            ThrowIfOver();
            CheckGuardLimit(1);
            _dependencies.Add(guard);
        }
    }

    public IRoundPart GetPart(object owner, Func<IRoundPart> create)
    {
        lock (_gate)
        {
            ThrowIfOver();
            return _parts.TryGetValue(owner, out var part) ? part : _parts[owner] = create();
        }
    }

    public List<Operation> WritesUnder(RoundKey prefix)
    {
        lock (_gate)
        {
            return [.. _written.Where(each => each.Key.IsUnder(prefix)).Select(static each => each.Value)];
        }
    }

    /// <summary>Adds a guard for each lock that does not protect the round yet.</summary>
    public void RequireLocks(ImmutableArray<LockToken> locks)
    {
        lock (_gate)
        {
            foreach (var token in locks.Where(token => !_locks.Contains(token)))
            {
                AddGuard(Guard.HoldsLock(token));
                _locks.Add(token);
            }
        }
    }

    /// <summary>Whether an exception is the failure of one of the round's reads.</summary>
    public bool IsFailureOfRead(Exception failure)
    {
        lock (_gate)
        {
            return Reads.Any(read => read.Exception?.InnerException == failure);
        }
    }

    /// <summary>Validates a round for which <see cref="End"/> has returned null. Only a read from the nearest replica needs that.</summary>
    public async ValueTask<bool> IsOnlyReadCurrentAsync()
    {
        // The round is over, so the reads no longer change.
        foreach (var (key, read) in _gets.Where(each => reader.MayBeStale && each.Key.Keyspace is null && each.Value.IsCompletedSuccessfully))
        {
            var current = await reader.ReadAsync(key.Key).ConfigureAwait(false);
            if (current?.Revision != (await read.ConfigureAwait(false))?.Revision)
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>Ends the round.</summary>
    /// <param name="isAbandoned">Whether to drop the writes and only validate that the reads were consistent.</param>
    /// <param name="checksSingleRead">Whether even a single read is validated.</param>
    /// <returns>The transaction to commit; null if there are no writes, no added guards and at most one read.</returns>
    public Transaction? End(bool isAbandoned, bool checksSingleRead = false)
    {
        lock (_gate)
        {
            _isOver = true;

            // A failure, such as that of a list that is too long, tells something about a later instant than an earlier read.
            checksSingleRead |= Reads.Any(static read => read.IsFaulted);

            // The caller has seen no records of a read that failed or is still under way.
            var gets = _gets.Where(static each => each.Value.IsCompletedSuccessfully).ToList();
            var lists = _lists.Where(static each => each.Value.IsCompletedSuccessfully).ToList();
            var files = _files.Where(static each => each.Value.IsCompletedSuccessfully).ToList();
            ImmutableArray<Guard> guards = isAbandoned ? [] : [.. _guards];
            ImmutableArray<Operation> writes = isAbandoned ? [] : [.. _written.Values];
            return writes.IsEmpty && guards.IsEmpty && gets.Count + lists.Count + files.Count + _dependencies.Count <= (checksSingleRead ? 0 : 1)
                ? null
                : new Transaction(
                    [
                        .. gets.Select(static each => GuardOf(each.Key, each.Value.Result?.Revision)),
                        .. lists.SelectMany(static each => GuardsOf(each.Key, each.Value.Result)),
                        .. files.Select(static each => GuardOf(each.Key, each.Value.Result?.Revision)),
                        .. _dependencies,
                        .. guards
                    ], writes, StoreLimits.MaxValueBytes);
        }
    }

    private static Guard GuardOf(RoundKey key, Revision? read) =>
        (read is { } revision ? Guard.RevisionIn(key.Key, revision) : Guard.NotExists(key.Key)).In(key.Keyspace);

    private static Guard[] GuardsOf(RoundKey prefix, ImmutableArray<StoreItem> items) =>
    [
        Guard.CompareRange(prefix.Key, CompareField.Count, CompareOperator.Equal, (ulong)items.Length).In(prefix.Keyspace),
        Guard.CompareRange(prefix.Key, CompareField.Revision, CompareOperator.Less, items.Select(static item => item.Revision.Value).DefaultIfEmpty().Max() + 1)
            .In(prefix.Keyspace),
    ];

    private static StoreItem? ItemOf(Operation write)
    {
        if (write.Kind != OperationKind.Put)
        {
            return null;
        }

        var metadata = RecordMetadata.Of(write);
        var contentType = write.ContentType.Length > 0 ? write.ContentType : StoreItem.DefaultContentType;
        return new StoreItem(write.Key, Revision.None, write.Value, write.Value.Length, contentType)
        {
            ExpiresAt = metadata.ExpiresAt,
            Lease = metadata.Lease,
            Flags = metadata.Flags,
        };
    }

    /// <summary>Replaces the increment of a key that the round has now read with a put of its result, and returns the key's write.</summary>
    private Operation ResolveIncrement(RoundKey key, StoreItem? stored)
    {
        lock (_gate)
        {
            if (_written[key] is { Kind: OperationKind.Increment } increment)
            {
                Write(_increments.ToPut(increment, stored, stored is null ? default : RecordMetadata.Keep(stored.ExpiresAt, stored.Lease, stored.Flags)));
            }

            return _written[key];
        }
    }

    private Task<T> ReadOnce<T>(Dictionary<RoundKey, Task<T>> reads, RoundKey key, int guards, Func<RoundKey, Task<T>> read)
    {
        if (reads.TryGetValue(key, out var earlier) && !earlier.IsFaulted && !earlier.IsCanceled)
        {
            return earlier;
        }

        reads.Remove(key);
        CheckGuardLimit(guards);
        return reads[key] = read(key);
    }

    private void CheckGuardLimit(int guards)
    {
        if (_gets.Count + _files.Count + (GuardsPerList * _lists.Count) + _dependencies.Count + _guards.Count + guards > StoreLimits.MaxGuards)
        {
            throw new ArgumentException(
                $"A transaction reads and compares at most {StoreLimits.MaxGuards} keys; a list counts as {GuardsPerList}, however many records it has.");
        }
    }

    private void ThrowIfOver()
    {
        if (_isOver)
        {
            throw new InvalidOperationException("The function of the transaction has returned. Await every call on the transaction inside it.");
        }
    }
}
