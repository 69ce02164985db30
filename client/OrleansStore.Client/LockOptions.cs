using System.Text;

namespace OrleansStore.Client;

/// <summary>How a lock is taken. Immutable.</summary>
public sealed record LockOptions
{
    /// <summary>How long the lock outlives the last keep-alive of this process; the library sends three in that time. 30 s by default; in [<see cref="StoreLimits.MinLockTimeToLive"/>,
    /// <see cref="StoreLimits.MaxLockTimeToLive"/>]. A shorter time frees the lock of a dead process sooner; a longer one lets its holder survive longer faults.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The value is out of range.</exception>
    public TimeSpan TimeToLive
    {
        get;
        init
        {
            ArgumentOutOfRangeException.ThrowIfLessThan(value, StoreLimits.MinLockTimeToLive, nameof(TimeToLive));
            ArgumentOutOfRangeException.ThrowIfGreaterThan(value, StoreLimits.MaxLockTimeToLive, nameof(TimeToLive));
            field = value;
        }
    } = TimeSpan.FromSeconds(30);

    /// <summary>How long to wait while others hold the lock: first come, first served.</summary>
    /// <remarks>If it is null, the default, <c>AcquireLockAsync</c> waits until it is cancelled, and <c>TryAcquireLockAsync</c> does not wait.</remarks>
    /// <exception cref="ArgumentOutOfRangeException">The value is negative.</exception>
    public TimeSpan? Wait
    {
        get;
        init
        {
            ArgumentOutOfRangeException.ThrowIfLessThan(value ?? TimeSpan.Zero, TimeSpan.Zero, nameof(Wait));
            field = value;
        }
    }

    /// <summary>How many may hold the lock at a time: more than 1, the default, make it a semaphore. At most <see cref="StoreLimits.MaxLockPermits"/>. All callers name the same number: who names another
    /// one never holds it together with them.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The value is out of range.</exception>
    public int Permits
    {
        get;
        init
        {
            ArgumentOutOfRangeException.ThrowIfLessThan(value, 1, nameof(Permits));
            ArgumentOutOfRangeException.ThrowIfGreaterThan(value, StoreLimits.MaxLockPermits, nameof(Permits));
            field = value;
        }
    } = 1;

    /// <summary>A text about this holder for those who ask who holds the lock, such as its address. At most <see cref="StoreLimits.MaxLockValueBytes"/> as UTF-8.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The value is too long.</exception>
    public string Value
    {
        get;
        init
        {
            ArgumentNullException.ThrowIfNull(value, nameof(Value));
            ArgumentOutOfRangeException.ThrowIfGreaterThan(Encoding.UTF8.GetByteCount(value), StoreLimits.MaxLockValueBytes, nameof(Value));
            field = value;
        }
    } = string.Empty;
}
