using System.Buffers.Binary;

namespace OrleansStore.Storage.Tables.Format;

/// <summary>A position in a block of a <see cref="BlockBuilder"/>. It copies nothing. The default value is an empty block.</summary>
internal struct BlockReader
{
    private readonly byte[] _bytes;
    private readonly int _start;
    private readonly int _end;
    private readonly int _restarts;

    // The positions of the current entry, of its suffix and value, and of the next entry.
    private int _entry;
    private int _suffix;
    private int _value;
    private int _next;

    public BlockReader(ArraySegment<byte> block)
    {
        (_bytes, _start, _next) = (block.Array!, block.Offset, block.Offset);
        _restarts = BinaryPrimitives.ReadInt32LittleEndian(block.AsSpan(block.Count - sizeof(int)));
        _end = _start + block.Count - ((_restarts + 1) * sizeof(int));
    }

    /// <summary>The number of leading bytes that the key shares with the previous key, and after a seek also with its target.</summary>
    public int Shared { get; private set; }

    public int Weight { get; private set; }

    /// <summary>Whether the value has the form of <see cref="ValuePieces"/>.</summary>
    public bool IsSeparated { get; private set; }

    /// <summary>The key without its shared bytes.</summary>
    public readonly ReadOnlySpan<byte> Suffix => new(_bytes, _suffix, _value - _suffix);

    public readonly ReadOnlySpan<byte> Value => new(_bytes, _value, _next - _value);

    /// <summary>The value of an index entry.</summary>
    public readonly BlockHandle Handle => BlockHandle.Read(Value);

    /// <summary>Returns a reader at the first entry that is not below a key. The block's last key must not be below it.</summary>
    public static BlockReader Seek(ArraySegment<byte> block, ReadOnlySpan<byte> key)
    {
        var reader = new BlockReader(block);
        reader.SeekRestart(key);
        reader.SkipBelow(key);
        return reader;
    }

    /// <summary>Returns a reader at the last entry, and replaces the content of a buffer with its key.</summary>
    public static BlockReader SeekLast(ArraySegment<byte> block, PooledBuffer key)
    {
        var reader = new BlockReader(block);
        reader._entry = reader._end;
        reader.MovePrevious(key);
        return reader;
    }

    /// <summary>Moves to the previous entry, and replaces the content of a buffer with its key.</summary>
    public bool MovePrevious(PooledBuffer key)
    {
        var current = _entry;
        if (current == _start)
        {
            return false;
        }

        // Keys can only be decoded forwards, from a restart point.
        var (low, high) = (0, _restarts - 1);
        while (low < high)
        {
            var middle = (low + high + 1) / 2;
            (low, high) = PositionOf(middle) < current ? (middle, high) : (low, middle - 1);
        }

        for (_next = PositionOf(low); _next < current && MoveNext();)
        {
            key.Truncate(Shared);
            key.Append(Suffix);
        }

        return true;
    }

    public bool MoveNext()
    {
        var position = _next;
        if (position == _end)
        {
            return false;
        }

        ReadOnlySpan<byte> bytes = _bytes;
        _entry = position;
        Shared = (int)Varint.Read(bytes, ref position);
        var suffixLength = (int)Varint.Read(bytes, ref position);
        var lengthAndWeight = Varint.Read(bytes, ref position);
        IsSeparated = (lengthAndWeight & 3) == BlockBuilder.SeparatedCode;
        Weight = (IsSeparated ? bytes[position++] : (int)(lengthAndWeight & 3)) - 1;
        _suffix = position;
        _value = position + suffixLength;
        _next = _value + (int)(lengthAndWeight >> 2);
        return true;
    }

    /// <summary>Moves from a restart point to the first entry that is not below a key, and returns the sum of the weights that it passed.</summary>
    public int SkipBelow(ReadOnlySpan<byte> key)
    {
        // The previous entry matched this many bytes of the key, and was below it. An entry that shares more with that one is below the key too.
        var (matched, passed) = (0, 0);
        for (; MoveNext(); passed += Weight)
        {
            if (Shared <= matched)
            {
                var suffix = Suffix;
                var common = suffix.CommonPrefixLength(key[Shared..]);
                matched = Shared + common;
                if (matched == key.Length || (common < suffix.Length && suffix[common] > key[matched]))
                {
                    return passed;
                }
            }
        }

        throw new CorruptionException("A block of a table ends before the key that its index names.");
    }

    /// <summary>Moves before the last restart point that is below a key, or before the first one.</summary>
    private void SeekRestart(ReadOnlySpan<byte> key)
    {
        var (low, high) = (0, _restarts - 1);
        while (low < high)
        {
            var middle = (low + high + 1) / 2;
            _next = PositionOf(middle);
            MoveNext();
            (low, high) = Suffix.SequenceCompareTo(key) < 0 ? (middle, high) : (low, middle - 1);
        }

        _next = PositionOf(low);
    }

    private readonly int PositionOf(int restart) => _start + BinaryPrimitives.ReadInt32LittleEndian(_bytes.AsSpan(_end + (restart * sizeof(int))));
}
