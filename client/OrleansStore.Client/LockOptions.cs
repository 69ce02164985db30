using System.Text;

namespace OrleansStore.Client;

/// <summary>Options for acquiring a lock. Immutable.</summary>
public sealed record LockOptions
{
    /// <summary>
    /// How long the lock outlives the last keep-alive of this process; the library sends three in that time. 30 s by default; in
    /// [<see cref="StoreLimits.MinLockTimeToLive"/>, <see cref="StoreLimits.MaxLockTimeToLive"/>]. A shorter time frees the lock of a dead process sooner; a
    /// longer one lets its holder survive longer faults.
    /// </summary>
    /// <exception cref="ArgumentOutOfRangeException">The value is out of range.</exception>
    public TimeSpan TimeToLive
    {
        get;
        init => field = Arguments.InRange(value, StoreLimits.MinLockTimeToLive, StoreLimits.MaxLockTimeToLive, nameof(TimeToLive));
    } = TimeSpan.FromSeconds(30);

    /// <summary>How long to wait while others hold the lock: first come, first served.</summary>
    /// <remarks>If it is null, the default, <c>AcquireLockAsync</c> waits until it is cancelled, and <c>TryAcquireLockAsync</c> does not wait.</remarks>
    /// <exception cref="ArgumentOutOfRangeException">The value is negative.</exception>
    public TimeSpan? Wait { get; init => field = value is { } wait ? Arguments.InRange(wait, TimeSpan.Zero, TimeSpan.MaxValue, nameof(Wait)) : null; }

    /// <summary>
    /// The number of concurrent holders, from 1 (the default) to <see cref="StoreLimits.MaxLockPermits"/>. More than 1 makes the lock a semaphore. All callers
    /// should pass the same number, because callers with different numbers never hold the lock together.
    /// </summary>
    /// <exception cref="ArgumentOutOfRangeException">The value is out of range.</exception>
    public int Permits { get; init => field = Arguments.InRange(value, 1, StoreLimits.MaxLockPermits, nameof(Permits)); } = 1;

    /// <summary>
    /// A description of this holder that other callers can read, such as its address. At most <see cref="StoreLimits.MaxLockValueBytes"/> as UTF-8.
    /// The default is the name of the machine and the id of the process, such as <c>web-1:4711</c>.
    /// </summary>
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
    } = $"{Environment.MachineName}:{Environment.ProcessId}";
}
