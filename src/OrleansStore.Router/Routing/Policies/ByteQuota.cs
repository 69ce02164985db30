using OrleansStore.Buckets.StateMachine;

namespace OrleansStore.Service.Routing.Policies;

/// <summary>A router's estimate of the size of a keyspace, and the schedule for measuring it. Safe for concurrent use.</summary>
/// <param name="buckets">How many buckets the keyspace has at first.</param>
/// <param name="countsFiles">Whether it measures the sizes of files, and not those of records.</param>
internal sealed class ByteQuota(int buckets, bool countsFiles = false)
{
    private const int StaleIntervals = 5;

    // The approximate size of a record without its key and value.
    private const int RecordOverheadBytes = 64;

    private readonly Dictionary<BucketId, long> _sizes = [];
    private readonly Lock _gate = new();
    private TaskCompletionSource? _measurement;
    private MonotonicTime? _begunAt;
    private long _bytes;

    // The bytes that this router has sent since the last measurement began: an upper bound for the growth that it caused.
    private long _written;

    /// <summary>The size as it was measured last.</summary>
    public long Bytes => Volatile.Read(ref _bytes);

    // A measurement asks every bucket, so large keyspaces are measured less often.
    private TimeSpan Interval => TimeSpan.FromMilliseconds(Math.Max(1000, 2 * Math.Max(buckets, _sizes.Count)));

    /// <summary>Returns an upper bound for the growth that a transaction causes.</summary>
    public long GrowthOf(Transaction transaction) => transaction.AllOperations.Sum(operation =>
        operation.IsRead || operation is { IsDeletion: true, AlwaysMarks: false } ? 0
        : !countsFiles ? RecordOverheadBytes + operation.Key.Bytes.Length + operation.Value.Length
        : operation.Key.Namespace == NamespaceId.Files ? FileRecordLayout.SizeOf(operation.Value.Span) : 0);

    /// <summary>Counts a write.</summary>
    /// <returns>
    /// Whether the caller must measure and then call <see cref="Complete"/>, and a measurement that the write must await because the quota may be reached.
    /// </returns>
    public (bool Measures, Task? Awaited) Admit(MonotonicTime now, long bytes, long quota)
    {
        lock (_gate)
        {
            var age = _begunAt is { } at ? now - at : TimeSpan.MaxValue;
            var isNear = _bytes + _written >= quota;
            var measures = _measurement is null && age >= (isNear ? Interval / 10 : Interval);
            if (measures)
            {
                (_measurement, _begunAt, _written) = (new TaskCompletionSource(), now, 0);
            }

            _written += bytes;
            return (measures, isNear || age > Interval * StaleIntervals ? _measurement?.Task : null);
        }
    }

    /// <summary>Ends a measurement. A bucket that did not answer counts as it did before.</summary>
    public void Complete(IEnumerable<(BucketId Bucket, BucketSurvey? Survey)> surveys)
    {
        TaskCompletionSource? ended;
        lock (_gate)
        {
            foreach (var (bucket, survey) in surveys)
            {
                _sizes[bucket] = (countsFiles ? survey?.FileBytes : survey?.Bytes) ?? _sizes.GetValueOrDefault(bucket);
            }

            (_bytes, ended, _measurement) = (_sizes.Values.Sum(), _measurement, null);
        }

        ended?.SetResult();
    }
}
