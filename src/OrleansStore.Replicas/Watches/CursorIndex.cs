namespace OrleansStore.Service.Watches;

/// <summary>Finds the cursors whose range contains a key. Not thread-safe.</summary>
/// <remarks>Watches of a key or a prefix are found by hashing, so their number does not slow down a write. Other ranges are tested one by one.</remarks>
internal sealed class CursorIndex
{
    private readonly Dictionary<StoreKey, HashSet<WatchCursor>> _ofKeys = [];
    private readonly Dictionary<StoreKey, HashSet<WatchCursor>> _ofPrefixes = [];
    private readonly Dictionary<KeyRange, HashSet<WatchCursor>> _ofRanges = [];

    // The number of cursors in _ofPrefixes for each length of a prefix.
    private readonly Dictionary<int, int> _prefixLengths = [];

    public IEnumerable<WatchCursor> All => _ofKeys.Values.Concat(_ofPrefixes.Values).Concat(_ofRanges.Values).SelectMany(static cursors => cursors);

    public void Add(WatchCursor cursor)
    {
        var range = cursor.Watch.Range;
        if (!IsPrefix(range))
        {
            _ = range.IsOneKey ? Add(_ofKeys, StartOf(range), cursor) : Add(_ofRanges, range, cursor);
        }
        else if (Add(_ofPrefixes, StartOf(range), cursor))
        {
            _prefixLengths[range.Start.Length] = _prefixLengths.GetValueOrDefault(range.Start.Length) + 1;
        }
    }

    /// <summary>Removes a cursor. Does nothing if it was never added.</summary>
    public void Remove(WatchCursor cursor)
    {
        var range = cursor.Watch.Range;
        if (!IsPrefix(range))
        {
            _ = range.IsOneKey ? Remove(_ofKeys, StartOf(range), cursor) : Remove(_ofRanges, range, cursor);
        }
        else if (Remove(_ofPrefixes, StartOf(range), cursor) && --_prefixLengths[range.Start.Length] == 0)
        {
            _prefixLengths.Remove(range.Start.Length);
        }
    }

    /// <summary>Adds the sets of cursors that a revision concerns to <paramref name="found"/>.</summary>
    public void Find(RevisionChanges revision, HashSet<HashSet<WatchCursor>> found)
    {
        foreach (var change in revision.Changes)
        {
            if (_ofKeys.TryGetValue(change.Key, out var cursors))
            {
                found.Add(cursors);
            }

            foreach (var length in _prefixLengths.Keys)
            {
                if (length <= change.Key.Bytes.Length && _ofPrefixes.TryGetValue(new StoreKey(change.Key.Namespace, change.Key.Bytes[..length]), out cursors))
                {
                    found.Add(cursors);
                }
            }
        }

        foreach (var (range, cursors) in _ofRanges)
        {
            foreach (var change in revision.Changes)
            {
                if (range.Contains(change.Key))
                {
                    found.Add(cursors);
                    break;
                }
            }
        }
    }

    private static bool IsPrefix(KeyRange range) =>
        range.Start.Length is > 0 and <= StoreLimits.MaxKeyBytes && range == KeyRange.Of(range.Namespace, range.Start);

    private static StoreKey StartOf(KeyRange range) => new(range.Namespace, range.Start);

    private static bool Add<TKey>(Dictionary<TKey, HashSet<WatchCursor>> sets, TKey key, WatchCursor cursor)
        where TKey : notnull => (sets.TryGetValue(key, out var cursors) ? cursors : sets[key] = []).Add(cursor);

    private static bool Remove<TKey>(Dictionary<TKey, HashSet<WatchCursor>> sets, TKey key, WatchCursor cursor)
        where TKey : notnull => sets.TryGetValue(key, out var cursors) && cursors.Remove(cursor) && (cursors.Count > 0 || sets.Remove(key));
}
