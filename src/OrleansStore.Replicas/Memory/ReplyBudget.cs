using OrleansStore.Buckets.Replicas;

namespace OrleansStore.Service.Memory;

/// <summary>Limits the records that are on their way from buckets to callers. Safe for concurrent use.</summary>
/// <remarks>The size of a result is unknown when its request is admitted, and a front can count a response only once it has the records.</remarks>
internal sealed class ReplyBudget(Func<long> readCapacity, TimeProvider time) : IReplyBudget
{
    /// <summary>A reservation ends by itself after this time, because a replica that fails or is unloaded drops its replies.</summary>
    public static readonly TimeSpan Lifetime = TimeSpan.FromSeconds(5);

    private readonly Lock _gate = new();

    // The oldest first.
    private readonly LinkedList<Reservation> _held = [];
    private long _bytes;

    public bool IsOverdrawn => Volatile.Read(ref _bytes) > 0 && CountHeldBytes() / 2 >= readCapacity();

    private MonotonicTime Now => new(time.GetElapsedTime(0).Ticks);

    public IDisposable? TryReserve(long bytes)
    {
        lock (_gate)
        {
            return CountHeldBytes() < readCapacity() ? Reserve(bytes) : null;
        }
    }

    public IDisposable Reserve(long bytes)
    {
        lock (_gate)
        {
            var reservation = new Reservation(this, bytes, Now + Lifetime);
            reservation.Node = _held.AddLast(reservation);
            _bytes += bytes;
            return reservation;
        }
    }

    private long CountHeldBytes()
    {
        lock (_gate)
        {
            while (_held.First is { Value: var oldest } && Now >= oldest.Expiry)
            {
                oldest.Dispose();
            }

            return _bytes;
        }
    }

    private sealed class Reservation(ReplyBudget budget, long bytes, MonotonicTime expiry) : IDisposable
    {
        public MonotonicTime Expiry => expiry;

        public LinkedListNode<Reservation>? Node { get; set; }

        public void Dispose()
        {
            lock (budget._gate)
            {
                if (Node is { List: not null })
                {
                    budget._held.Remove(Node);
                    budget._bytes -= bytes;
                }
            }
        }
    }
}
