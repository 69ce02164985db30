using System.Text.Json.Serialization;

namespace OrleansStore.Contract;

/// <summary>A request for a lock.</summary>
/// <param name="Ttl">How long the lock outlives its holder's last keep-alive: from 1s to 1h, and 30s by default.</param>
/// <param name="Wait">How long this request waits while others hold the lock. By default it does not wait.</param>
/// <param name="Queue">Whether to join the wait queue and return immediately. The caller then polls with keep-alives.</param>
/// <param name="Permits">The maximum number of concurrent holders; 1 by default.</param>
/// <param name="Value">Data that describes the holder, as base64.</param>
/// <param name="Text">The same data as plain text, in place of <c>value</c>.</param>
internal sealed record AcquireLockBody(
    TimeSpan? Ttl = null, TimeSpan? Wait = null, bool? Queue = null, int? Permits = null, byte[]? Value = null, string? Text = null);

/// <summary>A lock that the caller holds or waits for.</summary>
/// <param name="Name">The name of the lock, percent-encoded.</param>
/// <param name="Lock">The token for keep-alives, protected writes and the release.</param>
/// <param name="Fence">The fencing token. It is higher for each later holder.</param>
/// <param name="Ttl">How long the lock outlives the last keep-alive.</param>
internal sealed record HeldLockAnswer(StoreKey Name, LockToken Lock, Revision Fence, TimeSpan Ttl);

/// <summary>The holders and waiters of a lock.</summary>
/// <param name="Name">The name of the lock, percent-encoded.</param>
/// <param name="Holder">The fencing token of the first holder.</param>
/// <param name="Value">The data that describes the first holder, as base64.</param>
/// <param name="Since">When the first holder got the lock.</param>
/// <param name="Ttl">How long the lock outlives the first holder's last keep-alive.</param>
/// <param name="Holders">How many callers hold the lock.</param>
/// <param name="Waiters">How many callers wait for it.</param>
internal sealed record LockStateAnswer(StoreKey Name, Revision Holder, byte[] Value, WallTime Since, TimeSpan Ttl, int Holders, int Waiters)
{
    /// <summary><c>name</c> as plain text, if that differs and is valid UTF-8. Pass it to a client that encodes its parameters.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? NameText => PlainText.Of(Name);

    /// <summary>With <c>queue=true</c>: the holders, and then the waiters in their order. It has at most 1,000 entries.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<LockQueueEntry>? Queue { get; init; }
}

/// <summary>A holder of a lock, or a waiter.</summary>
/// <param name="Fence">Its fencing token.</param>
/// <param name="Holds">Whether it holds the lock.</param>
/// <param name="Value">The data that describes it, as base64.</param>
/// <param name="Since">When it got the lock, or began to wait.</param>
/// <param name="Ttl">How long the lock outlives its last keep-alive.</param>
internal sealed record LockQueueEntry(Revision Fence, bool Holds, byte[] Value, WallTime Since, TimeSpan Ttl);

/// <summary>A request for a lease.</summary>
/// <param name="Ttl">How long the lease outlives its last keep-alive: from 1s to 36500d.</param>
internal sealed record GrantLeaseBody(TimeSpan Ttl);

/// <summary>A lease.</summary>
/// <param name="Lease">Its id.</param>
/// <param name="Ttl">How long it outlives its last keep-alive.</param>
internal sealed record LeaseAnswer(LeaseId Lease, TimeSpan Ttl);

/// <summary>A lease and the records that are attached to it.</summary>
/// <param name="Lease">Its id.</param>
/// <param name="Ttl">How long it outlives its last keep-alive.</param>
/// <param name="Remaining">The seconds until it ends, or null if that is unknown.</param>
/// <param name="Count">How many records are attached to it.</param>
/// <param name="Keys">The keys of these records, percent-encoded. A very long list is cut short.</param>
internal sealed record LeaseStateAnswer(LeaseId Lease, TimeSpan Ttl, double? Remaining, int Count, IReadOnlyList<StoreKey> Keys);

/// <summary>Keep-alives for several leases.</summary>
/// <param name="Leases">From 1 to 1,000 lease ids.</param>
internal sealed record KeepAlivesBody(IReadOnlyList<LeaseId> Leases);

/// <summary>The result of a keep-alive.</summary>
/// <param name="Lease">The id of the lease.</param>
/// <param name="Ttl">Its time to live, or null if it has ended or its state is unknown.</param>
/// <param name="Remaining">The seconds until it ends: 0 if it has ended, and null if its state is unknown.</param>
internal sealed record KeptLeaseAnswer(LeaseId Lease, TimeSpan? Ttl, double? Remaining);

/// <summary>The results of keep-alives for several leases.</summary>
/// <param name="Leases">One result for each lease, in the order of the request.</param>
internal sealed record KeptLeasesAnswer(IReadOnlyList<KeptLeaseAnswer> Leases);

/// <summary>One page of a listing.</summary>
/// <param name="Items">The items.</param>
/// <param name="Next">The cursor of the next page, or null on the last page.</param>
internal sealed record PageAnswer<TItem>(IReadOnlyList<TItem> Items, string? Next);
