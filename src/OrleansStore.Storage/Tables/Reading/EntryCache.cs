using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace OrleansStore.Storage.Tables.Reading;

/// <summary>Copies of single entries and separated values, evicted in the order of their arrival. The <see cref="BlockCache"/> guards and limits it.</summary>
/// <remarks>
/// A cached block spends 4 KiB on one hot record, and is lost with its table. A copy takes only its own size, and flushes and merges renew it. It names its
/// table, which never changes, so an outdated copy is a miss and never a wrong result. The copies lie in chunks, so the garbage collector need not trace them.
/// </remarks>
internal sealed class EntryCache
{
    /// <summary>The most bytes of a key and its value. A larger entry fills much of its block anyway.</summary>
    public const int MaxEntryBytes = 1024;

    /// <summary>The most bytes of a separated value. A larger one is cached as a block.</summary>
    public const int MaxValueBytes = 4096;

    private const int ChunkBytes = 16 << 10;

    // The memory of one position in the dictionary.
    private const int PositionBytes = 28;

    private static readonly int HeadBytes = Unsafe.SizeOf<Head>();

    // For each hash of a bucket and a key, the position of its copy among all bytes that the chunks have ever held.
    private readonly Dictionary<ulong, long> _positions = [];
    private readonly Dictionary<long, byte[]> _chunks = [];
    private long _firstChunk;
    private long _end;

    // Under pressure, a chunk is evicted for each new one. Reusing it spares the garbage collector.
    private byte[]? _spare;

    public bool IsEmpty => _chunks.Count == 0;

    public long Bytes => IsEmpty ? 0 : ((long)_chunks.Count * ChunkBytes) + ((long)_positions.Capacity * PositionBytes);

    public bool Contains(ulong hash) => _positions.ContainsKey(hash);

    /// <summary>Finds the value of a key in one table. It is valid until the cache changes.</summary>
    public bool TryFind(long table, ulong hash, ReadOnlySpan<byte> key, out ReadOnlySpan<byte> value)
    {
        value = default;
        if (!_positions.TryGetValue(hash, out var position))
        {
            return false;
        }

        var copy = At(position);
        var head = MemoryMarshal.Read<Head>(copy);
        value = copy.Slice(HeadBytes + head.KeyBytes, head.ValueBytes);
        return head.Table == table && copy.Slice(HeadBytes, head.KeyBytes).SequenceEqual(key);
    }

    /// <summary>Copies an entry, unless it is too large, or there is a copy from a table that was created later. A separated value has no key.</summary>
    public void Put(long table, ulong hash, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        var former = _positions.TryGetValue(hash, out var position) ? MemoryMarshal.Read<Head>(At(position)) : default;
        var size = HeadBytes + key.Length + value.Length;
        if (former.Table > table || size > HeadBytes + (key.IsEmpty ? MaxValueBytes : MaxEntryBytes))
        {
            return;
        }

        var copy = At(size <= former.Size ? position : _positions[hash] = Allocate(size));
        MemoryMarshal.Write(copy, new Head(hash, table, Math.Max(size, former.Size), (ushort)key.Length, (ushort)value.Length));
        key.CopyTo(copy[HeadBytes..]);
        value.CopyTo(copy[(HeadBytes + key.Length)..]);
    }

    /// <summary>Evicts the oldest chunk of a cache that is not empty.</summary>
    public void Evict()
    {
        var (position, end) = (_firstChunk * ChunkBytes, (_firstChunk + 1) * ChunkBytes);
        for (; position < end && MemoryMarshal.TryRead<Head>(At(position), out var head) && head.Size > 0; position += head.Size)
        {
            // A copy that has outgrown its place lives on in a later one.
            if (_positions[head.Hash] == position)
            {
                _positions.Remove(head.Hash);
            }
        }

        _chunks.Remove(_firstChunk++, out _spare);
        _end = Math.Max(_end, end);
        if (_positions.Count < _positions.Capacity / 4)
        {
            _positions.TrimExcess();
        }
    }

    private Span<byte> At(long position) => _chunks[position / ChunkBytes].AsSpan((int)(position % ChunkBytes));

    private long Allocate(int size)
    {
        var next = _firstChunk + _chunks.Count;
        if (_end + size > next * ChunkBytes)
        {
            _spare.AsSpan().Clear();
            (_chunks[next], _spare, _end) = (_spare ?? new byte[ChunkBytes], null, next * ChunkBytes);
        }

        _end += size;
        return _end - size;
    }

    /// <summary>The start of a copy, before its key and value. The size is that of its whole place, and 0 after the last copy of a chunk.</summary>
    private readonly record struct Head(ulong Hash, long Table, int Size, ushort KeyBytes, ushort ValueBytes);
}
