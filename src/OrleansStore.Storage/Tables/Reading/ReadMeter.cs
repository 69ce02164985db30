namespace OrleansStore.Storage.Tables.Reading;

/// <summary>Counts the reads from storage, and judges whether they wait for a device or come from the operating system's cache.</summary>
/// <remarks>
/// A read from the page cache costs less than a switch of threads, but a read from a device would delay a whole round of buckets. While reads are slow, queries
/// therefore finish on a reader thread, and the keys of new entries are fetched ahead. Lagging watches, backups and the checks before a proposal still block
/// their turn.
/// </remarks>
internal sealed class ReadMeter(TimeProvider time)
{
    private const int SlowMicroseconds = 100;
    private const int CopiedBytesPerMicrosecond = 512;

    // Three slow reads in close succession exceed the share. A thread that is preempted now and then does not.
    private const float Smoothing = 1f / 16;
    private const float SlowShare = 0.15f;

    // A race between two readers loses one sample, which does no harm.
    private volatile float _slowShare = 2 * SlowShare;
    private long _reads;

    public bool? IsSlowOverride { get; set; }

    public bool IsSlow => IsSlowOverride ?? _slowShare > SlowShare;

    public long Reads => Volatile.Read(ref _reads);

    public long Start() => time.GetTimestamp();

    public void Finish(long startedAt, int bytes)
    {
        var isSlow = time.GetElapsedTime(startedAt).TotalMicroseconds > SlowMicroseconds + (bytes / CopiedBytesPerMicrosecond);

        // The lower bound avoids subnormal numbers, whose arithmetic is slow.
        _slowShare = Math.Max(float.Lerp(_slowShare, isSlow ? 1 : 0, Smoothing), 1e-6f);
        Interlocked.Increment(ref _reads);
    }
}
