namespace OrleansStore;

/// <summary>Bounds of requests. They stand in the wire and log formats: a decoder refuses what exceeds them, so they may be raised (with a feature level) but not lowered.</summary>
public static class StoreLimits
{
    /// <summary>The highest age that a read with a bound may have: a day.</summary>
    public static readonly TimeSpan MaxStaleness = TimeSpan.FromDays(1);

    /// <summary>The longest key, without its namespace, in bytes; the shortest is 1.</summary>
    public const int MaxKeyBytes = 1024;

    /// <summary>The longest value that a store accepts unless it is configured otherwise, in bytes.</summary>
    public const int DefaultMaxValueBytes = 1024 * 1024;

    /// <summary>The longest value that a store can be configured to accept, in bytes.</summary>
    public const int MaxValueBytes = 2 * 1024 * 1024;

    /// <summary>The longest content type, in bytes of printable ASCII.</summary>
    public const int MaxContentTypeBytes = 255;

    /// <summary>The most guards in one transaction.</summary>
    public const int MaxGuards = 128;

    /// <summary>The most revisions that one guard may list.</summary>
    public const int MaxGuardRevisions = 128;

    /// <summary>The most operations in one transaction.</summary>
    public const int MaxOperations = 128;

    /// <summary>The most bytes that keys, values and content types of one transaction may have together. With everything around them a transaction then fits into one
    /// payload between datacenters: a longer one would be in the leader's log and could reach no follower.</summary>
    public const int MaxTransactionBytes = MaxValueBytes + (1024 * 1024);

    /// <summary>The longest name of a lock, in bytes.</summary>
    public const int MaxLockNameBytes = 512;

    /// <summary>The longest value of a lock's holder, in bytes.</summary>
    public const int MaxLockValueBytes = 4096;

    /// <summary>The most holders that a lock can have at a time.</summary>
    public const int MaxLockPermits = 1000;

    /// <summary>The most holders and waiters of one lock: who comes later is refused.</summary>
    public const int MaxLockLine = 2000;

    /// <summary>The most locks that can protect a put, delete, increment or deletion by prefix.</summary>
    public const int MaxLocksPerWrite = 16;

    /// <summary>The shortest time to live of a lock: a new leader is found in about a second.</summary>
    public static readonly TimeSpan MinLockTimeToLive = TimeSpan.FromSeconds(1);

    /// <summary>The longest time to live of a lock. It bounds how long the lock of a dead holder may stay.</summary>
    public static readonly TimeSpan MaxLockTimeToLive = TimeSpan.FromHours(1);

    /// <summary>The shortest time to live of a lease: a new leader is found in about a second.</summary>
    public static readonly TimeSpan MinLeaseTimeToLive = TimeSpan.FromSeconds(1);

    /// <summary>The longest time to live of a lease.</summary>
    public static readonly TimeSpan MaxLeaseTimeToLive = TimeSpan.FromDays(1);

    /// <summary>The most leases that one request keeps alive.</summary>
    public const int MaxKeptLeases = 1000;

    /// <summary>The most leases of one bucket.</summary>
    public const int MaxLeases = 10_000;

    /// <summary>The most errands that may wait in one bucket when another one is to hear of a lease. What ends leases is never refused.</summary>
    public const int MaxErrands = 10_000;

    /// <summary>The most records that a lease can have in one bucket: they end at one revision.</summary>
    public const int MaxLeaseRecords = 1000;

    /// <summary>The most records of a range that a transaction compares or counts.</summary>
    public const int MaxRangeRecords = 10_000;

    /// <summary>The most records of a range that one transaction removes.</summary>
    public const int MaxRangeDeletions = 500;

    /// <summary>With so many bytes of removed records a transaction removes no more of a range: they stay in the history, and those who watch must be able to read them there.</summary>
    public const int MaxRangeDeletionBytes = 256 * 1024;

    /// <summary>The most records that the steps of one transaction return together.</summary>
    public const int MaxReadRecords = ScanRequest.MaxLimit;

    /// <summary>The most bytes of keys, content types and values that the steps of one transaction return together. The first record is returned however large it is.</summary>
    public const int MaxReadBytes = MaxValueBytes;

    /// <summary>How old changes can be that the history still has; where much is written it has fewer.</summary>
    public static readonly TimeSpan MaxHistoryAge = TimeSpan.FromMinutes(10);

    /// <summary>The longest time to live of a record: 100 years of 365 days.</summary>
    public static readonly TimeSpan MaxTimeToLive = TimeSpan.FromDays(36_500);
}
