using OrleansStore.Buckets.Replicas;

namespace OrleansStore.Backup.Cuts;

/// <summary>The keys of a bucket that a backup must read again, each with the kind of record that it had before its first change. Does no IO.</summary>
/// <param name="withCredentials">Whether the backup holds credentials.</param>
/// <param name="maxKeys">The number of keys above which the set is full.</param>
/// <param name="maxBytes">The memory above which it is full.</param>
internal sealed class ChangedKeys(bool withCredentials, long maxKeys, long maxBytes)
{
    private const int EntryBytes = 100;

    private readonly Dictionary<StoreKey, PreviousKind?> _keys = [];
    private long _bytes;

    public int Count => _keys.Count;

    /// <summary>Whether the changes are too many for a layer. The set may then be incomplete.</summary>
    public bool IsFull => _keys.Count > maxKeys || _bytes > maxBytes;

    /// <summary>Whether a file has changed, or any record about its blocks, even one that a backup leaves out.</summary>
    public bool HasFiles { get; private set; }

    /// <summary>Returns the kind of record that a key had before, or null if only the previous backup can tell.</summary>
    public PreviousKind? this[StoreKey key] => _keys[key];

    /// <summary>Adds a change. Changes must be added from the oldest on.</summary>
    public void Add(StoreKey key, PreviousKind? previous)
    {
        HasFiles |= key.Namespace.BelongsToFiles;
        _bytes += BackupContents.Includes(key, withCredentials) && _keys.TryAdd(key, previous) ? EntryBytes + key.Bytes.Length : 0;
    }

    /// <summary>Adds changes that followed all others.</summary>
    public void Add(ChangedKeys later)
    {
        HasFiles |= later.HasFiles;
        foreach (var (key, previous) in later._keys)
        {
            Add(key, previous);
        }
    }

    public List<StoreKey> ToSortedList() => [.. _keys.Keys.Order()];
}
