using System.Collections.Immutable;
using OrleansStore.Diagnostics;
using OrleansStore.Storage.Encryption;
using OrleansStore.Tables;

namespace OrleansStore.Storage.Tables.Format;

/// <summary>Turns sorted entries into the bytes of a table. It does no IO: the caller stores <see cref="Output"/> whenever the builder is full.</summary>
/// <remarks>
/// <code>
/// table     = section*, root, footer
/// section   = partition+
/// partition = data block+, index block
/// </code>
/// A data block that exceeds the block size has one entry. An index entry repeats the key and the weight of the last entry of its data block.
/// Blocks with one separated value each can lie before any data block. No index lists them.
/// </remarks>
internal sealed class TableBuilder : IDisposable
{
    /// <summary>The usual limit for the size of a block before compression. Tests use lower ones.</summary>
    public const int MaxBlockBytes = 4096;

    private const int OutputBytes = 128 << 10;
    private const int RestartInterval = 8;

    // Long keys enlarge the index blocks instead of the root, which stays in memory.
    private const int MinPartitionBlocks = 32;

    private readonly BlockSeal _seal;
    private readonly BlockCompression? _compression;

    // Values that do not shrink must not pause the compression of their keys.
    private readonly BlockCompression? _valueCompression;
    private readonly int _contentBytes;
    private readonly EnvelopeWriter _envelopes = new();
    private readonly PooledBuffer _output = new();
    private readonly PooledBuffer _indexBytes = new();
    private readonly PooledBuffer _topBytes = new();
    private readonly BlockBuilder _data;
    private readonly BlockBuilder _index;
    private readonly BlockBuilder _top;
    private readonly List<ulong> _hashes = [];
    private readonly List<TableSection> _sections = [];

    // Invariant: the output starts with this many finished bytes. The rest is the next block, which is built in place.
    private int _finishedBytes;
    private byte[]? _firstKey;
    private int _lastWeight;
    private long _weight;
    private long _tombstones;
    private long _weightBeforeBlock;

    public TableBuilder(BlockSeal seal, int blockBytes, bool compresses)
    {
        _compression = compresses ? new BlockCompression() : null;
        _valueCompression = compresses ? new BlockCompression() : null;
        (_seal, _contentBytes) = (seal, Math.Min(blockBytes, MaxBlockBytes) - seal.HeadBytes - seal.TailBytes);
        _data = new BlockBuilder(_output, RestartInterval);
        _index = new BlockBuilder(_indexBytes, RestartInterval);
        _top = new BlockBuilder(_topBytes, restartInterval: 2);
        _output.Reserve(2 * OutputBytes);
        _output.Extend(seal.HeadBytes);
    }

    /// <summary>The length of the table up to the end of <see cref="Output"/>.</summary>
    public long Length { get; private set; }

    public bool IsFull => _finishedBytes >= OutputBytes;

    public ReadOnlyMemory<byte> Output => _output.Bytes[.._finishedBytes];

    public void ClearOutput()
    {
        _output.RemoveFirst(_finishedBytes);
        _finishedBytes = 0;
    }

    /// <summary>Ends the data block, and appends a block with a separated value.</summary>
    public BlockHandle AddValue(ReadOnlySpan<byte> value, out int savedBytes)
    {
        FinishDataBlock();
        var start = _output.Length;
        _output.Reserve(value.Length + _seal.TailBytes + _seal.HeadBytes);
        _output.Append(value);
        var isCompressed = _valueCompression?.TryCompress(_output, start) == true;
        savedBytes = start + value.Length - _output.Length;
        return SealBlock(isCompressed);
    }

    public void Add(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, int weight, bool isSeparated)
    {
        Invariant.Check(key.Length is > 0 and <= TableChange.MaxKeyBytes, "a key must fit into a table");
        Invariant.Check(weight is >= -1 and <= 1, "a key cannot be created or removed twice in a row");
        if (_firstKey?[0] != key[0])
        {
            FinishSection();
            _firstKey = key.ToArray();
        }

        if (_data.SizeWith(key.Length + value.Length) > _contentBytes)
        {
            FinishDataBlock();
        }

        if (IsPartitionFull(key.Length))
        {
            FinishPartition();
        }

        _data.Add(key, value, weight, isSeparated);
        _hashes.Add(IndexBlock.HashOf(key));
        (_lastWeight, _weight) = (weight, _weight + weight);
        _tombstones += weight < 0 ? 1 : 0;
        if (value.Length > _contentBytes)
        {
            // The caller can then store this value before the next large one arrives.
            FinishDataBlock();
        }
    }

    public TableRoot Finish(long liveBytes, ImmutableArray<byte[]> floors, ValueTotals values)
    {
        FinishSection();
        var savedBytes = (_compression?.SavedBytes + _valueCompression?.SavedBytes) ?? 0;
        var root = new TableRoot(liveBytes, floors, [.. _sections]) { SavedBytes = savedBytes, Values = values };
        _output.Append(root.Encode());
        var footer = new TableFooter(_seal.KeyId, _seal.TableId, SealBlock().Length) { HasSeparatedValues = !values.Sources.IsEmpty };
        _output.Truncate(_finishedBytes);
        footer.Write(_output.Extend(TableFooter.SizeBytes));
        (_finishedBytes, Length) = (_output.Length, Length + TableFooter.SizeBytes);
        return root;
    }

    public void Dispose()
    {
        _envelopes.Dispose();
        _compression?.Dispose();
        _valueCompression?.Dispose();
        _output.Dispose();
        _indexBytes.Dispose();
        _topBytes.Dispose();
    }

    private bool IsPartitionFull(int keyBytes)
    {
        var filterBytes = IndexBlock.FilterBytes(_hashes.Count + 1);
        return (_index.Count >= MinPartitionBlocks || filterBytes > _contentBytes / 2)
            && filterBytes + _index.SizeWith(keyBytes + BlockHandle.MaxBytes) > _contentBytes;
    }

    private void FinishDataBlock()
    {
        if (_data.Count > 0)
        {
            _data.Finish();
            var isCompressed = _compression?.TryCompress(_output, _finishedBytes + _seal.HeadBytes) == true;
            var handle = SealBlock(isCompressed) with { WeightBefore = _weightBeforeBlock };
            _index.Add(_data.LastKey, handle.Write(stackalloc byte[BlockHandle.MaxBytes]), _lastWeight);
            _weightBeforeBlock = _weight;
        }
    }

    private void FinishPartition()
    {
        FinishDataBlock();
        if (_index.Count > 0)
        {
            _index.Finish();
            IndexBlock.Write(_output, _hashes, _indexBytes.Bytes);
            _top.Add(_data.LastKey, SealBlock().Write(stackalloc byte[BlockHandle.MaxBytes]), weight: 0);
            _indexBytes.Truncate(0);
            _hashes.Clear();
        }
    }

    private void FinishSection()
    {
        if (_firstKey is not null)
        {
            FinishPartition();
            _top.Finish();
            _sections.Add(new TableSection(_firstKey, _data.LastKey.ToArray(), _weight, [.. _topBytes.Bytes]) { Tombstones = _tombstones });
            _topBytes.Truncate(0);
            (_weight, _weightBeforeBlock, _tombstones) = (0, 0, 0);
        }
    }

    private BlockHandle SealBlock(bool isCompressed = false)
    {
        _output.Extend(_seal.TailBytes);
        var handle = new BlockHandle(Length, _output.Length - _finishedBytes, WeightBefore: 0);
        _seal.Seal(_output.Bytes[_finishedBytes..], handle.Offset, isCompressed, _envelopes);
        (_finishedBytes, Length) = (_output.Length, handle.End);
        _output.Extend(_seal.HeadBytes);
        return handle;
    }
}
