namespace OrleansStore;

/// <summary>
/// The limits of requests. They are part of the wire and log formats, and decoders reject data that exceeds them. They can be raised with a feature level, but
/// never lowered.
/// </summary>
public static class StoreLimits
{
    /// <summary>The largest staleness bound of a read: one day.</summary>
    public static readonly TimeSpan MaxStaleness = TimeSpan.FromDays(1);

    /// <summary>The longest key, without its namespace, in bytes; the shortest is 1.</summary>
    public const int MaxKeyBytes = 1024;

    /// <summary>The longest value that a store accepts unless it is configured otherwise, in bytes.</summary>
    public const int DefaultMaxValueBytes = 1024 * 1024;

    /// <summary>The longest value that a store can be configured to accept, in bytes.</summary>
    public const int MaxValueBytes = 2 * 1024 * 1024;

    /// <summary>The longest content type, in bytes of printable ASCII.</summary>
    public const int MaxContentTypeBytes = 255;

    /// <summary>The maximum number of guards in one transaction.</summary>
    public const int MaxGuards = 128;

    /// <summary>The maximum number of revisions that one guard may list.</summary>
    public const int MaxGuardRevisions = 128;

    /// <summary>The maximum number of operations in one transaction.</summary>
    public const int MaxOperations = 128;

    /// <summary>
    /// The maximum total size of the keys, values and content types of one transaction, in bytes. It ensures that a transaction fits in one payload between
    /// datacenters. A larger one would enter the leader's log but could never reach a follower.
    /// </summary>
    public const int MaxTransactionBytes = MaxValueBytes + (1024 * 1024);

    /// <summary>The longest name of a lock, in bytes.</summary>
    public const int MaxLockNameBytes = 512;

    /// <summary>The longest value of a lock's holder, in bytes.</summary>
    public const int MaxLockValueBytes = 4096;

    /// <summary>The maximum number of holders that a lock can have at a time.</summary>
    public const int MaxLockPermits = 1000;

    /// <summary>The maximum number of holders and waiters of one lock. Further requests are refused.</summary>
    public const int MaxLockLine = 2000;

    /// <summary>The maximum number of locks that can protect a put, delete, increment or deletion by prefix.</summary>
    public const int MaxLocksPerWrite = 16;

    /// <summary>The shortest time to live of a lock: a new leader is found in about a second.</summary>
    public static readonly TimeSpan MinLockTimeToLive = TimeSpan.FromSeconds(1);

    /// <summary>The longest time to live of a lock. It bounds how long the lock of a dead holder may stay.</summary>
    public static readonly TimeSpan MaxLockTimeToLive = TimeSpan.FromHours(1);

    /// <summary>The shortest time to live of a lease: a new leader is found in about a second.</summary>
    public static readonly TimeSpan MinLeaseTimeToLive = TimeSpan.FromSeconds(1);

    /// <summary>The longest time to live of a lease: 100 years of 365 days.</summary>
    public static readonly TimeSpan MaxLeaseTimeToLive = TimeSpan.FromDays(36_500);

    /// <summary>The maximum number of leases that one request keeps alive.</summary>
    public const int MaxKeptLeases = 1000;

    /// <summary>The maximum number of leases of one bucket.</summary>
    public const int MaxLeases = 10_000;

    /// <summary>
    /// The number of pending outbox messages at which a bucket refuses to announce a lease to another bucket. Messages that end leases are never refused.
    /// </summary>
    public const int MaxErrands = 10_000;

    /// <summary>The maximum number of records of a lease in one bucket. They are all deleted at one revision.</summary>
    public const int MaxLeaseRecords = 1000;

    /// <summary>The maximum number of records of a range that a transaction compares or counts.</summary>
    public const int MaxRangeRecords = 10_000;

    /// <summary>The maximum number of records of a range that one transaction removes.</summary>
    public const int MaxRangeDeletions = 500;

    /// <summary>
    /// The size of removed records at which a range deletion stops, in bytes. Removed records stay in the history, where watchers must still be able to read
    /// them.
    /// </summary>
    public const int MaxRangeDeletionBytes = 256 * 1024;

    /// <summary>The maximum number of records that the steps of one transaction return together.</summary>
    public const int MaxReadRecords = ScanRequest.MaxLimit;

    /// <summary>
    /// The maximum number of bytes of keys, content types and values that the steps of one transaction return together. The first record is returned however
    /// large it is.
    /// </summary>
    public const int MaxReadBytes = MaxValueBytes;

    /// <summary>The default age up to which the history keeps changes. Under heavy writes the history is shorter.</summary>
    public static readonly TimeSpan MaxHistoryAge = TimeSpan.FromMinutes(10);

    /// <summary>The longest time to live of a record: 100 years of 365 days.</summary>
    public static readonly TimeSpan MaxTimeToLive = TimeSpan.FromDays(36_500);
}
