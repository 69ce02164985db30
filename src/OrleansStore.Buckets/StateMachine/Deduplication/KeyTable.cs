using System.Text;
using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.Identity;
using OrleansStore.Buckets.Map;
using OrleansStore.Diagnostics;

namespace OrleansStore.Buckets.StateMachine.Deduplication;

/// <summary>The idempotency keys that a bucket retains, with their results.</summary>
/// <remarks>
/// The table does not know when a key was created, so it treats a retry that arrives after the retention period as a new request. The store's deadlines are at
/// most one minute, which keeps its own retries well within that period.
/// </remarks>
internal sealed class KeyTable(BucketLimits limits)
{
    private ByteTree<KeyByText> _byText = new();

    // Invariant: the same items as in _byText.
    private ByteTree<KeyByTime> _byTime = new();

    public int Count => _byText.Count;

    /// <summary>The time at which the most recently evicted key was stored; <see cref="WallTime.Zero"/> if no key has been evicted.</summary>
    public WallTime ForgottenThrough { get; private set; }

    /// <summary>Slots reserved for pending results.</summary>
    public int Reserved { get; set; }

    public TreeView<KeyByText> View() => _byText.View();

    /// <inheritdoc cref="ByteTree{TKey}.Fork"/>
    public KeyTable Fork() => new(limits) { _byText = _byText.Fork(), _byTime = _byTime.Fork(), ForgottenThrough = ForgottenThrough, Reserved = Reserved };

    /// <summary>Looks up a request without changing the table.</summary>
    /// <param name="key">The idempotency key.</param>
    /// <param name="content">The fingerprint of the request; null for an outcome query.</param>
    public DeduplicationLookup Recall(string key, Fingerprint? content)
    {
        Span<byte> text = stackalloc byte[RequestId.MaxKeyLength];
        text = text[..Encoding.ASCII.GetBytes(key, text)];
        if (_byText.Find(text) is { } item)
        {
            return DeduplicationLookup.Of(new KeyItem(item).Memory, content);
        }

        // Expired keys count until they are evicted. They cannot keep the table full for long, because each command can evict more keys than it adds.
        return new DeduplicationLookup(_byText.Count + Reserved < limits.MaxKeys ? Admission.New : Admission.Throttled);
    }

    /// <summary>Whether an unknown request may have been decided and then evicted.</summary>
    /// <param name="firstSent">The time of the request's first attempt, on a clock that differs from the leaders' clocks by at most the allowed clock
    /// lead.</param>
    public bool MayHaveForgotten(WallTime firstSent) =>

        // With an allowed clock lead of F, the request was decided no earlier than firstSent - F. Evicted keys were decided no later than ForgottenThrough.
        ForgottenThrough != WallTime.Zero && firstSent - ForgottenThrough <= limits.AllowedClockLead;

    /// <summary>Stores the result of a request that <see cref="Recall"/> reported as new.</summary>
    public void Remember(string key, Fingerprint content, WriteResult answer, WallTime now)
    {
        var item = KeyItem.Create(key, now, content, answer);
        Restore(new KeyItem(item));
    }

    /// <summary>Evicts expired keys, oldest first, up to the limit for one command.</summary>
    public void ForgetOld(WallTime now)
    {
        for (var i = 0; i < limits.MaxKeyForgetsPerCommand; i++)
        {
            if (_byTime.Current.First() is not { } item || now - new KeyItem(item).RememberedAt < limits.KeyRetention)
            {
                return;
            }

            _byTime.Remove(KeyByTime.Of(item));
            _byText.Remove(KeyByText.Of(item));
            ForgottenThrough = new KeyItem(item).RememberedAt is var at && at > ForgottenThrough ? at : ForgottenThrough;
        }
    }

    /// <summary>Adds a key from a snapshot.</summary>
    public void Restore(KeyItem item)
    {
        var replaced = _byText.Put(item.Bytes);
        Invariant.Check(replaced is null, "a request is decided once");
        _byTime.Put(item.Bytes);
    }

    /// <summary>Sets the eviction time from a snapshot, or to the start of a restore.</summary>
    public void RestoreForgottenThrough(WallTime time) => ForgottenThrough = time;
}
