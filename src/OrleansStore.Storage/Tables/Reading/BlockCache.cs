using OrleansStore.Storage.Tables.Format;
using OrleansStore.Tables;

namespace OrleansStore.Storage.Tables.Reading;

/// <summary>The verified and decrypted blocks of a silo's tables, evicted by the CLOCK algorithm. Safe for concurrent use.</summary>
/// <remarks>
/// An index block serves a hundred times as many keys as a data block, so data blocks are evicted first until they have only an eighth of the capacity.
/// The copies of the <see cref="EntryCache"/> are next. They are made only while the cache is nearly full, because the blocks suffice until then.
/// Small separated values are always kept as such copies, because a page for each would burden the garbage collector.
/// The next miss reuses the page and the buffer of an evicted block, so a full cache leaves no work for the garbage collector.
/// </remarks>
internal sealed class BlockCache
{
    private const int MinDataShareDivisor = 8;
    private const int MaxFreePages = 64;

    // The objects of a page, and its entry in the dictionary.
    private const int PageOverheadBytes = 288;

    // Guards the fields below, and the lists of the owners.
    private readonly Lock _gate = new();
    private readonly Dictionary<Address, Page> _pages = [];
    private readonly LinkedList<Page> _indexClock = [];
    private readonly LinkedList<Page> _dataClock = [];
    private readonly Stack<Page> _free = [];
    private readonly EntryCache _entries = new();
    private long _capacityBytes = 32 << 20;
    private long _dataBytes;
    private long _pageBytes;
    private long _lastOwner;

    public long CapacityBytes
    {
        get => Volatile.Read(ref _capacityBytes);
        set
        {
            ArgumentOutOfRangeException.ThrowIfNegative(value);
            lock (_gate)
            {
                _capacityBytes = value;
                Shrink();
            }
        }
    }

    public long Bytes => _pageBytes + _entries.Bytes;

    public long Hits { get; private set; }

    /// <summary>Returns the identity of a table in the cache. Unlike a name, it is never used again.</summary>
    public Owner CreateOwner() => new(Interlocked.Increment(ref _lastOwner), []);

    /// <summary>Returns a cached block, which the caller must dispose of, or null. A probe does not count as a hit.</summary>
    public Page? Find(Owner owner, long offset, bool isProbe = false)
    {
        lock (_gate)
        {
            if (_pages.TryGetValue(new Address(owner.Id, offset), out var page))
            {
                Hits += isProbe ? 0 : 1;
                page.WasUsed = true;
                page.Retain();
            }

            return page;
        }
    }

    /// <summary>Returns an empty page, which the caller must dispose of.</summary>
    public Page Rent()
    {
        lock (_gate)
        {
            var page = _free.TryPop(out var free) ? free : new Page(this);
            page.Retain();
            return page;
        }
    }

    /// <summary>Shares a page that the caller has filled, unless it is too large or another reader was faster.</summary>
    public void Add(Owner owner, long offset, Page page, bool isIndex)
    {
        lock (_gate)
        {
            (page.Address, page.WasUsed) = (new Address(owner.Id, offset), false);
            if (page.Buffer.Capacity <= _capacityBytes / MinDataShareDivisor && _pages.TryAdd(page.Address, page))
            {
                page.Retain();
                owner.Pages.AddLast(page.InOwner);
                (isIndex ? _indexClock : _dataClock).AddLast(page.InClock);
                Account(page, sign: 1);
                Shrink();
            }
        }
    }

    /// <summary>Decodes the copy of an entry, if there is one. A probe has no decoder, and does not count as a hit.</summary>
    public bool TryFindEntry(Owner owner, ulong hash, ReadOnlySpan<byte> key, EntryDecoder? decode, out byte[]? entry)
    {
        lock (_gate)
        {
            var isFound = _entries.TryFind(owner.Id, hash, key, out var value);
            entry = isFound ? decode?.Invoke(key, value) : null;
            Hits += entry is null ? 0 : 1;
            return isFound;
        }
    }

    /// <summary>Copies an entry that was read, or renews the copy of one that is being written to a new table.</summary>
    public void PutEntry(Owner owner, ulong hash, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, bool wasRead)
    {
        lock (_gate)
        {
            if ((wasRead && Bytes > _capacityBytes - (_capacityBytes / MinDataShareDivisor)) || _entries.Contains(hash))
            {
                _entries.Put(owner.Id, hash, key, value);
                Shrink();
            }
        }
    }

    /// <summary>Copies a separated value, if it is cached. A probe has an empty target, and does not count as a hit.</summary>
    public bool TryCopyValue(Owner owner, ValueAddress address, Span<byte> target)
    {
        if (address.Length > EntryCache.MaxValueBytes)
        {
            using var page = Find(owner, address.Offset, isProbe: target.IsEmpty);
            page?.Content.AsSpan(0, target.Length).CopyTo(target);
            return page is not null;
        }

        lock (_gate)
        {
            if (!_entries.TryFind(owner.Id, HashOf(owner, address), key: [], out var value))
            {
                return false;
            }

            value[..target.Length].CopyTo(target);
            Hits += target.IsEmpty ? 0 : 1;
            return true;
        }
    }

    /// <summary>Keeps a separated value. If the caller has read it into a page, a large one needs no copy.</summary>
    public void PutValue(Owner owner, ValueAddress address, ReadOnlySpan<byte> value, Page? filled)
    {
        if (address.Length <= EntryCache.MaxValueBytes)
        {
            lock (_gate)
            {
                _entries.Put(owner.Id, HashOf(owner, address), key: [], value);
                Shrink();
            }
        }
        else if (filled is not null)
        {
            Add(owner, address.Offset, filled, isIndex: false);
        }
        else if (address.Length <= CapacityBytes / MinDataShareDivisor)
        {
            using var page = Rent();
            page.Buffer.Append(value);
            page.Content = page.Buffer.Bytes;
            Add(owner, address.Offset, page, isIndex: false);
        }
    }

    public void RemoveAll(Owner owner)
    {
        lock (_gate)
        {
            while (owner.Pages.First is { } first)
            {
                Evict(first.Value);
            }
        }
    }

    // No two offsets of one table have the same hash, so the copy of a value needs no key.
    private static ulong HashOf(Owner owner, ValueAddress address) => ((ulong)address.Offset + ((ulong)owner.Id << 40)) * 0x9E37_79B9_7F4A_7C15;

    private void Shrink()
    {
        while (Bytes > _capacityBytes)
        {
            var clock = _dataBytes > _capacityBytes / MinDataShareDivisor ? _dataClock : _indexClock;
            if (clock == _indexClock && !_entries.IsEmpty)
            {
                _entries.Evict();
                continue;
            }

            var page = clock.First!.Value;
            if (page.WasUsed)
            {
                page.WasUsed = false;
                clock.RemoveFirst();
                clock.AddLast(page.InClock);
            }
            else
            {
                Evict(page);
            }
        }
    }

    private void Evict(Page page)
    {
        Account(page, sign: -1);
        _pages.Remove(page.Address);
        page.InClock.List!.Remove(page.InClock);
        page.InOwner.List!.Remove(page.InOwner);
        page.Dispose();
    }

    private void Account(Page page, int sign)
    {
        var bytes = sign * (page.Buffer.Capacity + PageOverheadBytes);
        _pageBytes += bytes;
        _dataBytes += page.InClock.List == _dataClock ? bytes : 0;
    }

    private void Recycle(Page page)
    {
        page.Buffer.Dispose();
        page.Content = default;
        lock (_gate)
        {
            if (_free.Count < MaxFreePages)
            {
                _free.Push(page);
            }
        }
    }

    internal readonly record struct Owner(long Id, LinkedList<Page> Pages);

    internal readonly record struct Address(long Owner, long Offset);

    /// <summary>One block in memory. The cache and each reader hold a reference. A reference that is abandoned only prevents the reuse of the page.</summary>
    internal sealed class Page : IDisposable
    {
        private readonly BlockCache _cache;
        private int _references;

        public Page(BlockCache cache) => (_cache, InClock, InOwner) = (cache, new(this), new(this));

        public PooledBuffer Buffer { get; } = new();

        public ArraySegment<byte> Content { get; set; }

        public Address Address { get; set; }

        public bool WasUsed { get; set; }

        public LinkedListNode<Page> InClock { get; }

        public LinkedListNode<Page> InOwner { get; }

        public void Retain() => Interlocked.Increment(ref _references);

        /// <summary>Releases one reference.</summary>
        public void Dispose()
        {
            if (Interlocked.Decrement(ref _references) == 0)
            {
                _cache.Recycle(this);
            }
        }
    }
}
