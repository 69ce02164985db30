using OrleansStore.Buckets.Indexes;
using OrleansStore.Buckets.Records;
using OrleansStore.Indexes;
using OrleansStore.Placement.Hashing;

namespace OrleansStore.Buckets.StateMachine.Indexes;

/// <summary>Reads and writes the records that a bucket derives from documents and schemas. They take no revision and have no events.</summary>
internal sealed class IndexTable(RecordTable records)
{
    private const int MaxCached = 256;
    private const int MaxCachedDocumentBytes = 4096;
    private const int MaxCachedEntries = 64;

    private static readonly Revision First = new(1);

    // The two caches are no part of the replicated state, and no result depends on them.
    private Dictionary<StoreKey, CollectionCopy?>? _copies;

    // A change is computed when its write is admitted, checked and applied.
    private Dictionary<StoreKey, DocumentChange>? _changes;

    // The stored entries that the running command has removed, but that are still visible until the sweep is put in force.
    private (RemovedDocuments Rule, IndexSweep Sweep)? _pending;

    public RecordReader Reader
    {
        get
        {
            CompleteSweep();
            return records.Reader;
        }
    }

    /// <summary>Whether a key can be that of a document or a schema. It is all that other writes pay for indexes.</summary>
    public static bool MayConcern(NamespaceId space, ReadOnlySpan<byte> key) => space == NamespaceId.Default && key.IndexOf("/@"u8) > 0;

    public static ReadOnlyMemory<byte>? ValueOf(PackedRecord record) => record.IsValid ? record.Value : default(ReadOnlyMemory<byte>?);

    public ReadOnlyMemory<byte>? Find(StoreKey key) => ValueOf(records.Reader.TryGet(key, out var record) ? record : default);

    public bool Has(StoreKey key) => Reader.TryGet(key, out _);

    public void Put(StoreKey key, ReadOnlyMemory<byte> value, WallTime? expiresAt = null) =>
        records.Put(PackedRecord.Pack(Operation.Put(key, value, contentType: ""), First, First, version: 1, expiresAt));

    /// <returns>Whether there was a record.</returns>
    public bool Remove(StoreKey key)
    {
        Span<byte> mapKey = stackalloc byte[PackedRecord.NamespaceBytes + key.Bytes.Length];
        PackedRecord.WriteMapKey(mapKey, key.Namespace, key.Bytes.Span);
        return records.Remove(mapKey);
    }

    /// <summary>Adds a removed document to the command's sweep. <see cref="Sweep"/> must then be called for each of its entries.</summary>
    public void BeginSweep(CollectionCopy copy, StoreKey document)
    {
        if (_pending is null)
        {
            var rule = new RemovedDocuments();
            _pending = (rule, new IndexSweep(rule));
        }

        _pending.Value.Rule.Add(copy, document);
    }

    /// <summary>Removes an entry like <see cref="Remove"/>, but needs no memory for it if it is in the tables.</summary>
    public bool Sweep(StoreKey key)
    {
        if (!records.Reader.TryGet(key, out var entry) || records.SourceOf(entry) is null)
        {
            return entry.IsValid && Remove(key);
        }

        _pending!.Value.Sweep.Count(entry);
        return true;
    }

    /// <summary>Puts the sweep in force. Call this before an entry is read or added, and at the end of the command.</summary>
    public void CompleteSweep()
    {
        if (_pending is var (_, sweep))
        {
            _pending = null;
            records.Add(sweep);
        }
    }

    /// <summary>Whether this bucket maintains any collection.</summary>
    public bool HasCopies() => records.Reader.Range(IndexKeys.AllOf(IndexRecord.Copy)).Any();

    /// <summary>Returns the copy of a collection; null if there is none, or the name is empty.</summary>
    public CollectionCopy? FindCopy(ReadOnlyMemory<byte> name)
    {
        if (name.IsEmpty)
        {
            return null;
        }

        if (!(_copies ??= []).TryGetValue(new StoreKey(NamespaceId.Default, name), out var copy))
        {
            copy = Find(IndexKeys.Of(IndexRecord.Copy, name.Span)) is { } value ? CollectionCopy.Decode(value) : null;
            Cache(_copies, new StoreKey(NamespaceId.Default, name.ToArray()), copy);
        }

        return copy;
    }

    public void Install(ReadOnlyMemory<byte> name, CollectionCopy copy)
    {
        CompleteSweep();
        Put(IndexKeys.Of(IndexRecord.Copy, name.Span), copy.Encode());
        _copies?.Remove(new StoreKey(NamespaceId.Default, name));
    }

    public CollectionState FindState(ReadOnlyMemory<byte> name) =>
        Find(IndexKeys.Of(IndexRecord.State, name.Span)) is { } value ? CollectionState.Decode(value) : CollectionState.None;

    /// <summary>Stores the state of a collection, with a task for as long as it needs a keeper.</summary>
    public void PutState(ReadOnlyMemory<byte> name, CollectionState state, WallTime now)
    {
        Put(IndexKeys.Of(IndexRecord.State, name.Span), state.Encode());
        var task = IndexKeys.Of(IndexRecord.CollectionTask, name.Span);
        if (state.NeedsKeeper)
        {
            AddTask(task, default, now, isUrgent: true);
        }
        else
        {
            Finish([task]);
        }
    }

    public void AddTask(StoreKey task, ReadOnlyMemory<byte> value, WallTime now, bool isUrgent)
    {
        Put(task, value);
        if (isUrgent || records.Own.IndexWork == 0)
        {
            Put(IndexWorkRecord.Key, IndexWorkRecord.Encode(Math.Max(records.Own.IndexWork + 1, (ulong)now.UnixMilliseconds)));
        }
    }

    public void Finish(IEnumerable<StoreKey> tasks)
    {
        foreach (var task in tasks)
        {
            Remove(task);
        }

        if (Reader.CountIn(IndexKeys.AllOf(IndexRecord.ClaimTask)) + Reader.CountIn(IndexKeys.AllOf(IndexRecord.CollectionTask)) == 0)
        {
            Remove(IndexWorkRecord.Key);
        }
    }

    /// <summary>Whether a key belongs to this bucket.</summary>
    public bool IsLocal(CollectionCopy copy, StoreKey key) => HashesOf(copy).Contains(key.Namespace, key.Bytes.Span);

    /// <summary>Whether other buckets have claims of a collection.</summary>
    public bool HasRemoteClaims(ReadOnlyMemory<byte> name, CollectionCopy copy) =>
        HashesOf(copy).Bits > 0 && !KeyHash.IsFixedBy(NamespaceId.Default, name.Span);

    /// <summary>Returns the change of a document, or null if its key belongs to no collection.</summary>
    /// <param name="key">The key.</param>
    /// <param name="before">The stored value; null for none.</param>
    /// <param name="after">The new value; null for none.</param>
    /// <param name="isApplied">Whether this is the last use of the change.</param>
    public DocumentChange? Compare(StoreKey key, ReadOnlyMemory<byte>? before, ReadOnlyMemory<byte>? after, bool isApplied)
    {
        if (FindCopy(CollectionName.OfDocument(key)) is not { } copy || copy is { Exists: false, Builds.IsEmpty: true })
        {
            return null;
        }

        var change = (_changes ??= []).Remove(key, out var known) && known.IsOf(copy, before, after) ? known : null;
        if (isApplied || before.GetValueOrDefault().Length + after.GetValueOrDefault().Length > MaxCachedDocumentBytes)
        {
            return change ?? new DocumentChange(copy, key, before, after);
        }

        // The arguments may be slices of a much larger message.
        change ??= new DocumentChange(copy, new StoreKey(key.Namespace, key.Bytes.ToArray()), Detach(before), Detach(after));
        if (change.Gained.Count + change.Lost.Count + change.Kept.Count <= MaxCachedEntries)
        {
            Cache(_changes, change.Key, change);
        }

        return change;
    }

    private HashRange HashesOf(CollectionCopy copy) => records.Own.Range.Splits > 0 ? records.Own.Range : copy.Hashes;

    private static ReadOnlyMemory<byte>? Detach(ReadOnlyMemory<byte>? value) => value is { } bytes ? bytes.ToArray() : default(ReadOnlyMemory<byte>?);

    private static void Cache<T>(Dictionary<StoreKey, T> cache, StoreKey key, T value)
    {
        if (cache.Count == MaxCached)
        {
            cache.Clear();
        }

        cache[key] = value;
    }
}
