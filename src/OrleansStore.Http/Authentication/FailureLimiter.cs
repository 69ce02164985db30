using System.Buffers.Binary;
using System.Net;
using OrleansStore.Service.Work;

namespace OrleansStore.Http.Authentication;

/// <summary>Tracks the rate of failed authentications by client address, and optionally by user.</summary>
/// <remarks>
/// Addresses are hashed into a fixed number of slots, so memory is bounded. Addresses that share a slot do each other little harm, because the limit never
/// refuses a token that the process knows, and passwords are checked too slowly to keep many slots limited. Safe for concurrent use.
/// </remarks>
/// <param name="burst">The failures that an address may have at once. After that, it may have one for each <see cref="Period"/>.</param>
/// <param name="time">The clock.</param>
internal sealed class FailureLimiter(int burst, TimeProvider time)
{
    public static readonly TimeSpan Period = TimeSpan.FromSeconds(1);

    private const int SlotCount = 4096;

    private readonly Slot?[] _slots = new Slot?[SlotCount];

    /// <summary>Whether the address has exceeded the limit within the last <see cref="Period"/>.</summary>
    public bool IsLimited(IPAddress? address, string? user = null) => Volatile.Read(ref _slots[IndexOf(address, user)])?.IsLimited(time) == true;

    /// <summary>Counts a failure, and returns whether it is within the limit.</summary>
    public bool TryCount(IPAddress? address, string? user = null)
    {
        ref var slot = ref _slots[IndexOf(address, user)];
        return (Volatile.Read(ref slot) ?? Create(ref slot)).TryCount(time);
    }

    // An IPv6 host usually controls a whole /64. The hash is seeded for each process, so a client cannot choose its slot.
    private static int IndexOf(IPAddress? address, string? user)
    {
        Span<byte> bytes = stackalloc byte[16];
        var length = 0;
        address?.TryWriteBytes(bytes, out length);
        var network = length == 4 ? BinaryPrimitives.ReadUInt32BigEndian(bytes)
            : address is { IsIPv4MappedToIPv6: true } ? BinaryPrimitives.ReadUInt32BigEndian(bytes[12..])
            : BinaryPrimitives.ReadUInt64BigEndian(bytes);
        return HashCode.Combine((uint)network, (uint)(network >> 32), user) & (SlotCount - 1);
    }

    private Slot Create(ref Slot? slot) => LazyInitializer.EnsureInitialized(ref slot, () => new Slot(burst));

    private sealed class Slot(int burst)
    {
        private const long Never = long.MinValue;

        private readonly RateLimiter _failures = new(1, Period, burst);
        private long _exceededAt = Never;

        public bool IsLimited(TimeProvider time) => Volatile.Read(ref _exceededAt) is var exceeded and not Never && time.GetElapsedTime(exceeded) < Period;

        public bool TryCount(TimeProvider time)
        {
            if (_failures.TryTake(new MonotonicTime(time.GetElapsedTime(0).Ticks)))
            {
                return true;
            }

            Volatile.Write(ref _exceededAt, time.GetTimestamp());
            return false;
        }
    }
}
