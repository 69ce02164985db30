using System.Diagnostics.CodeAnalysis;
using Medallion.Threading;
using OrleansStore.Client;

namespace OrleansStore.DistributedLock;

/// <summary>A held lock or semaphore ticket. Every handle of this package has this type. Safe for concurrent use.</summary>
public sealed class StoreLockHandle : IDistributedSynchronizationHandle
{
    private readonly StoreLock _lock;
    private readonly CancellationTokenRegistration _forwarding;

    [SuppressMessage("Usage", "CA2213", Justification = "It has no timer, and a loss may be signaled while the handle is disposed of.")]
    private readonly CancellationTokenSource _lost = new();
    private int _isDisposed;

    internal StoreLockHandle(StoreLock held)
    {
        _lock = held;

        // The token of a StoreLock is also cancelled by a release, but DistributedLock signals only a loss.
        _forwarding = held.HandleLostToken.Register(_lost.Cancel);
    }

    /// <summary>A number that increases with each holder. A service that has seen a higher number must refuse requests with a lower one.</summary>
    public ulong FencingToken => _lock.FencingToken;

    /// <summary>A view of the store whose writes fail with <see cref="ErrorCode.LockLost"/> once the lock is lost or released.</summary>
    public IStore Store => _lock.Store;

    /// <summary>Cancelled as soon as another process may hold the lock. Releasing the lock does not cancel it.</summary>
    /// <exception cref="ObjectDisposedException">The handle was disposed of.</exception>
    public CancellationToken HandleLostToken
    {
        get
        {
            ObjectDisposedException.ThrowIf(Volatile.Read(ref _isDisposed) != 0, this);
            return _lost.Token;
        }
    }

    /// <inheritdoc cref="DisposeAsync"/>
    public void Dispose() => DisposeAsync().AsTask().GetAwaiter().GetResult();

    /// <summary>Releases the lock. If the store is unreachable, this does not throw, and the lock ends after its time to live.</summary>
    public ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _isDisposed, 1) != 0)
        {
            return ValueTask.CompletedTask;
        }

        _forwarding.Unregister();
        return _lock.DisposeAsync();
    }
}
