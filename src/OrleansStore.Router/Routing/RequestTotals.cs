using System.Collections.Immutable;

namespace OrleansStore.Service.Routing;

/// <summary>Counts the reads and writes of one process by their duration, for the report of its silo. Safe for concurrent use.</summary>
/// <remarks>The instruments of <see cref="RouterMetrics"/> cannot serve for this, because only a listener can read them.</remarks>
internal sealed class RequestTotals
{
    private const double FirstBoundMs = 0.0625;
    private const int BoundsPerDoubling = 2;
    private const int BoundCount = 41;

    /// <summary>The longest duration of each count, in milliseconds. The last count also includes all longer requests.</summary>
    public static readonly ImmutableArray<double> BoundsMs =
        [.. Enumerable.Range(0, BoundCount).Select(static i => Math.Round(FirstBoundMs * Math.Pow(2, (double)i / BoundsPerDoubling), 4))];

    private readonly long[] _reads = new long[BoundCount];
    private readonly long[] _writes = new long[BoundCount];
    private long _failed;

    public long[] Reads => Copy(_reads);

    public long[] Writes => Copy(_writes);

    /// <summary>The reads and writes that failed because of the store. A missing key or a failed condition does not count.</summary>
    public long Failed => Interlocked.Read(ref _failed);

    /// <summary>Counts a request, unless it is administrative.</summary>
    public void Count(string operation, string status, TimeSpan duration)
    {
        var counts = operation switch
        {
            "read" or "scan" or "file-read" or "file-list" => _reads,
            "write" or "delete-prefix" or "file-put" or "file-append" or "file-copy" or "file-move" or "file-update" or "file-delete" or "file-undelete"
                or "file-delete-prefix" or "file-transaction" or "upload-part" or "upload-commit" => _writes,
            _ => null,
        };
        if (counts is null)
        {
            return;
        }

        var index = Math.Ceiling(BoundsPerDoubling * Math.Log2(Math.Max(duration.TotalMilliseconds / FirstBoundMs, 1)));
        Interlocked.Increment(ref counts[Math.Min((int)index, BoundCount - 1)]);
        if (status is nameof(ErrorCode.Unavailable) or nameof(ErrorCode.Throttled) or nameof(ErrorCode.OutcomeUnknown) or nameof(ErrorCode.DiskFull)
            or nameof(ErrorCode.MemoryFull) or nameof(ErrorCode.FileDamaged) or nameof(ErrorCode.AccessStale) or nameof(ReadStatus.NotReached))
        {
            Interlocked.Increment(ref _failed);
        }
    }

    private static long[] Copy(long[] counts) => [.. Enumerable.Range(0, counts.Length).Select(i => Interlocked.Read(ref counts[i]))];
}
