using System.Diagnostics.CodeAnalysis;
using System.Runtime.InteropServices;

namespace OrleansStore;

/// <summary>Tracks the writes and reads that a caller has seen. A read with this position sees at least that state, whichever replica serves it.</summary>
/// <remarks>
/// <para>Each response advances the position. <see cref="ToString"/> returns a token from which other callers can continue, through any datacenter. The
/// position guarantees nothing for buckets that were not read or written.</para>
/// <para>A token has at most <see cref="MaxTextLength"/> characters. If not all buckets fit, the least recently seen ones are dropped. Reads of any bucket that
/// is not in the token are then linearizable.</para>
/// <para>Safe for concurrent use.</para>
/// </remarks>
public sealed class StorePosition
{
    /// <summary>The maximum number of characters of a token.</summary>
    public const int MaxTextLength = 1024;

    // The log index seen in each bucket, with the most recently seen bucket last. This list is also the lock for all fields.
    private readonly List<(BucketId Bucket, LogIndex Index)> _seen = new(1);
    private StoreId _store;
    private bool _hasForgotten;
    private int _bytes;

    // Invariant: it is reset whenever a bucket is forgotten, even one that is not listed. So the same instance proves that none was.
    private string? _text;

    /// <summary>Whether buckets were dropped from the position. Reads of buckets that it does not list must then be linearizable.</summary>
    public bool HasForgotten
    {
        get
        {
            lock (_seen)
            {
                return _hasForgotten;
            }
        }
    }

    /// <summary>Parses one token, or merges several comma-separated tokens.</summary>
    /// <param name="text">The tokens.</param>
    /// <param name="position">The merged position, if the result is true.</param>
    /// <returns>False if a token is invalid or truncated, or if the tokens come from different stores.</returns>
    public static bool TryParse([NotNullWhen(true)] string? text, [NotNullWhen(true)] out StorePosition? position)
    {
        position = null;
        if (string.IsNullOrEmpty(text))
        {
            return false;
        }

        var result = new StorePosition();
        foreach (var part in text.AsSpan().Split(','))
        {
            if (!result.TryAdd(text.AsSpan()[part]))
            {
                return false;
            }
        }

        position = result;
        return true;
    }

    /// <summary>Merges a token into this position. A bucket that was dropped stays dropped, because the token may be older than what was seen there.</summary>
    /// <param name="token">One token.</param>
    /// <returns>False if the token is invalid or belongs to another store. The position is then unchanged.</returns>
    public bool TryAdd(ReadOnlySpan<char> token) => TryAdd(token, sent: null);

    /// <summary>Merges the token of a response. It lists dropped buckets again only if its request knew of everything that was dropped.</summary>
    /// <param name="token">One token.</param>
    /// <param name="sent">The very string that <see cref="ToString"/> returned for the request, before it was sent; null if it carried none.</param>
    internal bool TryAdd(ReadOnlySpan<char> token, string? sent)
    {
        if (!PositionToken.TryDecode(token, out var content))
        {
            return false;
        }

        lock (_seen)
        {
            if (_store != StoreId.None && _store != content.Store)
            {
                return false;
            }

            _store = content.Store;
            var mayList = !_hasForgotten || (content.HasForgotten && sent is { Length: > 0 } && ReferenceEquals(sent, _text));
            DropOmitted(content);

            // All indexes are compared first, because adding one bucket can push out another.
            var (merged, count) = (content.Seen, 0);
            for (var i = 0; i < merged.Count; i++)
            {
                var ((bucket, index), known) = (merged[i], IndexOf(merged[i].Bucket));
                if (known >= 0 || mayList)
                {
                    merged[count++] = (bucket, known >= 0 && _seen[known].Index > index ? _seen[known].Index : index);
                }
            }

            for (var i = 0; i < count; i++)
            {
                Add(merged[i].Bucket, merged[i].Index);
            }

            return true;
        }
    }

    /// <summary>Binds the position to a store. The store calls this before it uses the position.</summary>
    /// <param name="store">The store.</param>
    /// <exception cref="StoreException">
    /// The position belongs to another store, or predates a restore of this store. Or the store is not known yet, which is transient.
    /// </exception>
    public void Bind(StoreId store)
    {
        if (!TryBind(store))
        {
            throw store == StoreId.None
                ? new StoreException(ErrorCode.Unavailable, "This silo has not found its store yet. Try again with the same position.", isTransient: true)
                : new StoreException(
                    ErrorCode.BadRequest,
                    "The position comes from another store, or from before this store was restored. Repeat the read without the position.");
        }
    }

    /// <summary>Binds the position to a store, unless it belongs to another one.</summary>
    internal bool TryBind(StoreId store)
    {
        lock (_seen)
        {
            if (_store == StoreId.None)
            {
                (_store, _text) = (store, null);
            }

            return _store == store;
        }
    }

    /// <summary>Records the log index that was seen in a bucket. If the bucket was dropped, the index must cover everything that was seen there.</summary>
    /// <param name="bucket">The bucket.</param>
    /// <param name="index">The applied index at the time of the response; <see cref="LogIndex.None"/> if it is unknown.</param>
    public void Note(BucketId bucket, LogIndex index)
    {
        lock (_seen)
        {
            if (index != LogIndex.None)
            {
                Add(bucket, index);
                return;
            }

            // The index that the caller saw is unknown, so only a linearizable read is sure to include it.
            Remove(IndexOf(bucket));
            (_hasForgotten, _text) = (true, null);
        }
    }

    /// <summary>As <see cref="Note"/> for many buckets, with one pass over the position.</summary>
    /// <param name="buckets">Distinct buckets in ascending order.</param>
    /// <param name="indexes">Their indexes. Those that are missing at the end are unknown.</param>
    internal void NoteAll(ReadOnlySpan<BucketId> buckets, ReadOnlySpan<LogIndex> indexes)
    {
        lock (_seen)
        {
            var earlier = _seen.Count;
            _seen.EnsureCapacity(earlier + buckets.Length);
            for (var i = 0; i < buckets.Length; i++)
            {
                _seen.Add((buckets[i], i < indexes.Length ? indexes[i] : LogIndex.None));
            }

            var all = CollectionsMarshal.AsSpan(_seen);
            foreach (ref var old in all[..earlier])
            {
                if (buckets.BinarySearch(old.Bucket) is >= 0 and var place)
                {
                    // Invariant: an index never decreases, although responses can arrive out of order.
                    ref var index = ref all[earlier + place].Index;
                    (index, old.Index) = (index != LogIndex.None && old.Index > index ? old.Index : index, LogIndex.None);
                }
            }

            _hasForgotten |= indexes.Length < buckets.Length || indexes.Contains(LogIndex.None);
            _seen.RemoveAll(static each => each.Index == LogIndex.None);
            KeepLatest();
        }
    }

    /// <summary>
    /// Clears the position, so that the next read of each bucket is linearizable. Call this after learning of changes in another way, such as by acquiring a
    /// lock.
    /// </summary>
    public void Forget()
    {
        lock (_seen)
        {
            _seen.Clear();
            (_bytes, _hasForgotten, _text) = (0, true, null);
        }
    }

    /// <summary>Returns the log index that a replica must have applied to serve a read.</summary>
    /// <param name="bucket">The bucket.</param>
    /// <returns>
    /// <see cref="LogIndex.None"/> if the bucket was never seen; null if it may have been dropped, in which case the read must be linearizable.
    /// </returns>
    public LogIndex? Find(BucketId bucket)
    {
        lock (_seen)
        {
            foreach (var (seen, index) in _seen)
            {
                if (seen == bucket)
                {
                    return index;
                }
            }

            return _hasForgotten ? null : LogIndex.None;
        }
    }

    /// <summary>As <see cref="Find(BucketId)"/>, but null if the caller has seen a child of the bucket that the reader does not know.</summary>
    /// <param name="bucket">The bucket.</param>
    /// <param name="bits">The number of hash bits that select it, as far as the reader knows. The numbers of its later children end with the same bits.</param>
    internal LogIndex? Find(BucketId bucket, int bits)
    {
        lock (_seen)
        {
            foreach (var (seen, _) in _seen)
            {
                if (seen != bucket && seen.Keyspace == bucket.Keyspace && seen.Number % (1u << bits) == bucket.Number)
                {
                    return null;
                }
            }

            return Find(bucket);
        }
    }

    /// <summary>The token: letters, digits, <c>-</c> and <c>_</c>; empty if nothing was seen.</summary>
    public override string ToString()
    {
        lock (_seen)
        {
            return _text ??= _store == StoreId.None || (_seen.Count == 0 && !_hasForgotten)
                ? ""
                : PositionToken.Encode(new PositionToken.Content(_store, _hasForgotten, _seen), _bytes);
        }
    }

    /// <summary>Drops the buckets that a partial token omits, because its response may have shown a later state of them.</summary>
    private void DropOmitted(PositionToken.Content content)
    {
        if (!content.HasForgotten)
        {
            return;
        }

        (_hasForgotten, _text) = (true, null);
        var listed = content.Seen.Select(static each => each.Bucket).ToHashSet();
        for (var place = _seen.Count - 1; place >= 0; place--)
        {
            if (!listed.Contains(_seen[place].Bucket))
            {
                Remove(place);
            }
        }
    }

    /// <summary>Counts the bytes again, and drops the least recently seen buckets that do not fit into a token.</summary>
    private void KeepLatest()
    {
        var first = _seen.Count;
        for (_bytes = 0; first > 0; first--)
        {
            var size = PositionToken.SizeOf(_seen[first - 1].Bucket, _seen[first - 1].Index);
            if (_bytes + size > PositionToken.MaxSeenBytes)
            {
                break;
            }

            _bytes += size;
        }

        _seen.RemoveRange(0, first);
        (_hasForgotten, _text) = (_hasForgotten || first > 0, null);
    }

    private void Add(BucketId bucket, LogIndex index)
    {
        var known = IndexOf(bucket);
        if (known >= 0 && known == _seen.Count - 1 && _seen[known].Index >= index)
        {
            return;
        }

        // Invariant: an index never decreases, although responses can arrive out of order.
        var highest = known >= 0 && _seen[known].Index > index ? _seen[known].Index : index;
        Remove(known);
        _seen.Add((bucket, highest));
        _bytes += PositionToken.SizeOf(bucket, highest);
        _text = null;
        while (_bytes > PositionToken.MaxSeenBytes)
        {
            Remove(0);
            _hasForgotten = true;
        }
    }

    private int IndexOf(BucketId bucket)
    {
        var place = _seen.Count - 1;
        while (place >= 0 && _seen[place].Bucket != bucket)
        {
            place--;
        }

        return place;
    }

    private void Remove(int place)
    {
        if (place >= 0)
        {
            _bytes -= PositionToken.SizeOf(_seen[place].Bucket, _seen[place].Index);
            _seen.RemoveAt(place);
        }
    }
}
