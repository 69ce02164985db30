using System.Collections.ObjectModel;
using OrleansStore.Storage.Encryption;
using OrleansStore.Storage.Files;
using OrleansStore.Storage.Tables.Format;
using OrleansStore.Tables;

namespace OrleansStore.Storage.Tables.Reading;

/// <summary>Reads the blocks of one stored table. Safe for concurrent use.</summary>
/// <remarks>Reads throw <see cref="CorruptionException"/> if the table is damaged or missing, and <see cref="StoreException"/> if the medium fails.</remarks>
internal sealed class Table(ReadContext context, TableName name, string location, Func<IBlockingFile> open)
{
    // EIO, as .NET reports it. One may be a passing fault, but repeated ones mean a bad sector.
    private const int DeviceError = 5;
    private const int MaxDeviceErrors = 2;

    private readonly BlockCache.Owner _pages = context.Cache.CreateOwner();
    private readonly OpenFiles.Slot _file = new(open);
    private Head? _head;
    private int _deviceErrors;

    public TableName Name => name;

    /// <summary>The damage that a read has found, if any.</summary>
    public CorruptionException? Damage { get; private set; }

    /// <summary>Whether the table is loaded, and no read has found damage.</summary>
    public bool IsSound => _head is not null && Damage is null;

    /// <summary>The stored size; 0 until the table is loaded.</summary>
    public long Bytes => _head?.Bytes ?? 0;

    /// <summary>The size without compression. Space is planned by it, because a copy may not compress as well, and a snapshot is not compressed.</summary>
    public long UncompressedBytes => Bytes + (_head?.Root.SavedBytes ?? 0);

    /// <summary>The size that the table would have without compression, if each entry held its own value.</summary>
    public long InlineBytes => UncompressedBytes - Values.HeldUncompressedBytes + Values.ReferencedLength;

    /// <summary>Null until the table is loaded.</summary>
    public uint? KeyId => _head?.Seal.KeyId;

    /// <summary>The root, which is read if the table is not loaded yet.</summary>
    public TableRoot Root => (_head ?? LoadHead()).Root;

    /// <summary>The separated values of the table; none until it is loaded.</summary>
    public ValueTotals Values => _head?.Root.Values ?? ValueTotals.None;

    /// <summary>The tables of the bucket by their numbers. The catalog replaces the whole dictionary when they change.</summary>
    public IReadOnlyDictionary<ulong, Table> Siblings { get; set; } = ReadOnlyDictionary<ulong, Table>.Empty;

    /// <summary>Whether the bucket has all tables that the loaded root refers to.</summary>
    public bool HasAllSources => Values.Sources.IsEmpty || Values.Sources.All(source => FindSource(source.Table) is not null);

    /// <summary>Returns some tables, and the present ones that hold their separated values.</summary>
    public static Table[] WithSources(Table[] tables) => Array.TrueForAll(tables, static table => table.Values.Sources.IsEmpty)
        ? tables
        : [.. tables.Union(tables.SelectMany(static table => table.Values.Sources.Select(each => table.FindSource(each.Table))).OfType<Table>())];

    /// <summary>Returns a table that holds separated values of this one. Only a reader without a pin can find it deleted.</summary>
    public Table SourceOf(ulong number) => FindSource(number)
        ?? throw new StoreException(ErrorCode.Unavailable, $"Table {number}, which holds values of {location}, was deleted during a read.", isTransient: true);

    /// <inheritdoc cref="SourceOf(ulong)"/>
    public Table SourceOf(ValueAddress address) => SourceOf(address.Table);

    /// <summary>Loads a table that was just written, without reading it.</summary>
    public void Load(TableRoot root, BlockSeal seal, long bytes) => _head = new Head(root, seal, bytes);

    /// <summary>Reads the root unless it is in memory, and reports any known damage again.</summary>
    public void Load() => _ = Damage is null ? Root : throw Report(Damage);

    /// <summary>Reads the footer and the root from the device, and makes later reads reach the device too.</summary>
    public void VerifyHead()
    {
        Load();

        // The file is opened again, because an open one stays readable after it has been deleted.
        var fresh = new OpenFiles.Slot(open) { IsClosed = true };
        ReadHead(fresh, dropsCache: true).Seal.Dispose();
    }

    /// <inheritdoc cref="BlockCache.Find"/>
    public BlockCache.Page? FindCached(BlockHandle block, bool isProbe = false) => context.Cache.Find(_pages, block.Offset, isProbe);

    /// <inheritdoc cref="BlockCache.TryFindEntry"/>
    public bool TryFindCached(ReadOnlySpan<byte> key, EntryDecoder? decode, out byte[]? entry) =>
        context.Cache.TryFindEntry(_pages, HashOf(key), key, decode, out entry);

    /// <inheritdoc cref="BlockCache.PutEntry"/>
    public void Cache(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, bool wasRead) => context.Cache.PutEntry(_pages, HashOf(key), key, value, wasRead);

    /// <inheritdoc cref="BlockCache.Add"/>
    public void Cache(BlockHandle block, BlockCache.Page page, bool isIndex) => context.Cache.Add(_pages, block.Offset, page, isIndex);

    /// <inheritdoc cref="BlockCache.TryCopyValue"/>
    public bool TryCopyCached(ValueAddress address, Span<byte> target) => context.Cache.TryCopyValue(_pages, address, target);

    /// <inheritdoc cref="BlockCache.PutValue"/>
    public void Cache(ValueAddress address, ReadOnlySpan<byte> value, BlockCache.Page? page = null) => context.Cache.PutValue(_pages, address, value, page);

    /// <summary>Returns a block from the cache, or reads it into the cache. The caller must dispose of the page.</summary>
    public BlockCache.Page Fetch(BlockHandle block, bool isIndex)
    {
        if (FindCached(block) is not { } page)
        {
            page = ReadPage(block, isMetered: true);
            Cache(block, page, isIndex);
        }

        return page;
    }

    /// <summary>Reads a block past the cache. The caller must dispose of the page.</summary>
    public BlockCache.Page ReadPage(BlockHandle block, bool isMetered)
    {
        var page = context.Cache.Rent();
        Read(block.Offset, page.Buffer.Extend(block.Length), isMetered);
        page.Content = Unseal(page.Buffer.Bytes, block.Offset, page.Buffer);
        return page;
    }

    /// <summary>Fills a buffer with stored bytes.</summary>
    public void Read(long offset, Span<byte> buffer, bool isMetered)
    {
        try
        {
            using var lease = context.Files.Acquire(_file);
            var startedAt = context.Meter.Start();
            ReadExactly(lease.File, offset, buffer);
            if (isMetered)
            {
                context.Meter.Finish(startedAt, buffer.Length);
            }
        }
        catch (Exception failure) when (IsReadFailure(failure))
        {
            throw Translate(failure);
        }
    }

    /// <inheritdoc cref="BlockSeal.Unseal"/>
    public ArraySegment<byte> Unseal(ArraySegment<byte> block, long offset, PooledBuffer buffer)
    {
        try
        {
            return (_head ?? LoadHead()).Seal.Unseal(block, offset, location, buffer);
        }
        catch (Exception failure) when (IsReadFailure(failure))
        {
            throw Translate(failure);
        }
    }

    /// <summary>Frees the file, the cipher and the cached blocks.</summary>
    public void Close()
    {
        context.Files.Close(_file);
        context.Cache.RemoveAll(_pages);
        _head?.Seal.Dispose();
    }

    private static bool IsReadFailure(Exception failure) =>
        failure is CorruptionException or IOException or UnauthorizedAccessException or ObjectDisposedException;

    private Table? FindSource(ulong number) => number == name.Number ? this : Siblings.GetValueOrDefault(number);

    private ulong HashOf(ReadOnlySpan<byte> key) => IndexBlock.HashOf(key) + name.Bucket.Packed;

    private Head LoadHead()
    {
        var head = ReadHead(_file, dropsCache: false);
        if (Interlocked.CompareExchange(ref _head, head, null) is not null)
        {
            head.Seal.Dispose();
        }

        return _head;
    }

    private Head ReadHead(OpenFiles.Slot slot, bool dropsCache)
    {
        try
        {
            using var lease = context.Files.Acquire(slot);
            if (dropsCache)
            {
                lease.File.DropCache();
            }

            var length = lease.File.GetLength();
            var (bytes, offset) = (new byte[TableFooter.SizeBytes], Math.Max(0, length - TableFooter.SizeBytes));
            ReadExactly(lease.File, offset, bytes);
            var footer = TableFooter.Read(bytes, location, offset);
            var seal = new BlockSeal(context.Owner, name, FindKey(footer.KeyId, offset), footer.TableId);
            (bytes, offset) = (new byte[footer.RootBytes], offset - footer.RootBytes);
            ReadExactly(lease.File, offset, bytes);
            using var buffer = new PooledBuffer();
            return new Head(TableRoot.Decode(seal.Unseal(bytes, offset, location, buffer)), seal, length);
        }
        catch (Exception failure) when (IsReadFailure(failure))
        {
            throw Translate(failure);
        }
    }

    private DataKey? FindKey(uint id, long offset)
    {
        var keys = context.Keyring?.State;
        if (id == DataKey.PlaintextId)
        {
            return keys is { AllowsPlaintext: false } ? throw Decryptor.UnexpectedPlaintext(location, offset) : null;
        }

        return keys?.Keys.FirstOrDefault(key => key.Id == id)
            ?? throw new CorruptionException(location, offset, "data with a key of the keyring", $"data with key {id}");
    }

    private void ReadExactly(IBlockingFile file, long offset, Span<byte> buffer)
    {
        if (file.Read(offset, buffer) is var read && read != buffer.Length)
        {
            throw new CorruptionException(location, offset, $"{buffer.Length} bytes", $"{read}, then the end of the table");
        }
    }

    private Exception Translate(Exception failure) => failure switch
    {
        _ when _file.IsClosed => new StoreException(ErrorCode.Unavailable, $"{location} was closed during a read.", isTransient: true, failure),
        CorruptionException damage => Report(damage),
        FileNotFoundException or DirectoryNotFoundException => Report(new CorruptionException(location, 0, "a table", "none")),
        IOException { HResult: DeviceError } when Interlocked.Increment(ref _deviceErrors) > MaxDeviceErrors =>
            Report(new CorruptionException($"{location} cannot be read: {failure.Message}", failure)),
        _ => new StoreException(ErrorCode.Unavailable, $"Reading {location} failed: {failure.Message}", isTransient: true, failure),
    };

    private CorruptionException Report(CorruptionException damage)
    {
        damage.IsInTable = true;
        Damage = damage;
        context.OnDamage(this, damage);
        return damage;
    }

    private sealed record Head(TableRoot Root, BlockSeal Seal, long Bytes);
}
