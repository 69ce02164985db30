using OrleansStore.Buckets.Map;
using OrleansStore.Diagnostics;
using OrleansStore.Tables;

namespace OrleansStore.Buckets.Tables;

/// <summary>An ordered map whose recent changes are in memory, and whose other items are in tables.</summary>
/// <remarks>
/// Its items are the resident ones, and the stored ones that are not hidden. A stored item is hidden as soon as it is replaced or removed, so no key is in
/// both groups, and their counts add up. A flush writes a view while the tree goes on changing, and a flush that fails needs no undoing.
/// </remarks>
internal sealed class LayeredTree<TKey>
    where TKey : struct, IStoredKey
{
    // The memory of a slot in a tree node that is two thirds full, and of the header of an array.
    private const int SlotBytes = 24;
    private const int ArrayBytes = 24;

    private ByteTree<TKey> _resident;

    // Both are null until there are tables. Invariant: every hidden key is the key of a stored item.
    private ByteTree<WholeItem>? _hidden;
    private StoredItems<TKey>? _stored;

    // Invariant: all stored items below this key are hidden. A queue would otherwise pass its removed items again in every search for the first one.
    private byte[] _floor = [];

    // The stored item at the floor, if it has been read and is not hidden.
    private byte[]? _firstStored;

    // Whether another tree has the same stored items. Their gaps hold for both only until this one hides a key.
    private bool _isFork;

    public LayeredTree()
        : this(new ByteTree<TKey>())
    {
    }

    private LayeredTree(ByteTree<TKey> resident) => _resident = resident;

    public int Count => Current.Count;

    /// <summary>The items in tables, including the hidden ones; null if there are no tables.</summary>
    public StoredItems<TKey>? Stored => _stored;

    /// <summary>An estimate of the memory that a flush would free.</summary>
    public long FlushableBytes { get; private set; }

    /// <inheritdoc cref="ByteTree{TKey}.CopiedNodes"/>
    public long CopiedNodes => _resident.CopiedNodes;

    /// <inheritdoc cref="ByteTree{TKey}.Current"/>
    public LayeredView<TKey> Current => new(_resident.Current, _hidden?.Current ?? default, _stored);

    /// <inheritdoc cref="ByteTree{TKey}.View"/>
    public LayeredView<TKey> View() => new(_resident.View(), _hidden?.View() ?? default, _stored);

    /// <inheritdoc cref="ByteTree{TKey}.Fork"/>
    public LayeredTree<TKey> Fork() => new(_resident.Fork())
    {
        _hidden = _hidden?.Fork(),
        _stored = _stored,
        _floor = _floor,
        _firstStored = _firstStored,
        _isFork = _stored is not null,
        FlushableBytes = FlushableBytes,
    };

    /// <summary>The item with the lowest key; null if there is none.</summary>
    public byte[]? First()
    {
        if (_stored is not null && _firstStored is null && Current.StoredFrom(_floor).FirstOrDefault() is { } found)
        {
            (_firstStored, _floor) = (found, TKey.Of(found).ToArray());
        }

        var resident = _resident.Current.First();
        return resident is null || (_firstStored is not null && TKey.Of(resident).SequenceCompareTo(_floor) > 0) ? _firstStored : resident;
    }

    /// <inheritdoc cref="ByteTree{TKey}.Put"/>
    public byte[]? Put(byte[] item)
    {
        var replaced = _resident.Put(item);
        FlushableBytes += BytesOf(item) - BytesOf(replaced);
        return replaced ?? (_stored is null || TKey.StaysInMemory(item) ? null : RemoveStored(TKey.Of(item)));
    }

    /// <summary>Inserts an item whose key is known to be new. It reads no table.</summary>
    public void Add(byte[] item)
    {
        var replaced = _resident.Put(item);
        Invariant.Check(replaced is null, "an added item is new");
        FlushableBytes += BytesOf(item);
    }

    /// <summary>Replaces an item that is known to be only in tables. It reads no table.</summary>
    public void ReplaceStored(byte[] item)
    {
        Hide(TKey.Of(item).ToArray());
        Add(item);
    }

    /// <inheritdoc cref="ByteTree{TKey}.Remove"/>
    public byte[]? Remove(ReadOnlySpan<byte> key) => RemoveResident(key) ?? RemoveStored(key);

    /// <summary>Removes an item that is known to exist. It reads no table.</summary>
    public void RemoveExisting(ReadOnlySpan<byte> key)
    {
        if (RemoveResident(key) is null)
        {
            Hide(key.ToArray());
        }
    }

    /// <summary>Puts a sweep in force. It must have counted every stored item that it selects, and no resident item may be selected.</summary>
    public void Add(Sweep<TKey> sweep)
    {
        if (sweep.First.Length > 0)
        {
            (_stored, _firstStored) = (new StoredItems<TKey>(_stored!.Tables, _stored.Count - sweep.Removed, _stored.Sweeps.Add(sweep), ListGaps()), null);
        }
    }

    /// <summary>Sets the tables of a tree that was loaded without its stored items.</summary>
    public void Attach(ITableSet tables, int count) => (_stored, _hidden) = (new StoredItems<TKey>(tables, count, [], []), new ByteTree<WholeItem>());

    /// <summary>Switches to other tables with the same content.</summary>
    public void Use(ITableSet tables) => _stored = new StoredItems<TKey>(tables, _stored!.Count, _stored.Sweeps, ListGaps());

    /// <summary>Switches to the tables that hold an earlier view, and keeps only the later changes in memory. It reads no table.</summary>
    public void Rebase(LayeredView<TKey> flushed, ITableSet tables)
    {
        var (resident, hidden) = (_resident.Current, _hidden ?? new ByteTree<WholeItem>());
        if (flushed.Resident.First() is { } first && (Current.StoredCount == 0 || TKey.Of(first).SequenceCompareTo(_floor) < 0))
        {
            (_floor, _firstStored) = (TKey.Of(first).ToArray(), null);
        }

        var sweeps = Current.Sweeps[flushed.Sweeps.Length..];
        var gaps = Array.ConvertAll(ListGaps(), gap => EndBefore(flushed.Resident.Seek(gap.Start), gap));
        (_resident, _hidden, FlushableBytes) = (new ByteTree<TKey>(), new ByteTree<WholeItem>(), 0);
        for (var keys = hidden.Current.Seek([]); keys.MoveNext();)
        {
            if (!flushed.Hides(keys.Current))
            {
                Hide(keys.Current);
            }
        }

        var count = flushed.StoredCount + KeepDifferences(flushed.Resident.Seek([]), resident.Seek([]));
        _stored = new StoredItems<TKey>(tables, count - sweeps.Sum(static sweep => sweep.Removed), sweeps, gaps);
    }

    private static Gap EndBefore(TreeCursor<TKey> flushed, Gap gap) =>
        flushed.MoveNext() && gap.Contains(TKey.Of(flushed.Current)) ? gap with { End = TKey.Of(flushed.Current).ToArray() } : gap;

    /// <summary>Returns the gaps that hold now, for stored items that only later views will use.</summary>
    private Gap[] ListGaps() => [.. (_stored?.Gaps ?? []).Where(gap => gap.Hidden <= _hidden!.Count).Select(static gap => gap with { Hidden = 0 })];

    private static int BytesOf(byte[]? item) => item is null || TKey.StaysInMemory(item) ? 0 : SlotBytes + (TKey.IsIndex ? 0 : ArrayBytes + item.Length);

    /// <summary>Hides the flushed items that have changed since, and adds the present items that were not flushed.</summary>
    /// <returns>The number of items that were flushed.</returns>
    private int KeepDifferences(TreeCursor<TKey> flushed, TreeCursor<TKey> present)
    {
        var count = 0;
        for (var (hasFlushed, hasPresent) = (flushed.MoveNext(), present.MoveNext()); hasFlushed || hasPresent;)
        {
            var isSame = hasFlushed && hasPresent && ReferenceEquals(flushed.Current, present.Current);
            var order = isSame ? 0 : !hasPresent ? -1 : !hasFlushed ? 1 : TKey.Of(flushed.Current).SequenceCompareTo(TKey.Of(present.Current));
            var isStored = order <= 0 && !TKey.StaysInMemory(flushed.Current);
            count += isStored ? 1 : 0;
            if (isStored && !isSame)
            {
                Hide(TKey.Of(flushed.Current).ToArray());
            }

            if (order >= 0 && !(isStored && isSame))
            {
                Add(present.Current);
            }

            hasFlushed = order <= 0 ? flushed.MoveNext() : hasFlushed;
            hasPresent = order >= 0 ? present.MoveNext() : hasPresent;
        }

        return count;
    }

    private byte[]? RemoveResident(ReadOnlySpan<byte> key)
    {
        var removed = _resident.Remove(key);
        FlushableBytes -= BytesOf(removed);
        return removed;
    }

    private byte[]? RemoveStored(ReadOnlySpan<byte> key)
    {
        var removed = Current.FindStored(key);
        if (removed is not null)
        {
            Hide(key.ToArray());
        }

        return removed;
    }

    private void Hide(byte[] key)
    {
        if (_isFork)
        {
            _isFork = false;
            Use(_stored!.Tables);
        }

        var isNew = _hidden is not null && _hidden.Put(key) is null;
        Invariant.Check(isNew, "a removed item is resident or stored");
        FlushableBytes += SlotBytes + ArrayBytes + key.Length;
        _firstStored = key.AsSpan().SequenceEqual(_floor) ? null : _firstStored;
    }
}
