namespace OrleansStore.Service.Admission;

/// <summary>A class of requests with similar costs. A flow has one window for each, so its small requests never wait behind its large ones.</summary>
/// <param name="name">The plural by which refusals name it.</param>
/// <param name="minWindow">The cost that a flow may always have running.</param>
/// <param name="firstWindow">The window of a new flow.</param>
/// <param name="maxDelayMs">The queueing that a flow may cause while no other caller suffers from it.</param>
internal sealed class WorkKind(string name, long minWindow, long firstWindow, int maxDelayMs)
{
    /// <summary>A write is large above this <see cref="Transaction.Weight"/>.</summary>
    public const int LargeWriteBytes = 16 << 10;

    public static readonly WorkKind Read = new("reads", 16, 1024, 150) { IsInteractive = true, IsRead = true };
    public static readonly WorkKind Write = new("writes", 64, 1024, 150) { IsInteractive = true };
    public static readonly WorkKind Transaction = new("transactions", 16, 512, 300) { RoundTrips = 4, GrowsWithDistance = true };
    public static readonly WorkKind Lock = new("writes of locks and leases", 64, 1024, 150) { IsInteractive = true, IsCoordination = true };

    /// <summary>Keep-alives and releases, which never wait. The store holds the keep-alive of a queued lock on purpose, so its latency means nothing.</summary>
    public static readonly WorkKind Renewal = new("keep-alives", int.MaxValue, int.MaxValue, 150) { IsCoordination = true };

    /// <summary>The cost is in bytes. The largest window fits into the queue of a link, which drops what exceeds it.</summary>
    public static readonly WorkKind LargeWrite = new("large writes", 256 << 10, 4 << 20, 300) { MaxWindow = 24 << 20 };

    /// <summary>Reads of many records of one bucket.</summary>
    public static readonly WorkKind Range = new("range reads", 1, 64, 500) { IsRead = true, GrowsWithDistance = true };

    /// <summary>Requests that may visit all buckets. They also need one of the scan slots.</summary>
    public static readonly WorkKind Scan = new("lists", 1, 16, 500) { IsRead = true, GrowsWithDistance = true };

    /// <summary>Lists that wait for other silos and for commits before they enter as a <see cref="Scan"/>.</summary>
    public static readonly WorkKind WaitingScan = new("lists", 64, 256, 500) { IsRead = true };

    /// <summary>Deletions by prefix, which read and write all buckets.</summary>
    public static readonly WorkKind Deletion = new("deletions by prefix", 1, 12, 500) { RoundTrips = 6, MaxWindow = 12, GrowsWithDistance = true };

    /// <summary>The lookups and records of the blocks of a transfer.</summary>
    public static readonly WorkKind FileStep = new("steps of file transfers", 64, 1024, 500) { IsNeverRefused = true };

    /// <summary>The cost is in bytes.</summary>
    public static readonly WorkKind Block = new("blocks of files", 1 << 20, 32 << 20, 1000) { IsNeverRefused = true, RoundTrips = 4 };

    public string Name => name;

    public long MinWindow => minWindow;

    public long FirstWindow => firstWindow;

    public long MaxWindow { get; private init; } = int.MaxValue;

    public TimeSpan MaxDelay { get; } = TimeSpan.FromMilliseconds(maxDelayMs);

    /// <summary>How many round trips or syncs such a request may need on an idle store.</summary>
    public int RoundTrips { get; private init; } = 2;

    /// <summary>Whether such requests are quick on an idle store, so that slow ones reveal a queue.</summary>
    public bool IsInteractive { get; private init; }

    /// <summary>Whether it needs no sync.</summary>
    public bool IsRead { get; private init; }

    /// <summary>Whether it has its own share of the <see cref="Overflow"/>.</summary>
    public bool IsCoordination { get; private init; }

    /// <summary>Whether it is a step of a transfer that has begun. It takes no slot, and starts after its wait even if the window is full.</summary>
    public bool IsNeverRefused { get; private init; }

    /// <summary>Whether its requests differ in their number of round trips, so that a long latency at a distance does not prove a queue.</summary>
    private bool GrowsWithDistance { get; init; }

    /// <summary>Returns the smallest window at a round trip. It allows the rate that <see cref="MinWindow"/> has at 5 ms.</summary>
    public long MinWindowAt(TimeSpan distance) =>
        GrowsWithDistance ? Math.Clamp((long)(minWindow * distance.TotalMilliseconds / 5), minWindow, firstWindow) : minWindow;

    /// <summary>Classifies a transaction, and returns its cost.</summary>
    public static (WorkKind Kind, int Cost) Of(Transaction transaction, bool spansBuckets) =>
        transaction.IsWithin(NamespaceId.Contents) ? (FileStep, 1)
        : transaction.Weight > LargeWriteBytes ? (LargeWrite, transaction.Weight)
        : transaction.IsWithin(NamespaceId.System) ? (transaction.AllOperations is [{ Kind: OperationKind.Delete }] ? Renewal : Lock, 1)
        : (spansBuckets || transaction.UsesFiles || transaction is { UsesLeases: true, Ordered: null } ? Transaction : Write, 1);
}
