using OrleansStore.Service.Peers;

namespace OrleansStore.Datacenters.Silos;

/// <summary>A bounded queue per bucket for payloads whose bucket is being located. Safe for concurrent use.</summary>
/// <param name="time">The clocks.</param>
internal sealed class WaitingFrames(TimeProvider time)
{
    /// <summary>The maximum number of queued bytes for all buckets together (invariant "everything is bounded").</summary>
    public const int MaxBytes = 16 << 20;

    /// <summary>Older payloads are dropped, because a request's timeout starts only when it is delivered, and Raft has resent its messages by then.</summary>
    public static readonly TimeSpan MaxAge = TimeSpan.FromSeconds(1);

    private readonly Lock _gate = new();
    private readonly Dictionary<BucketId, Queue<Frame>> _waiting = [];
    private long _bytes;

    /// <summary>A payload that waits.</summary>
    public sealed record Frame(DatacenterId From, LinkClass Class, byte Hops, byte[] Payload, long Since);

    /// <summary>Queues a payload.</summary>
    /// <param name="bucket">The bucket that the payload is for.</param>
    /// <param name="from">The sending datacenter.</param>
    /// <param name="linkClass">Its class.</param>
    /// <param name="hops">The number of times the payload has been forwarded.</param>
    /// <param name="payload">The payload, which is copied.</param>
    /// <param name="isFirst">
    /// Whether this is the first queued payload for the bucket. If so, the caller must locate the bucket and then drain the queue with <see cref="TryTake"/>.
    /// </param>
    /// <returns>False if the queue is full. The payload is then dropped.</returns>
    public bool TryAdd(BucketId bucket, DatacenterId from, LinkClass linkClass, byte hops, ReadOnlySpan<byte> payload, out bool isFirst)
    {
        lock (_gate)
        {
            isFirst = !_waiting.TryGetValue(bucket, out var queue);
            if (_bytes + payload.Length > MaxBytes)
            {
                isFirst = false;
                return false;
            }

            if (queue is null)
            {
                _waiting.Add(bucket, queue = new Queue<Frame>());
            }

            _bytes += payload.Length;
            queue.Enqueue(new Frame(from, linkClass, hops, payload.ToArray(), time.GetTimestamp()));
            return true;
        }
    }

    /// <summary>Returns whether the bucket has a queue, in which case later payloads must join it.</summary>
    public bool IsWaiting(BucketId bucket)
    {
        lock (_gate)
        {
            return _waiting.ContainsKey(bucket);
        }
    }

    /// <summary>Dequeues the next payload of a bucket, skipping expired payloads.</summary>
    /// <returns>False if no payload is left. The bucket's queue is then removed.</returns>
    public bool TryTake(BucketId bucket, out Frame? frame)
    {
        lock (_gate)
        {
            var queue = _waiting[bucket];
            while (queue.TryDequeue(out frame))
            {
                _bytes -= frame.Payload.Length;
                if (time.GetElapsedTime(frame.Since) <= MaxAge)
                {
                    return true;
                }
            }

            _waiting.Remove(bucket);
            return false;
        }
    }
}
