using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.Identity;
using OrleansStore.Buckets.Tables;
using OrleansStore.Diagnostics;
using OrleansStore.Tables;

namespace OrleansStore.Buckets.StateMachine.Deduplication;

/// <summary>The idempotency keys that a bucket retains, with their results.</summary>
/// <remarks>
/// The table does not know when a key was created, so it treats a retry that arrives after the retention period as a new request. The store's deadlines are at
/// most one minute, which keeps its own retries well within that period.
/// <para>In a growing keyspace, a request has one item for each slot of its keys, as it would in 64 buckets. An item without a slot holds for all.</para>
/// </remarks>
internal sealed class KeyTable(BucketLimits limits)
{
    private LayeredTree<KeyByText> _byText = new();

    // Invariant: the same items as in _byText.
    private LayeredTree<KeyByTime> _byTime = new();

    public int Count => _byText.Count;

    /// <summary>The time at which the most recently evicted key was stored; <see cref="WallTime.Zero"/> if no key has been evicted.</summary>
    public WallTime ForgottenThrough { get; private set; }

    /// <summary>Places reserved for pending results.</summary>
    public int Reserved { get; set; }

    /// <summary>The size of all items.</summary>
    public long Bytes { get; private set; }

    /// <inheritdoc cref="LayeredTree{TKey}.FlushableBytes"/>
    public long FlushableBytes => _byText.FlushableBytes + _byTime.FlushableBytes;

    public KeysView View() => new(_byText.View(), _byTime.View());

    /// <inheritdoc cref="LayeredTree{TKey}.Fork"/>
    public KeyTable Fork() =>
        new(limits) { _byText = _byText.Fork(), _byTime = _byTime.Fork(), ForgottenThrough = ForgottenThrough, Reserved = Reserved, Bytes = Bytes };

    /// <summary>Keeps only the items that concern one half of a split.</summary>
    /// <param name="slots">The slots of the half.</param>
    /// <param name="stored">Tables with its share of the stored items, and their totals; null if there are no tables.</param>
    public void Divide(SlotSet slots, (ITableSet Tables, int Count, long Bytes)? stored)
    {
        var whole = _byText.View();
        (_byText, _byTime, Bytes) = (new(), new(), 0);
        if (stored is var (tables, count, bytes))
        {
            Attach(tables, count, bytes);
        }

        foreach (var text in whole.HiddenKeys.Where(text => KeyItem.SlotsOf(text).Overlaps(slots)))
        {
            var item = _byText.Remove(text);
            Invariant.Check(item is not null, "a stored key is in the halves of its slots");
            _byTime.RemoveExisting(KeyByTime.Of(item));
            Bytes -= item.Length;
        }

        for (var cursor = whole.Resident.Seek([]); cursor.MoveNext();)
        {
            if (new KeyItem(cursor.Current) is var item && item.Slots.Overlaps(slots))
            {
                Restore(item);
            }
        }
    }

    /// <summary>Looks up a request without changing the table.</summary>
    /// <param name="key">The idempotency key.</param>
    /// <param name="content">The fingerprint of the request; null for an outcome query.</param>
    /// <param name="factor">The factor of the limit on keys.</param>
    /// <param name="slots">The slots whose items count, besides the one for all.</param>
    public DeduplicationLookup Recall(string key, Fingerprint? content, long factor, SlotSet slots)
    {
        var known = Find(key, slot: null, content);
        foreach (var slot in slots)
        {
            // The request's own result is final, whatever another of its slots has learned since it forgot that result.
            if (known?.Answer is { Status: not WriteStatus.NeverApplied })
            {
                break;
            }

            known = Find(key, slot, content) ?? known;
        }

        if (known is { } found)
        {
            return found;
        }

        // Expired keys count until they are evicted. They cannot keep the table full for long, because each command can evict more keys than it adds.
        return new DeduplicationLookup(_byText.Count + Reserved < factor * limits.MaxKeys ? Admission.New : Admission.Throttled);
    }

    /// <summary>Whether an unknown request may have been decided and then evicted.</summary>
    /// <param name="firstSent">The time of the request's first attempt, on a clock that differs from the leaders' clocks by at most the allowed clock
    /// lead.</param>
    public bool MayHaveForgotten(WallTime firstSent) =>

        // With an allowed clock lead of F, the request was decided no earlier than firstSent - F. Evicted keys were decided no later than ForgottenThrough.
        ForgottenThrough != WallTime.Zero && firstSent - ForgottenThrough <= limits.AllowedClockLead;

    /// <summary>Stores the result of a request that <see cref="Recall"/> reported as new.</summary>
    public void Remember(string key, Fingerprint content, WriteResult answer, WallTime now, SlotSet slots)
    {
        Span<byte> buffer = stackalloc byte[KeyItem.MaxTextBytes];
        if (slots == SlotSet.All)
        {
            Restore(new KeyItem(KeyItem.Create(KeyItem.TextOf(key, slot: null, buffer), now, content, answer)));
            return;
        }

        foreach (var slot in slots)
        {
            Restore(new KeyItem(KeyItem.Create(KeyItem.TextOf(key, slot, buffer), now, content, answer)));
        }
    }

    /// <summary>Evicts expired keys, oldest first, up to a multiple of the limit for one command.</summary>
    public void ForgetOld(WallTime now, long factor)
    {
        for (var i = 0; i < factor * limits.MaxKeyForgetsPerCommand; i++)
        {
            if (FindOld(now) is not { } item)
            {
                return;
            }

            _byTime.RemoveExisting(KeyByTime.Of(item));
            Bytes -= _byText.Remove(KeyByText.Of(item))!.Length;
            ForgottenThrough = new KeyItem(item).RememberedAt is var at && at > ForgottenThrough ? at : ForgottenThrough;
        }
    }

    /// <summary>Adds a key from a snapshot.</summary>
    public void Restore(KeyItem item)
    {
        _byText.Add(item.Bytes);
        _byTime.Add(item.Bytes);
        Bytes += item.Bytes.Length;
    }

    /// <summary>Sets the eviction time from a snapshot, or to the start of a restore.</summary>
    public void RestoreForgottenThrough(WallTime time) => ForgottenThrough = time;

    /// <summary>Whether a command with this key, or without one, needs no read from storage.</summary>
    public bool IsCached(string? key, SlotSet slots, WallTime now)
    {
        Span<byte> buffer = stackalloc byte[KeyItem.MaxTextBytes];
        var isCached = FindOld(now) is null && (key is null || _byText.Current.IsCached(KeyItem.TextOf(key, slot: null, buffer)));
        foreach (var slot in slots)
        {
            isCached = isCached && (key is null || _byText.Current.IsCached(KeyItem.TextOf(key, slot, buffer)));
        }

        return isCached;
    }

    /// <inheritdoc cref="LayeredTree{TKey}.Attach"/>
    public void Attach(ITableSet tables, int count, long bytes)
    {
        _byText.Attach(tables, count);
        _byTime.Attach(tables, count);
        Bytes = bytes;
    }

    /// <inheritdoc cref="LayeredTree{TKey}.Use"/>
    public void Use(ITableSet tables)
    {
        _byText.Use(tables);
        _byTime.Use(tables);
    }

    /// <inheritdoc cref="LayeredTree{TKey}.Rebase"/>
    public void Rebase(KeysView flushed, ITableSet tables)
    {
        _byText.Rebase(flushed.ByText, tables);
        _byTime.Rebase(flushed.ByTime, tables);
    }

    private DeduplicationLookup? Find(string key, int? slot, Fingerprint? content) =>
        _byText.Current.Find(KeyItem.TextOf(key, slot, stackalloc byte[KeyItem.MaxTextBytes])) is { } item
            ? DeduplicationLookup.Of(new KeyItem(item).Memory, content)
            : null;

    private byte[]? FindOld(WallTime now) => _byTime.First() is { } item && now - new KeyItem(item).RememberedAt >= limits.KeyRetention ? item : null;
}
