using OrleansStore.Client.Interceptors;

namespace OrleansStore.Client;

/// <summary>A lock that this process holds until it is disposed of, or lost. Keep-alives are sent in the background.</summary>
/// <remarks>
/// <para>A process can be paused for minutes without noticing, by its host, a debugger or the garbage collector. Meanwhile another process may acquire the
/// lock. Writes through <see cref="Store"/> are still safe: the store checks the lock with each write, and refuses those of a former holder with
/// <see cref="ErrorCode.LockLost"/>. To protect another resource, such as a file or a service, send <see cref="FencingToken"/> with each request and compare it
/// there.</para>
/// <para>Safe for concurrent use.</para>
/// </remarks>
public sealed class StoreLock : IAsyncDisposable
{
    private static readonly TimeSpan ReleaseTimeout = TimeSpan.FromSeconds(3);

    private readonly ILockSource _source;
    private readonly KeepAliveLoop _keepAlive;

    /// <param name="store">The store that the caller used to take the lock.</param>
    /// <param name="source">The lock operations of that store.</param>
    /// <param name="token">The token of the holder's queue entry.</param>
    /// <param name="timeToLive">The lock's time to live.</param>
    /// <param name="sentAt">The send time of the request that last confirmed the lock or lease.</param>
    internal StoreLock(IStore store, ILockSource source, LockToken token, TimeSpan timeToLive, long sentAt)
    {
        _source = source;
        Token = token;
        _keepAlive = new KeepAliveLoop(
            source.LockClock,
            timeToLive,
            sentAt,
            async (timeout, end) => await source.KeepLockAsync(token, timeout, end).ConfigureAwait(false) == LockStanding.Held);
        Store = new FencingInterceptor(store, token, ConfirmLossAsync);
        _keepAlive.Start(sentAt);
    }

    /// <summary>The lock's name.</summary>
    public StoreKey Name => Token.Name;

    /// <summary>A number that increases with each holder. A service that has seen a higher number must refuse requests with a lower one.</summary>
    public ulong FencingToken => Token.Fence.Value;

    /// <summary>The whole token, as text for <c>lock=</c> of the HTTP interface.</summary>
    public LockToken Token { get; }

    /// <summary>Cancelled once this process may no longer hold the lock, or has released it: stop the work that needs it.</summary>
    public CancellationToken HandleLostToken => _keepAlive.Lost;

    /// <summary>The same as <see cref="HandleLostToken"/>, under the name that a lease uses.</summary>
    public CancellationToken Lost => _keepAlive.Lost;

    /// <summary>Whether the lock was lost, rather than released.</summary>
    internal bool IsLost => _keepAlive.Lost.IsCancellationRequested && !_keepAlive.IsEnded;

    /// <inheritdoc cref="KeepAliveLoop.Refusal"/>
    internal StoreException? Refusal => _keepAlive.Refusal;

    /// <summary>The time for which the lock is certain to last if no further keep-alive succeeds.</summary>
    internal TimeSpan TimeLeft => _keepAlive.TimeLeft;

    /// <summary>
    /// A view of the store that protects every write with this lock. After the lock is lost, a write changes nothing and throws <see cref="StoreException"/>
    /// with <see cref="ErrorCode.LockLost"/>. Writes are cheapest in the bucket of the lock's name, for example to <c>{order-17}/total</c> under the lock
    /// <c>{order-17}</c>.
    /// </summary>
    /// <remarks>It also protects writes in other keyspaces. A lock that is acquired through it is nested: writes under that lock need both.</remarks>
    public IStore Store { get; }

    /// <summary>Releases the lock.</summary>
    /// <param name="cancellationToken">Cancels the call. The lock then expires after its time to live.</param>
    /// <returns>Whether this process held the lock until now. Later calls return false.</returns>
    /// <exception cref="StoreException">The store could not be reached: the lock ends after its time to live.</exception>
    public ValueTask<bool> ReleaseAsync(CancellationToken cancellationToken = default) =>
        _keepAlive.EndAsync(() => _source.ReleaseLockAsync(Token, ReleaseTimeout, cancellationToken));

    /// <summary>Releases the lock. If the store cannot be reached, the lock ends after its time to live.</summary>
    public ValueTask DisposeAsync() => _keepAlive.DisposeAfterAsync(ReleaseAsync());

    /// <summary>Called when the store refuses a write for a lost lock. Under nested locks the lost one may be another, so the store is asked.</summary>
    private async Task ConfirmLossAsync()
    {
        try
        {
            if (await _source.KeepLockAsync(Token, ReleaseTimeout, _keepAlive.Lost).ConfigureAwait(false) == LockStanding.Held)
            {
                return;
            }
        }
        catch (Exception e) when (e is StoreException or OperationCanceledException)
        {
            // Without an answer, the safe assumption is that this lock is the lost one.
        }

        await _keepAlive.LoseAsync().ConfigureAwait(false);
    }
}
