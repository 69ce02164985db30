namespace OrleansStore.Client.Caches;

/// <summary>The records of a near cache, the most recently read first. Safe for concurrent use.</summary>
/// <remarks>
/// An entry is created before its read is sent. A change that arrives before the response therefore removes the entry, and the late response is not cached.
/// </remarks>
internal sealed class CacheTable(NearCacheOptions options)
{
    // The approximate size of an entry with its task, its record and its nodes in the list and the dictionary.
    private const int EntryOverheadBytes = 400;

    private readonly Lock _gate = new();
    private readonly Dictionary<StoreKey, LinkedListNode<Entry>> _entries = [];
    private readonly LinkedList<Entry> _byUse = new();
    private bool _isOpen;

    public long Bytes { get; private set; }

    /// <summary>Removes all entries.</summary>
    /// <param name="isOpen">Whether a watch reports every change from now on. Without a watch, nothing is cached.</param>
    public void Reset(bool isOpen)
    {
        lock (_gate)
        {
            _entries.Clear();
            _byUse.Clear();
            (Bytes, _isOpen) = (0, isOpen);
        }
    }

    /// <summary>Returns the entry of a key if its read is recent enough, or creates one that the caller must fill. Returns null while caching is off.</summary>
    public Entry? Take(StoreKey key, TimeSpan maxAge, out bool isNew)
    {
        lock (_gate)
        {
            isNew = !_entries.TryGetValue(key, out var node) || options.Time.GetElapsedTime(node.Value.AskedAt) > maxAge;
            if (!_isOpen)
            {
                return null;
            }

            if (isNew)
            {
                Remove(key);
                var entry = new Entry(new StoreKey(key.Namespace, key.Bytes.ToArray()), options.Time.GetTimestamp());
                _entries.Add(entry.Key, _byUse.AddFirst(entry));
                Grow(entry, EntryOverheadBytes + key.Bytes.Length);
                return entry;
            }

            _byUse.Remove(node!);
            _byUse.AddFirst(node!);
            return node!.Value;
        }
    }

    /// <summary>Ends the read of an entry.</summary>
    public void Fill(Entry entry, bool isRead, StoreItem? item)
    {
        lock (_gate)
        {
            if (_entries.GetValueOrDefault(entry.Key)?.Value == entry)
            {
                var bytes = item?.Value.Length ?? 0;
                if (isRead && entry.Bytes + bytes <= options.MaxBytes)
                {
                    Grow(entry, bytes);
                }
                else
                {
                    Remove(entry.Key);
                }
            }
        }

        entry.Answer.SetResult((isRead, item));
    }

    public void Remove(StoreKey key)
    {
        lock (_gate)
        {
            if (_entries.Remove(key, out var node))
            {
                _byUse.Remove(node);
                Bytes -= node.Value.Bytes;
            }
        }
    }

    private void Grow(Entry entry, long bytes)
    {
        entry.Bytes += bytes;
        Bytes += bytes;
        while (Bytes > options.MaxBytes)
        {
            Remove(_byUse.Last!.Value.Key);
        }
    }

    internal sealed class Entry(StoreKey key, long askedAt)
    {
        public StoreKey Key => key;

        public long AskedAt => askedAt;

        public long Bytes { get; set; }

        public TaskCompletionSource<(bool IsRead, StoreItem? Item)> Answer { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
