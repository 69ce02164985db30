namespace OrleansStore.Grains.Links;

/// <summary>
/// Decides which batches of a stream need an acknowledgement. The others are one-way calls, which need half as many messages. Not safe for concurrent use.
/// </summary>
/// <remarks>
/// Acknowledgements bound the bytes in flight, and reveal a stream that the other end has lost. On a quiet link, every third heartbeat gets one.
/// </remarks>
internal sealed class AcknowledgementSchedule(TimeProvider time)
{
    /// <summary>The most batches that one acknowledgement covers.</summary>
    public const int MaxBatches = 16;

    /// <summary>A batch is acknowledged if this time has passed since the last one that was.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(400);

    private long? _lastAt;
    private int _batches;
    private int _bytes;

    /// <summary>Counts a batch, and returns whether it needs an acknowledgement.</summary>
    public bool IsDue(int bytes)
    {
        (_batches, _bytes) = (_batches + 1, _bytes + bytes);
        if (_lastAt is { } last && _batches < MaxBatches && _bytes < GatewayStream.MaxBatchBytes && time.GetElapsedTime(last) < Interval)
        {
            return false;
        }

        (_lastAt, _batches, _bytes) = (time.GetTimestamp(), 0, 0);
        return true;
    }
}
