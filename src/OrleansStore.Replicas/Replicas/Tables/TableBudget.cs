using OrleansStore.Service.Admission;
using OrleansStore.Service.Memory;
using OrleansStore.Service.Replicas.Resources;

namespace OrleansStore.Service.Replicas.Tables;

/// <summary>Divides the memory of a silo between unflushed changes and cached blocks, and counts the former. Safe for concurrent use.</summary>
internal sealed class TableBudget(BudgetOptions options, MemoryMonitor memory, SiloStorage storage)
{
    // This also bounds what a restart must load. It exceeds the default history of 64 buckets, so that a small, busy store needs no tables.
    private const long MaxChangeBytes = 1L << 30;

    // A larger cache would gain little over the page cache of the operating system.
    private const long MaxCacheBytes = 1L << 30;
    private const long MinThrottleBytes = 16L << 20;

    // A keyspace with a tiny quota can still coordinate its clean-up.
    private const long MinLockQuotaBytes = 1 << 20;

    private long _usedBytes;

    /// <summary>The memory that flushes of all loaded buckets would free.</summary>
    public long UsedBytes => Volatile.Read(ref _usedBytes);

    /// <summary>The largest buckets are flushed while <see cref="UsedBytes"/> exceeds this.</summary>
    public long ChangeBytes => options.ChangeBytes ?? Math.Min(Plan.ChangeBytes, options.WriteBufferBytes ?? MaxChangeBytes) / Scarcity;

    public long CacheBytes => options.CacheBytes ?? Math.Min(Plan.CacheBytes, MaxCacheBytes) / Scarcity;

    /// <summary>A snapshot that is larger than this is converted to tables as it is read, in pieces of this size.</summary>
    public long ConversionBytes => ChangeBytes / 8;

    /// <summary>A longer log is read and applied in pieces of this size. Dozens of buckets may load at the same time.</summary>
    public long LoadedLogBytes => ChangeBytes / 32;

    /// <summary>The largest snapshot that is loaded into memory if the disk has no room to convert it.</summary>
    public long MaxLoadedBytes => Plan.LimitBytes / 2;

    /// <summary>The most bytes of records that one transaction may delete or sort.</summary>
    public long MaxRangeBytes => Plan.RangeBytes;

    /// <summary>The most memory for the large revisions that are being read for watches.</summary>
    public long MaxRevisionBytes => options.RevisionBytes ?? Plan.EventBytes / Scarcity;

    /// <summary>Whether the changes in memory have grown faster than flushes free them.</summary>
    public bool IsExceeded => UsedBytes > Math.Max(Plan.RangeBytes, MinThrottleBytes);

    /// <summary>Whether writes must wait, because they are faster than flushes or merges.</summary>
    public bool IsOverrun => storage.Current?.Tables is { } tables && (tables.IsBehind || IsExceeded);

    public WriteAllowance Allowance { get; } = new();

    public KeyspaceLedger Locks { get; } = new();

    public KeyspaceLedger Sessions { get; } = new();

    /// <summary>The plan of this silo.</summary>
    public MemoryPlan Plan => new MemoryPlan(Math.Max(memory.Reading.Usage.LimitBytes, SiloOptions.MinMemoryLimitBytes)).SharedBy(options.SilosInProcess);

    private int Scarcity => memory.State >= MemoryState.Full ? 8 : memory.State == MemoryState.Scarce ? 2 : 1;

    public void Add(long bytes) => Interlocked.Add(ref _usedBytes, bytes);

    /// <summary>Whether a keyspace must get no further lock or lease.</summary>
    public bool HasTooManyLocks(KeyspaceId keyspace, long quotaBytes) =>
        Locks.BytesOf(keyspace) >= Math.Min(quotaBytes > 0 ? Math.Max(quotaBytes, MinLockQuotaBytes) : long.MaxValue, Plan.LockBytes);

    /// <summary>Returns the used part of a keyspace's share for sessions. While memory is full, every share counts as used.</summary>
    public double ReadSessionUse(KeyspaceId keyspace) => memory.State >= MemoryState.Full ? 1 : (double)Sessions.BytesOf(keyspace) / Plan.SessionBytes;
}
