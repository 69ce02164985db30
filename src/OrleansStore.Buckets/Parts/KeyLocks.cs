using OrleansStore.Buckets.Leases;

namespace OrleansStore.Buckets.Parts;

/// <summary>Read and write locks on the keys and ranges that transactions use, whether or not the records exist.</summary>
/// <remarks>No result depends on iteration order, so all replicas agree.</remarks>
internal sealed class KeyLocks
{
    private readonly Dictionary<StoreKey, (int Readers, int Writers)> _keys = [];

    // The ranges that are read or deleted. Few transactions have one.
    private readonly List<(KeyRange Keys, bool IsWritten)> _ranges = [];

    public bool IsEmpty => _keys.Count == 0 && _ranges.Count == 0;

    public void Add(Transaction transaction) => Count(transaction, 1);

    public void Remove(Transaction transaction) => Count(transaction, -1);

    /// <summary>Adds a key that is being changed, or was.</summary>
    public void AddChange(StoreKey key) => CountKey(key, 0, 1);

    public void Clear()
    {
        _keys.Clear();
        _ranges.Clear();
    }

    /// <summary>Whether a transaction would read a write-locked key, or write a key that has any lock.</summary>
    public bool Blocks(Transaction transaction)
    {
        if (IsEmpty)
        {
            return false;
        }

        if (transaction.Ordered is { } ordered)
        {
            // The records of a lease can have any key, so the end of a lease waits for all locks.
            return ordered.EndsLeases || ordered.ListRanges().Any(use => use.IsChanged ? AreLocked(use.Range) : AreWritten(use.Range));
        }

        foreach (var guard in transaction.Guards)
        {
            if (guard.Kind == GuardKind.CompareRange ? AreWritten(guard.Keys) : IsWritten(guard.Key))
            {
                return true;
            }
        }

        foreach (var operation in transaction.AllOperations)
        {
            if (Blocks(operation))
            {
                return true;
            }
        }

        return false;
    }

    public bool IsWritten(StoreKey key) => (_keys.TryGetValue(key, out var locks) && locks.Writers > 0) || (_ranges.Count > 0 && IsInDeletedRange(key));

    public bool IsLocked(StoreKey key) => _keys.ContainsKey(key) || (_ranges.Count > 0 && IsInLockedRange(key));

    /// <summary>Whether a key of a range is being changed.</summary>
    public bool AreWritten(KeyRange range)
    {
        foreach (var (key, locks) in _keys)
        {
            if (locks.Writers > 0 && range.Contains(key))
            {
                return true;
            }
        }

        return _ranges.Exists(locked => locked.IsWritten && Overlap(locked.Keys, range));
    }

    /// <summary>Whether a key can be in both ranges.</summary>
    public static bool Overlap(KeyRange left, KeyRange right) =>
        left.Namespace == right.Namespace && !left.IsEmpty && !right.IsEmpty && StartsBeforeEnd(left, right) && StartsBeforeEnd(right, left);

    private static bool StartsBeforeEnd(KeyRange range, KeyRange other) => other.End.IsEmpty || range.Start.Span.SequenceCompareTo(other.End.Span) < 0;

    private bool IsInLockedRange(StoreKey key) => _ranges.Exists(locked => locked.Keys.Contains(key));

    private bool IsInDeletedRange(StoreKey key) => _ranges.Exists(locked => locked.IsWritten && locked.Keys.Contains(key));

    private bool Blocks(Operation operation) => operation.Kind switch
    {
        OperationKind.Get => IsWritten(operation.Key),
        OperationKind.GetRange => AreWritten(operation.Keys),
        OperationKind.DeleteRange => AreLocked(operation.Keys),

        // System records are locked only against removal: a lock or lease must not end while a prepared transaction depends on it.
        OperationKind.Put or OperationKind.Lock when operation.Key.Namespace == NamespaceId.System => false,

        // A step on a version of a file may change its name.
        _ => IsLocked(VersionKeys.NameOf(operation.Key)),
    };

    private bool AreLocked(KeyRange range) => _keys.Keys.Any(range.Contains) || _ranges.Exists(locked => Overlap(locked.Keys, range));

    private void Count(Transaction transaction, int change)
    {
        foreach (var guard in transaction.Guards)
        {
            if (guard.Kind == GuardKind.CompareRange)
            {
                CountRange(guard.Keys, isWritten: false, change);
            }
            else
            {
                CountKey(guard.Key, change, 0);
            }
        }

        foreach (var operation in transaction.AllOperations)
        {
            if (operation.Kind is OperationKind.GetRange or OperationKind.DeleteRange)
            {
                CountRange(operation.Keys, isWritten: !operation.IsRead, change);
            }
            else if (operation.IsRead)
            {
                CountKey(operation.Key, change, 0);
            }
            else
            {
                CountKey(operation.Key, 0, change);
            }

            if (operation.Owner is { Kind: RecordOwnerKind.Lease } owner)
            {
                // Lock the lease too. A record attached to a lease that has ended would never be deleted.
                CountKey(new LeaseId(owner.Id).Key, change, 0);
                CountKey(LeaseReference.KeyOf(new LeaseId(owner.Id)), change, 0);
            }
        }
    }

    private void CountRange(KeyRange range, bool isWritten, int change)
    {
        if (change > 0)
        {
            _ranges.Add((range, isWritten));
        }
        else
        {
            _ranges.Remove((range, isWritten));
        }
    }

    private void CountKey(StoreKey key, int readers, int writers)
    {
        var locks = _keys.GetValueOrDefault(key);
        locks = (locks.Readers + readers, locks.Writers + writers);
        if (locks == default)
        {
            _keys.Remove(key);
        }
        else
        {
            _keys[key] = locks;
        }
    }
}
