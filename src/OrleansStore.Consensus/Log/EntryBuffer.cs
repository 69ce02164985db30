using OrleansStore.Diagnostics;

namespace OrleansStore.Consensus.Log;

/// <summary>An array of entries with consecutive indexes. Entries are appended at the end and dropped from the front.</summary>
/// <remarks>
/// Each slot is written only once, so a returned slice never changes. Appending fills slots after all existing slices. Dropping entries or growing the buffer
/// copies the remaining entries to a new array. A message or a pending write can therefore keep a slice without copying it.
/// </remarks>
internal sealed class EntryBuffer
{
    // A busy log is trimmed when it has doubled. With these slots, it need not grow just before that.
    private const int SpareSlots = 16;

    private Entry[] _items = [];

    // Invariant: slots at and after Count have never been part of a slice.
    public int Count { get; private set; }

    public ref readonly Entry this[int position] => ref _items[position];

    public ReadOnlyMemory<Entry> Slice(int position, int count)
    {
        Invariant.Check(position >= 0 && count >= 0 && position + count <= Count, $"slice [{position}, {position + count}) of {Count} entries");
        return _items.AsMemory(position, count);
    }

    public void Append(ReadOnlySpan<Entry> entries)
    {
        if (Count + entries.Length > _items.Length)
        {
            Keep(0, Count, Count + entries.Length);
        }

        entries.CopyTo(_items.AsSpan(Count));
        Count += entries.Length;
    }

    /// <summary>Drops all but the first <paramref name="count"/> entries.</summary>
    public void Truncate(int count)
    {
        Invariant.Check(count >= 0 && count <= Count, $"truncate {Count} entries to {count}");
        if (count < Count)
        {
            Keep(0, count, count);
        }
    }

    /// <summary>Drops the first <paramref name="count"/> entries.</summary>
    /// <remarks>
    /// Copies immediately, because the old array would keep the data of the dropped entries alive, and each entry can hold a megabyte. The log is compacted
    /// only after many entries, so the amortized cost of the copy is low.
    /// </remarks>
    public void DropFirst(int count)
    {
        Invariant.Check(count >= 0 && count <= Count, $"drop {count} of {Count} entries");
        if (count > 0)
        {
            Keep(count, Count - count, Count - count);
        }
    }

    /// <summary>Copies a range of entries to a new array with a capacity of at least <paramref name="room"/>, and discards the other entries.</summary>
    private void Keep(int first, int count, int room)
    {
        var capacity = room == 0 ? 0 : (int)Math.Min(Array.MaxLength, (2L * room) + SpareSlots);
        var items = capacity == 0 ? [] : new Entry[capacity];
        _items.AsSpan(first, count).CopyTo(items);
        _items = items;
        Count = count;
    }
}
