using Medallion.Threading;
using OrleansStore.Client;
using OrleansStore.Extensions.Names;

namespace OrleansStore.DistributedLock;

/// <summary>A lock of the store, or a semaphore if it admits several holders. Waiters are served in order of arrival. It is not reentrant.</summary>
/// <remarks>If the store is unreachable or refuses the request, acquiring throws a <see cref="StoreException"/>. Safe for concurrent use.</remarks>
public sealed class StoreDistributedLock : IDistributedLock, IDistributedSemaphore
{
    private readonly IStore _store;
    private readonly LockOptions _options;

    /// <summary>Creates the lock without contacting the store.</summary>
    /// <param name="store">The store.</param>
    /// <param name="name">Any text, case-sensitive. It is hashed if it starts with a tilde, has more than 512 bytes or cannot be part of a URL.</param>
    /// <param name="options">
    /// The time to live, and the number of holders in <see cref="LockOptions.Permits"/>. Each call's timeout replaces <see cref="LockOptions.Wait"/>.
    /// Null means 30 s and one holder.
    /// </param>
    public StoreDistributedLock(IStore store, string name, LockOptions? options = null)
    {
        ArgumentNullException.ThrowIfNull(store);
        ArgumentNullException.ThrowIfNull(name);
        (_store, _options, Name) = (store, options ?? new LockOptions(), BoundedName.Of(name));
    }

    /// <summary>The name in the store, as <c>ostore locks</c> lists it.</summary>
    public string Name { get; }

    /// <summary>The number of concurrent holders.</summary>
    public int MaxCount => _options.Permits;

    /// <summary>Acquires the lock, or returns null if others hold it until the timeout.</summary>
    /// <param name="timeout">How long to wait: zero by default, or <see cref="Timeout.InfiniteTimeSpan"/> for no limit.</param>
    /// <param name="cancellationToken">Ends the wait and leaves the queue.</param>
    /// <exception cref="ArgumentOutOfRangeException">The timeout is negative.</exception>
    public async ValueTask<StoreLockHandle?> TryAcquireAsync(TimeSpan timeout = default, CancellationToken cancellationToken = default)
    {
        var wait = timeout == Timeout.InfiniteTimeSpan ? TimeSpan.MaxValue : timeout;
        ArgumentOutOfRangeException.ThrowIfLessThan(wait, TimeSpan.Zero, nameof(timeout));
        var held = await _store.TryAcquireLockAsync(Name, _options with { Wait = wait }, cancellationToken).ConfigureAwait(false);
        return held is null ? null : new StoreLockHandle(held);
    }

    /// <summary>Acquires the lock.</summary>
    /// <param name="timeout">How long to wait; null for no limit.</param>
    /// <param name="cancellationToken">Ends the wait and leaves the queue.</param>
    /// <exception cref="TimeoutException">Others held the lock until the timeout.</exception>
    /// <exception cref="ArgumentOutOfRangeException">The timeout is negative.</exception>
    public async ValueTask<StoreLockHandle> AcquireAsync(TimeSpan? timeout = null, CancellationToken cancellationToken = default) =>
        await TryAcquireAsync(timeout ?? Timeout.InfiniteTimeSpan, cancellationToken).ConfigureAwait(false)
            ?? throw new TimeoutException($"The lock '{Name}' was not acquired within {timeout}, because others hold it.");

    /// <inheritdoc cref="TryAcquireAsync"/>
    public StoreLockHandle? TryAcquire(TimeSpan timeout = default, CancellationToken cancellationToken = default) =>
        TryAcquireAsync(timeout, cancellationToken).AsTask().GetAwaiter().GetResult();

    /// <inheritdoc cref="AcquireAsync"/>
    public StoreLockHandle Acquire(TimeSpan? timeout = null, CancellationToken cancellationToken = default) =>
        AcquireAsync(timeout, cancellationToken).AsTask().GetAwaiter().GetResult();

    IDistributedSynchronizationHandle? IDistributedLock.TryAcquire(TimeSpan timeout, CancellationToken cancellationToken) =>
        TryAcquire(timeout, cancellationToken);

    IDistributedSynchronizationHandle IDistributedLock.Acquire(TimeSpan? timeout, CancellationToken cancellationToken) =>
        Acquire(timeout, cancellationToken);

    async ValueTask<IDistributedSynchronizationHandle?> IDistributedLock.TryAcquireAsync(TimeSpan timeout, CancellationToken cancellationToken) =>
        await TryAcquireAsync(timeout, cancellationToken).ConfigureAwait(false);

    async ValueTask<IDistributedSynchronizationHandle> IDistributedLock.AcquireAsync(TimeSpan? timeout, CancellationToken cancellationToken) =>
        await AcquireAsync(timeout, cancellationToken).ConfigureAwait(false);

    IDistributedSynchronizationHandle? IDistributedSemaphore.TryAcquire(TimeSpan timeout, CancellationToken cancellationToken) =>
        TryAcquire(timeout, cancellationToken);

    IDistributedSynchronizationHandle IDistributedSemaphore.Acquire(TimeSpan? timeout, CancellationToken cancellationToken) =>
        Acquire(timeout, cancellationToken);

    async ValueTask<IDistributedSynchronizationHandle?> IDistributedSemaphore.TryAcquireAsync(TimeSpan timeout, CancellationToken cancellationToken) =>
        await TryAcquireAsync(timeout, cancellationToken).ConfigureAwait(false);

    async ValueTask<IDistributedSynchronizationHandle> IDistributedSemaphore.AcquireAsync(TimeSpan? timeout, CancellationToken cancellationToken) =>
        await AcquireAsync(timeout, cancellationToken).ConfigureAwait(false);
}
