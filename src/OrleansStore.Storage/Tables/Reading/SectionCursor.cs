using OrleansStore.Storage.Tables.Format;

namespace OrleansStore.Storage.Tables.Reading;

/// <summary>Enumerates one section of one table, including its tombstones. It reads nothing before its first move.</summary>
/// <remarks>Only the first blocks enter the cache. Later ones are read in growing batches, so a long scan needs few reads and evicts nothing.</remarks>
internal sealed class SectionCursor : IDisposable
{
    private const int CachedBlocks = 2;
    private const int MinReadAheadBytes = 16 << 10;
    private const int MaxReadAheadBytes = 64 << 10;

    private readonly Table _table;
    private readonly TableSection _section;
    private readonly bool _isBackground;
    private readonly bool _isDescending;
    private readonly PooledBuffer _key = new();
    private readonly PooledBuffer _window = new();
    private readonly PooledBuffer _expanded = new();
    private long _windowOffset;
    private int _readAheadBytes;
    private int _blocks;
    private BlockReader _top;
    private BlockReader _index;
    private BlockReader _data;
    private BlockCache.Page? _indexPage;
    private BlockCache.Page? _dataPage;
    private bool _isValueDeferred;

    /// <param name="table">The table.</param>
    /// <param name="section">Its section, which must not end below the start.</param>
    /// <param name="start">The lowest key to return.</param>
    /// <param name="isBackground">Whether this is a merge or a scrub, which bypasses the cache and the meter.</param>
    /// <param name="isDescending">Whether to enumerate the keys below <paramref name="start"/> instead, highest first.</param>
    public SectionCursor(Table table, TableSection section, ReadOnlySpan<byte> start, bool isBackground, bool isDescending = false)
    {
        (_table, _section, _isBackground, _isDescending) = (table, section, isBackground, isDescending);
        _readAheadBytes = isBackground ? MaxReadAheadBytes : MinReadAheadBytes;
        _key.Append(section.StartsAbove(start) ? section.FirstKey : section.EndsBelow(start) ? KeyRange.SuccessorOf(section.LastKey) : start);
    }

    /// <summary>Higher for a newer table of the chain.</summary>
    public ulong Mark => _table.Name.To;

    public Table Table => _table;

    public bool IsStarted { get; private set; }

    /// <summary>The current key. Before the first move, it is a bound that no key of the cursor precedes.</summary>
    public ReadOnlySpan<byte> Key => _key.Bytes;

    public int Weight { get; private set; }

    /// <summary>The current value, once <see cref="LoadValue"/> has been called.</summary>
    public ReadOnlySpan<byte> Value => _data.Value;

    /// <inheritdoc cref="BlockReader.IsSeparated"/>
    public bool IsSeparated => _data.IsSeparated;

    public bool MoveNext()
    {
        if (_isDescending)
        {
            return MoveDown();
        }

        if (_data.MoveNext())
        {
            Take(_data);
            return true;
        }

        if (!MoveToNextBlock())
        {
            return false;
        }

        if (BeginBlock())
        {
            _data = Enter(ReadData(_index.Handle));
        }

        Take(_isValueDeferred ? _index : _data);
        IsStarted = true;
        return true;
    }

    public void LoadValue()
    {
        if (_isValueDeferred)
        {
            _dataPage = GetPage(_index.Handle, isIndex: false);
            (_data, _isValueDeferred) = (Enter(_dataPage.Content), false);
        }
    }

    public void Dispose()
    {
        _indexPage?.Dispose();
        _dataPage?.Dispose();
        (_indexPage, _dataPage) = (null, null);
        _window.Dispose();
        _expanded.Dispose();
        _key.Dispose();
    }

    /// <summary>Releases the previous data block, and returns whether the one at the index must be read now.</summary>
    private bool BeginBlock()
    {
        _dataPage?.Dispose();
        (_dataPage, _data) = (null, default);

        // The index describes the only entry of a large block. So a merge holds one large value at a time, and never reads a replaced one.
        _isValueDeferred = _index.Handle.Length > MaxReadAheadBytes;
        return !_isValueDeferred;
    }

    private bool MoveDown()
    {
        // Go to the first entry that is not below the start, so that the step back finds the first result.
        if (!IsStarted && !_section.EndsBelow(Key))
        {
            IsStarted = MoveToNextBlock();
            _data = BeginBlock() ? BlockReader.Seek(ReadData(_index.Handle), Key) : default;
        }

        if (!_data.MovePrevious(_key))
        {
            if (!MoveToPreviousBlock())
            {
                return false;
            }

            _data = BeginBlock() ? BlockReader.SeekLast(ReadData(_index.Handle), _key) : default;
        }

        (Weight, IsStarted) = (_isValueDeferred ? _index.Weight : _data.Weight, true);
        return true;
    }

    private void Take(in BlockReader entry)
    {
        _key.Truncate(entry.Shared);
        _key.Append(entry.Suffix);
        Weight = entry.Weight;
    }

    /// <summary>Returns a reader at the first entry of a block that is not below the start.</summary>
    private BlockReader Enter(ArraySegment<byte> block)
    {
        if (!IsStarted)
        {
            return BlockReader.Seek(block, Key);
        }

        var reader = new BlockReader(block);
        reader.MoveNext();
        return reader;
    }

    private bool MoveToNextBlock()
    {
        _blocks++;
        if (_index.MoveNext())
        {
            return true;
        }

        if (!IsStarted)
        {
            _top = Enter(_section.TopIndex);
        }
        else if (!_top.MoveNext())
        {
            return false;
        }

        _index = Enter(ReadIndex());
        return true;
    }

    private bool MoveToPreviousBlock()
    {
        _blocks++;
        if (_index.MovePrevious(_key))
        {
            return true;
        }

        if (!IsStarted)
        {
            _top = BlockReader.SeekLast(_section.TopIndex, _key);
        }
        else if (!_top.MovePrevious(_key))
        {
            return false;
        }

        _index = BlockReader.SeekLast(ReadIndex(), _key);
        return true;
    }

    private ArraySegment<byte> ReadIndex()
    {
        var page = GetPage(_top.Handle, isIndex: true);
        _indexPage?.Dispose();
        _indexPage = page;
        return IndexBlock.EntriesOf(page.Content);
    }

    private BlockCache.Page GetPage(BlockHandle block, bool isIndex) => FromCache(block, isIndex) ?? _table.ReadPage(block, isMetered: !_isBackground);

    private BlockCache.Page? FromCache(BlockHandle block, bool isIndex) =>
        _isBackground ? null : _blocks <= CachedBlocks ? _table.Fetch(block, isIndex) : _table.FindCached(block);

    private ArraySegment<byte> ReadData(BlockHandle block)
    {
        if (block.Offset < _windowOffset || block.End > _windowOffset + _window.Length)
        {
            if ((_dataPage = FromCache(block, isIndex: false)) is not null)
            {
                return _dataPage.Content;
            }

            // The data blocks of a partition end where its index block starts.
            var length = (int)Math.Clamp(_readAheadBytes, block.Length, _isDescending ? block.End : _top.Handle.Offset - block.Offset);
            var offset = _isDescending ? block.End - length : block.Offset;
            _window.Truncate(0);
            _table.Read(offset, _window.Extend(length), isMetered: !_isBackground);
            (_windowOffset, _readAheadBytes) = (offset, Math.Min(2 * _readAheadBytes, MaxReadAheadBytes));
        }

        return _table.Unseal(_window.Bytes.Slice((int)(block.Offset - _windowOffset), block.Length), block.Offset, _expanded);
    }
}
