namespace OrleansStore.Grains.Abstractions.Requests;

/// <summary>Acquires a lock or joins its wait queue. The revision of the result is the fencing token.</summary>
[GenerateSerializer, Immutable, Alias("orleansstore.acquire-lock")]
internal sealed record AcquireLock(StoreKey Name, ulong Nonce, TimeSpan TimeToLive, int Permits, bool Waits, byte[] Value, RequestIdentity Identity)
    : RouterRequest<WriteResult>;

/// <summary>Keeps a lock or a queue entry alive. The result of a waiter has a <see cref="ReadResult.RetryAfter"/>.</summary>
[GenerateSerializer, Immutable, Alias("orleansstore.keep-lock")]
internal sealed record KeepLock(StoreKey Name, Revision Fence, ulong Nonce) : RouterRequest<ReadResult>
{
    public LockToken Token => new(Name, Fence, Nonce);
}

/// <summary>Reads the state of a lock, which <see cref="LockState.Of"/> decodes.</summary>
[GenerateSerializer, Immutable, Alias("orleansstore.get-lock")]
internal sealed record GetLock(StoreKey Name) : RouterRequest<ReadResult>;

/// <summary>Releases a lock, or leaves its wait queue.</summary>
[GenerateSerializer, Immutable, Alias("orleansstore.release-lock")]
internal sealed record ReleaseLock(StoreKey Name, Revision Fence, ulong Nonce, RequestIdentity Identity) : RouterRequest<WriteResult>
{
    public LockToken Token => new(Name, Fence, Nonce);
}

/// <summary>Lists a page of the locks whose names have a prefix. The position of the first page is empty.</summary>
[GenerateSerializer, Immutable, Alias("orleansstore.list-locks")]
internal sealed record ListLocks(byte[] Prefix, byte[] Position) : RouterRequest<ListingPage<LockSummary>>;

/// <summary>A lock and its first holder.</summary>
[GenerateSerializer, Immutable, Alias("orleansstore.lock-summary")]
internal sealed record LockSummary(StoreKey Name, Revision Fence, byte[] Value, WallTime Since, int Holders, int Waiters);
