using OrleansStore.Storage;
using OrleansStore.Storage.Space;

namespace OrleansStore.Service.Replicas.Effects;

/// <summary>Limits the log that all buckets of a silo retain for lagging members, and how much of it is in flight. Safe for concurrent use.</summary>
/// <remarks>
/// A bucket with tables keeps its stored log for a lagging member, up to its own size or 4 MiB, whichever is more. A silo keeps at most 1 GiB or a quarter of
/// its free space for this, and nothing if space is short.
/// </remarks>
internal sealed class RetentionBudget(Func<SpaceReport> readSpace)
{
    public const long MaxBytes = 1L << 30;

    private const long TotalWindowBytes = 4 << 20;

    private long _bytes;
    private int _buckets;

    /// <summary>The share of one bucket in the bytes that may be in flight to a member. One append is always allowed.</summary>
    public long WindowBytes => Math.Max(1, TotalWindowBytes / Math.Max(1, Volatile.Read(ref _buckets)));

    /// <summary>Records a change of the bytes that a bucket retains, and returns the most that it may retain.</summary>
    public long Update(long before, long now)
    {
        Interlocked.Add(ref _buckets, Math.Sign(now) - Math.Sign(before));
        var total = Interlocked.Add(ref _bytes, now - before);
        var space = readSpace();
        var limit = space == default ? MaxBytes : Math.Min(MaxBytes, SpaceLevels.MaxRetained(space, total));

        // A bucket that retains nothing reports no further change, so a low allowance would never be raised.
        return now == 0 ? MaxBytes : limit - (total - now);
    }
}
