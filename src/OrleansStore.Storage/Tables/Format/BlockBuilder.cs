using OrleansStore.Diagnostics;
using OrleansStore.Tables;

namespace OrleansStore.Storage.Tables.Format;

/// <summary>Appends sorted entries to a buffer, one block after another. Data blocks and both levels of the index have this layout.</summary>
/// <remarks>
/// <code>
/// entry, repeated   varint   number of bytes that the key shares with the previous key; 0 at a restart point
///                   varint   length of the rest of the key
///                   varint   4 * length of the value + weight + 1; if the value is separated, 3 takes the place of weight + 1
///                   1        weight + 1, only if the value is separated
///                   bytes    the rest of the key, and the value
/// trailer           4 each   positions of the restart points, little-endian
///                   4        their number
/// </code>
/// </remarks>
internal sealed class BlockBuilder(PooledBuffer output, int restartInterval)
{
    public const int SeparatedCode = 3;

    private const int MaxHeadBytes = 9;

    private readonly List<int> _restarts = [];
    private readonly byte[] _lastKey = new byte[TableChange.MaxKeyBytes];
    private int _lastKeyLength;
    private int _entryBytes;

    /// <summary>The number of entries in the unfinished block.</summary>
    public int Count { get; private set; }

    /// <summary>The key that was added last, even if its block is finished.</summary>
    public ReadOnlySpan<byte> LastKey => _lastKey.AsSpan(0, _lastKeyLength);

    /// <summary>Returns an upper bound of the block's size with one more entry, whose key and value have this many bytes.</summary>
    public int SizeWith(int bytes) => _entryBytes + MaxHeadBytes + bytes + ((_restarts.Count + 2) * sizeof(int));

    public void Add(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, int weight, bool isSeparated = false)
    {
        var shared = key.CommonPrefixLength(LastKey);
        Invariant.Check(shared < key.Length && (shared == _lastKeyLength || key[shared] > _lastKey[shared]), "the keys of a table must ascend");
        if (Count++ == _restarts.Count * restartInterval)
        {
            _restarts.Add(_entryBytes);
            shared = 0;
        }

        var suffix = key[shared..];
        var (start, position) = (output.Length, 0);
        var entry = output.Extend(MaxHeadBytes + suffix.Length + value.Length);
        Varint.Write(entry, ref position, shared);
        Varint.Write(entry, ref position, suffix.Length);
        Varint.Write(entry, ref position, (4L * value.Length) + (isSeparated ? SeparatedCode : weight + 1));
        if (isSeparated)
        {
            entry[position++] = (byte)(weight + 1);
        }

        suffix.CopyTo(entry[position..]);
        value.CopyTo(entry[(position + suffix.Length)..]);
        output.Truncate(start + position + suffix.Length + value.Length);
        _entryBytes += output.Length - start;
        suffix.CopyTo(_lastKey.AsSpan(shared));
        _lastKeyLength = key.Length;
    }

    public void Finish()
    {
        foreach (var restart in _restarts)
        {
            output.AppendInt32(restart);
        }

        output.AppendInt32(_restarts.Count);
        _restarts.Clear();
        (Count, _entryBytes) = (0, 0);
    }
}
