using OrleansStore.Storage.Tables.Format;

namespace OrleansStore.Storage.Tables.Reading;

/// <summary>Reads the separated values of one scan.</summary>
/// <remarks>
/// A table holds its values in key order, so a scan passes through each source in one direction. It reads ahead in a source once two reads were close to each
/// other. As with blocks, only the first values enter the cache.
/// </remarks>
/// <param name="isBackground">Whether this is a merge or a scrub, which bypasses the cache and the meter.</param>
internal sealed class ValueReader(bool isBackground) : IDisposable
{
    private const int CachedValues = 16;
    private const int MinReadAheadBytes = 16 << 10;
    private const int MaxReadAheadBytes = 64 << 10;

    // The windows of a scan take at most 4 MiB. Values of further sources are read one by one.
    private const int MaxWindows = (4 << 20) / MaxReadAheadBytes;

    private readonly Dictionary<Table, Window> _windows = [];
    private readonly PooledBuffer _block = new();
    private readonly PooledBuffer _whole = new();
    private int _values;

    /// <summary>Returns the whole value of a separated entry. It is valid until the next call.</summary>
    public ArraySegment<byte> Assemble(Table holder, ReadOnlySpan<byte> stored)
    {
        var whole = Outline(stored);
        for (var pieces = new ValuePieces(stored); pieces.MoveNext() && pieces.Address is { } address;)
        {
            Copy(holder.SourceOf(address), address, whole.AsSpan(pieces.PartOffset, address.Length));
        }

        return whole;
    }

    /// <summary>As <see cref="Assemble"/>, without reading the separated parts.</summary>
    public ArraySegment<byte> Outline(ReadOnlySpan<byte> stored) => ValuePieces.Outline(stored, _whole);

    /// <summary>Reads a value past the cache. It is valid until the next call.</summary>
    public ReadOnlySpan<byte> Read(Table source, ValueAddress address)
    {
        // A block is decrypted in place, and a window may serve it twice. It is therefore copied first.
        _block.Truncate(0);
        if (FindWindow(source, address.Block) is { } window)
        {
            _block.Append(window.Bytes.Bytes.AsSpan((int)(address.Offset - window.Offset), address.StoredBytes));
        }
        else
        {
            source.Read(address.Offset, _block.Extend(address.StoredBytes), isMetered: !isBackground);
        }

        return source.Unseal(_block.Bytes, address.Offset, _block);
    }

    public void Dispose()
    {
        foreach (var window in _windows.Values)
        {
            window.Bytes.Dispose();
        }

        _windows.Clear();
        _block.Dispose();
        _whole.Dispose();
    }

    private void Copy(Table source, ValueAddress address, Span<byte> target)
    {
        var isCached = !isBackground && _values++ < CachedValues;
        if (isBackground || !source.TryCopyCached(address, target))
        {
            Read(source, address).CopyTo(target);
            if (isCached)
            {
                source.Cache(address, target);
            }
        }
    }

    /// <summary>Returns a window that holds a block, or null if the block should be read alone.</summary>
    private Window? FindWindow(Table source, BlockHandle block)
    {
        if (!_windows.TryGetValue(source, out var window))
        {
            if (_windows.Count < MaxWindows)
            {
                _windows.Add(source, new Window { LastOffset = block.Offset });
            }

            return null;
        }

        var distance = block.Offset - window.LastOffset;
        window.LastOffset = block.Offset;
        if (block.Offset >= window.Offset && block.End <= window.Offset + window.Bytes.Length)
        {
            return window;
        }

        if (Math.Abs(distance) > MinReadAheadBytes || block.Length > MinReadAheadBytes)
        {
            return null;
        }

        var length = (int)Math.Min(window.ReadAheadBytes, distance < 0 ? block.End : source.Bytes - block.Offset);
        window.Offset = distance < 0 ? block.End - length : block.Offset;
        window.ReadAheadBytes = Math.Min(2 * window.ReadAheadBytes, MaxReadAheadBytes);

        // The window stays empty if the read fails.
        window.Bytes.Truncate(0);
        var bytes = window.Bytes.Extend(length);
        window.Bytes.Truncate(0);
        source.Read(window.Offset, bytes, isMetered: !isBackground);
        window.Bytes.Truncate(length);
        return window;
    }

    private sealed class Window
    {
        public PooledBuffer Bytes { get; } = new();

        public long Offset { get; set; }

        /// <summary>The position of the last value that was read from the source.</summary>
        public long LastOffset { get; set; }

        public int ReadAheadBytes { get; set; } = MinReadAheadBytes;
    }
}
