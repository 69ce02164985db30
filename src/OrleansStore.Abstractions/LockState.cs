using System.Buffers.Binary;

namespace OrleansStore;

/// <summary>The state of a lock, taken from the record of its first holder.</summary>
/// <remarks>
/// A holder's record and the response to a read of the lock itself share this layout. Only the response fills in the two counts.
/// <code>
/// little-endian
/// taken at 8, Unix milliseconds | time to live 8, milliseconds | holders 4 | waiters 4 | the holder's value
/// </code>
/// </remarks>
/// <param name="First">The oldest entry of the wait queue.</param>
/// <param name="Since">When that entry got the lock, or began to wait for it, by the store's clock.</param>
/// <param name="TimeToLive">How long the lock outlives its holder's last keep-alive.</param>
/// <param name="Value">The value that the holder supplied to describe itself.</param>
public sealed record LockState(LockToken First, WallTime Since, TimeSpan TimeToLive, ReadOnlyMemory<byte> Value)
{
    private const int CountsOffset = 2 * sizeof(long);
    private const int ValueOffset = CountsOffset + (2 * sizeof(int));

    /// <summary>The number of holders, which exceeds 1 only for a lock with several permits; 0 if a holder's own record was read.</summary>
    public int Holders { get; init; }

    /// <summary>The number of waiters; 0 if a holder's own record was read.</summary>
    public int Waiters { get; init; }

    /// <summary>The first entries of the wait queue, if they were requested. Each counts itself as one holder or one waiter.</summary>
    internal IReadOnlyList<LockState>? Queue { get; init; }

    /// <summary>Reads a record.</summary>
    /// <exception cref="CorruptionException">The record is not that of a lock.</exception>
    public static LockState Of(StoreRecord record)
    {
        ArgumentNullException.ThrowIfNull(record);
        var value = record.Value.Span;
        if (!LockToken.IsPlace(record.Key) || value.Length < ValueOffset)
        {
            throw new CorruptionException("The record is not a valid lock record.");
        }

        return new LockState(
            LockToken.OfKey(record.Key), new WallTime(BinaryPrimitives.ReadInt64LittleEndian(value)), TimeToLiveOf(value), record.Value[ValueOffset..])
        {
            Holders = BinaryPrimitives.ReadInt32LittleEndian(value[CountsOffset..]),
            Waiters = BinaryPrimitives.ReadInt32LittleEndian(value[(CountsOffset + sizeof(int))..]),
        };
    }

    /// <summary>The time to live in the value of a lock's record.</summary>
    public static TimeSpan TimeToLiveOf(ReadOnlySpan<byte> value) => TimeSpan.FromMilliseconds(BinaryPrimitives.ReadInt64LittleEndian(value[sizeof(long)..]));

    /// <summary>Writes the value of a new record.</summary>
    public static byte[] Encode(WallTime since, TimeSpan timeToLive, ReadOnlySpan<byte> value)
    {
        var bytes = new byte[ValueOffset + value.Length];
        BinaryPrimitives.WriteInt64LittleEndian(bytes, since.UnixMilliseconds);
        BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(sizeof(long)), (long)timeToLive.TotalMilliseconds);
        value.CopyTo(bytes.AsSpan(ValueOffset));
        return bytes;
    }

    /// <summary>A copy of a record's value with the two counts.</summary>
    public static byte[] WithCounts(ReadOnlySpan<byte> value, int holders, int waiters)
    {
        var bytes = value.ToArray();
        BinaryPrimitives.WriteInt32LittleEndian(bytes.AsSpan(CountsOffset), holders);
        BinaryPrimitives.WriteInt32LittleEndian(bytes.AsSpan(CountsOffset + sizeof(int)), waiters);
        return bytes;
    }

    /// <summary>A copy of a record's value with another time.</summary>
    internal static byte[] WithSince(ReadOnlySpan<byte> value, WallTime since)
    {
        var bytes = value.ToArray();
        BinaryPrimitives.WriteInt64LittleEndian(bytes, since.UnixMilliseconds);
        return bytes;
    }
}
