using System.Numerics;

namespace OrleansStore.Cli.Bench;

/// <summary>Counts durations in log-linear buckets, so that every percentile is accurate to 1 part in 128 for any number of samples.</summary>
/// <remarks>
/// <para>Below <see cref="LinearEnd"/> every tick (100 ns) has its own bucket. Above it, each range between two powers of two is divided into 128 buckets of
/// equal width: 128 buckets of width 2, then 128 of width 4, and so on. A percentile is reported as the last value of its bucket, so it is never too low, and
/// less than 1/128 too high.</para>
/// <para>Recording changes one bucket counter. Not safe for concurrent use: each caller has its own histogram, and they are added up at the end.</para>
/// </remarks>
internal sealed class LatencyHistogram
{
    /// <summary>Values below this number of ticks are recorded exactly.</summary>
    public const long LinearEnd = 2 * SubBuckets;

    private const int SubBucketBits = 7;
    private const int SubBuckets = 1 << SubBucketBits;

    // 2^40 ticks are 30 hours. Longer durations are clamped to that.
    private const int MaxBits = 40;
    private const int BucketCount = SubBuckets * (MaxBits - SubBucketBits + 1);

    private readonly long[] _counts = new long[BucketCount];
    private Int128 _sum;

    /// <summary>The number of samples.</summary>
    public long Count { get; private set; }

    /// <summary>The exact maximum, or zero if there are no samples.</summary>
    public TimeSpan Max { get; private set; }

    /// <summary>The mean, rounded down to a tick, or zero if there are no samples.</summary>
    public TimeSpan Mean => Count == 0 ? TimeSpan.Zero : TimeSpan.FromTicks((long)(_sum / Count));

    /// <summary>Records a sample. A negative duration counts as zero.</summary>
    public void Record(TimeSpan time)
    {
        var ticks = Math.Clamp(time.Ticks, 0, (1L << MaxBits) - 1);
        _counts[IndexOf(ticks)]++;
        Count++;
        _sum += ticks;
        Max = time > Max ? time : Max;
    }

    /// <summary>Adds the samples of another histogram.</summary>
    public void Add(LatencyHistogram other)
    {
        for (var i = 0; i < _counts.Length; i++)
        {
            _counts[i] += other._counts[i];
        }

        Count += other.Count;
        _sum += other._sum;
        Max = other.Max > Max ? other.Max : Max;
    }

    /// <summary>Returns the smallest duration that at least the given share of samples does not exceed, rounded up to the end of its bucket.</summary>
    /// <param name="share">In (0, 1]: 0.99 for p99.</param>
    /// <returns>At most <see cref="Max"/>, or zero if there are no samples.</returns>
    public TimeSpan Percentile(double share)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(share);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(share, 1);
        var rank = Math.Max((long)Math.Ceiling(share * Count), 1);
        var seen = 0L;
        for (var i = 0; i < _counts.Length; i++)
        {
            seen += _counts[i];
            if (seen >= rank)
            {
                var last = TimeSpan.FromTicks(LastOf(i));
                return last < Max ? last : Max;
            }
        }

        return TimeSpan.Zero;
    }

    private static int IndexOf(long ticks)
    {
        // The number of low bits that a bucket of this size ignores.
        var shift = Math.Max(BitOperations.Log2((ulong)ticks | 1) - SubBucketBits, 0);
        return (shift << SubBucketBits) + (int)(ticks >> shift);
    }

    private static long LastOf(int index)
    {
        var shift = Math.Max((index >> SubBucketBits) - 1, 0);
        return ((index - ((long)shift << SubBucketBits) + 1) << shift) - 1;
    }
}
