using System.Runtime.CompilerServices;
using System.Text;
using OrleansStore.Client.Interceptors;
using static OrleansStore.Client.Arguments;

namespace OrleansStore.Client;

/// <summary>Locks, semaphores and elections that the store itself enforces.</summary>
public static class LockExtensions
{
    private static readonly LockOptions Default = new();

    /// <summary>
    /// Acquires a lock: <c>await using var l = await store.AcquireLockAsync("{order-17}");</c>. Make protected writes through <c>l.Store</c>.
    /// </summary>
    /// <param name="store">The store.</param>
    /// <param name="name">
    /// The lock's name, at most <see cref="StoreLimits.MaxLockNameBytes"/> as UTF-8. Lock names are separate from keys, so <c>{order-17}</c> can be both.
    /// </param>
    /// <param name="options">How to take it; null for a time to live of 30 s and waiting without limit.</param>
    /// <param name="cancellationToken">Ends the waiting. The call leaves the queue, or releases a lock that was just granted, which takes up to 2 s.</param>
    /// <exception cref="StoreException">
    /// The lock was held for longer than <see cref="LockOptions.Wait"/> (<see cref="ErrorCode.LockHeld"/>), or the store was unavailable or refused the
    /// request.
    /// </exception>
    /// <exception cref="NotSupportedException">This store implementation does not support locks.</exception>
    public static Task<StoreLock> AcquireLockAsync(
        this IStore store,
        string name,
        LockOptions? options = null,
        CancellationToken cancellationToken = default) =>
        store.AcquireLockAsync(StoreKey.FromText(name), options, cancellationToken);

    /// <inheritdoc cref="AcquireLockAsync(IStore, string, LockOptions?, CancellationToken)"/>
    public static async Task<StoreLock> AcquireLockAsync(
        this IStore store, StoreKey name, LockOptions? options = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(store);
        return await new LockAcquisition(store, name, options ?? Default, options?.Wait).RunAsync(cancellationToken).ConfigureAwait(false)
            ?? throw new StoreException(ErrorCode.LockHeld, "Others hold the lock. Try again later, or wait longer.");
    }

    /// <summary>Takes a lock with the default options, and waits for it until the token is cancelled.</summary>
    [OverloadResolutionPriority(-1)]
    public static Task<StoreLock> AcquireLockAsync(this IStore store, string name, CancellationToken cancellationToken) =>
        store.AcquireLockAsync(name, options: null, cancellationToken);

    /// <inheritdoc cref="AcquireLockAsync(IStore, string, CancellationToken)"/>
    [OverloadResolutionPriority(-1)]
    public static Task<StoreLock> AcquireLockAsync(this IStore store, StoreKey name, CancellationToken cancellationToken) =>
        store.AcquireLockAsync(name, options: null, cancellationToken);

    /// <summary>Takes a lock if it is free. It waits only if <see cref="LockOptions.Wait"/> is set.</summary>
    /// <param name="store">The store.</param>
    /// <param name="name">The lock's name.</param>
    /// <param name="options">How to take it; null for a time to live of 30 s and no waiting.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <returns>The lock; null if others hold it for longer than <see cref="LockOptions.Wait"/>.</returns>
    /// <exception cref="StoreException">The store was unavailable or refused the request.</exception>
    /// <exception cref="NotSupportedException">This store implementation does not support locks.</exception>
    public static Task<StoreLock?> TryAcquireLockAsync(
        this IStore store,
        string name,
        LockOptions? options = null,
        CancellationToken cancellationToken = default) =>
        store.TryAcquireLockAsync(StoreKey.FromText(name), options, cancellationToken);

    /// <inheritdoc cref="TryAcquireLockAsync(IStore, string, LockOptions?, CancellationToken)"/>
    public static async Task<StoreLock?> TryAcquireLockAsync(
        this IStore store,
        StoreKey name,
        LockOptions? options = null,
        CancellationToken cancellationToken = default) =>
        await new LockAcquisition(NotNull(store), name, options ?? Default, options?.Wait ?? TimeSpan.Zero).RunAsync(cancellationToken).ConfigureAwait(false);

    /// <summary>Takes a lock with the default options if it is free, and returns null if it is not.</summary>
    [OverloadResolutionPriority(-1)]
    public static Task<StoreLock?> TryAcquireLockAsync(this IStore store, string name, CancellationToken cancellationToken) =>
        store.TryAcquireLockAsync(name, options: null, cancellationToken);

    /// <inheritdoc cref="TryAcquireLockAsync(IStore, string, CancellationToken)"/>
    [OverloadResolutionPriority(-1)]
    public static Task<StoreLock?> TryAcquireLockAsync(this IStore store, StoreKey name, CancellationToken cancellationToken) =>
        store.TryAcquireLockAsync(name, options: null, cancellationToken);

    /// <summary>Runs work in one process at a time, while it holds a lock. If the lock is lost, it campaigns again.</summary>
    /// <param name="store">The store.</param>
    /// <param name="name">The lock's name.</param>
    /// <param name="work">
    /// The work. In every term it starts on the caller's synchronization context or task scheduler, so a grain may use its own state in it.
    /// Its token is cancelled when the lock is lost or <paramref name="cancellationToken"/> is cancelled.
    /// After the lock is lost, the store refuses every write through <see cref="StoreLock.Store"/>.
    /// </param>
    /// <param name="options">How to take the lock. <see cref="LockOptions.Value"/> tells other processes which one is the leader.</param>
    /// <param name="cancellationToken">Ends the campaign and cancels the token of the work.</param>
    /// <returns>A task that completes when the work has returned by itself, and not because the lock was lost.</returns>
    /// <exception cref="OperationCanceledException"><paramref name="cancellationToken"/> was cancelled.</exception>
    /// <exception cref="StoreException">The store refused the request for good, or <see cref="LockOptions.Wait"/> has passed.</exception>
    /// <remarks>
    /// The campaign continues through outages of the store. If the work throws a <see cref="StoreException"/> that is
    /// <see cref="StoreException.IsTransient">transient</see>, the lock is released and the campaign starts again after a pause, so the work
    /// must be safe to repeat. Any other exception of the work releases the lock and is passed on to the caller.
    /// </remarks>
    public static Task RunAsLeaderAsync(
        this IStore store,
        string name,
        Func<StoreLock, CancellationToken, Task> work,
        LockOptions? options = null,
        CancellationToken cancellationToken = default) =>
        LeaderCampaign.RunAsync(store, name, work, options, cancellationToken);

    /// <summary>Runs work in one process at a time, under a lock with the default options.</summary>
    [OverloadResolutionPriority(-1)]
    public static Task RunAsLeaderAsync(this IStore store, string name, Func<StoreLock, CancellationToken, Task> work, CancellationToken cancellationToken) =>
        store.RunAsLeaderAsync(name, work, options: null, cancellationToken);

    /// <summary>Lists the locks that are held in the keyspace, page by page. Shorter names come first. Listing extends no lock.</summary>
    /// <param name="store">The store.</param>
    /// <param name="prefix">Only locks whose names start with this text; empty for all.</param>
    /// <param name="cancellationToken">Ends the listing.</param>
    /// <remarks>The result is not a snapshot: a lock that is taken or released during the listing may or may not be in it.</remarks>
    /// <exception cref="StoreException">There was no answer in time, or the datacenter runs a release that cannot list locks.</exception>
    public static IAsyncEnumerable<ListedLock> ListLocksAsync(this IStore store, string prefix = "", CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(store);
        ArgumentNullException.ThrowIfNull(prefix);
        var bytes = Encoding.UTF8.GetBytes(prefix);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(bytes.Length, StoreLimits.MaxLockNameBytes, nameof(prefix));
        return SourceOf(store).ScanLocksAsync(bytes, cancellationToken);
    }

    /// <summary>Returns the holder of a lock.</summary>
    /// <param name="store">The store.</param>
    /// <param name="name">The lock's name.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <returns>Null if the lock is free.</returns>
    /// <exception cref="StoreException">The call timed out.</exception>
    public static ValueTask<LockInfo?> FindLockAsync(this IStore store, string name, CancellationToken cancellationToken = default) =>
        store.FindLockAsync(StoreKey.FromText(name), cancellationToken);

    /// <inheritdoc cref="FindLockAsync(IStore, string, CancellationToken)"/>
    public static ValueTask<LockInfo?> FindLockAsync(this IStore store, StoreKey name, CancellationToken cancellationToken = default) =>
        SourceOf(store).FindLockAsync(name, timeout: null, cancellationToken);

    /// <summary>
    /// Returns a view that protects every write with a lock, like <see cref="StoreLock.Store"/>. Use it for a lock that is kept alive elsewhere, for example by
    /// the parent process.
    /// </summary>
    /// <param name="store">The store.</param>
    /// <param name="token">The lock's token.</param>
    /// <exception cref="ArgumentException"><paramref name="token"/> is not the token of a holder.</exception>
    public static IStore ProtectedBy(this IStore store, LockToken token) => new FencingInterceptor(store, token, onLost: null);

    internal static ILockSource SourceOf(IStore store) =>
        store as ILockSource ?? throw new NotSupportedException($"{store.GetType().Name} does not support locks. It must implement {nameof(ILockSource)}.");
}
