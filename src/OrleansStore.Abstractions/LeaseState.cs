using System.Buffers.Binary;
using System.Collections.Immutable;

namespace OrleansStore;

/// <summary>The state of a lease.</summary>
/// <remarks>
/// The value of a lease's record begins with its time to live. A read of <see cref="LeaseId.StateKey"/> returns this layout:
/// <code>
/// little-endian
/// time to live 8, milliseconds | time left 8, milliseconds, -1 if unknown | key count 4 | per key: namespace 4 | length 2 | bytes
/// </code>
/// </remarks>
/// <param name="TimeToLive">How long the lease outlives its owner's last keep-alive.</param>
/// <param name="KeyCount">How many records it has.</param>
/// <param name="Keys">The keys of the records. The list is truncated if their total length exceeds <see cref="MaxKeyBytes"/>.</param>
public sealed record LeaseState(TimeSpan TimeToLive, int KeyCount, ImmutableArray<StoreKey> Keys)
{
    /// <summary>The maximum total length of the keys in one response, in bytes.</summary>
    public const int MaxKeyBytes = StoreLimits.DefaultMaxValueBytes / 2;

    private const int CountOffset = 2 * sizeof(long);
    private const int HeaderBytes = CountOffset + sizeof(int);

    /// <summary>
    /// The time until the lease expires without a keep-alive. It is null if unknown: the deadline is being written to the log, or a bucket other than the home
    /// bucket was read.
    /// </summary>
    public TimeSpan? Remaining { get; init; }

    /// <summary>The value of a lease's record.</summary>
    /// <exception cref="ArgumentOutOfRangeException">
    /// <paramref name="timeToLive"/> is not in [<see cref="StoreLimits.MinLeaseTimeToLive"/>, <see cref="StoreLimits.MaxLeaseTimeToLive"/>].
    /// </exception>
    public static byte[] Encode(TimeSpan timeToLive)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(timeToLive, StoreLimits.MinLeaseTimeToLive);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(timeToLive, StoreLimits.MaxLeaseTimeToLive);
        var value = new byte[sizeof(long)];
        BinaryPrimitives.WriteInt64LittleEndian(value, timeToLive.Ticks / TimeSpan.TicksPerMillisecond);
        return value;
    }

    /// <summary>The time to live in the value of a lease's record.</summary>
    public static TimeSpan TimeToLiveOf(ReadOnlySpan<byte> value) => new(BinaryPrimitives.ReadInt64LittleEndian(value) * TimeSpan.TicksPerMillisecond);

    /// <summary>Whether the bytes are a valid result of <see cref="Encode(TimeSpan)"/>.</summary>
    public static bool IsValue(ReadOnlySpan<byte> value) =>
        value.Length == sizeof(long) && BinaryPrimitives.ReadInt64LittleEndian(value) is var milliseconds
        && milliseconds >= (long)StoreLimits.MinLeaseTimeToLive.TotalMilliseconds && milliseconds <= (long)StoreLimits.MaxLeaseTimeToLive.TotalMilliseconds;

    /// <summary>Creates the response to a read of <see cref="LeaseId.KeepAliveKeyOf"/>.</summary>
    /// <param name="key">The key that was read.</param>
    /// <param name="revision">The revision of the bucket.</param>
    /// <param name="timesToLive">The renewed time to live of each lease; zero for a lease that has ended.</param>
    public static StoreRecord OfKept(StoreKey key, Revision revision, ReadOnlySpan<TimeSpan> timesToLive)
    {
        var bytes = new byte[timesToLive.Length * sizeof(long)];
        for (var i = 0; i < timesToLive.Length; i++)
        {
            BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(i * sizeof(long)), timesToLive[i].Ticks / TimeSpan.TicksPerMillisecond);
        }

        return new StoreRecord { Key = key, Value = bytes, ValueBytes = bytes.Length, CreateRevision = revision, ModifyRevision = revision, Version = 1 };
    }

    /// <summary>Decodes the response to a read of <see cref="LeaseId.KeepAliveKeyOf"/> for several leases.</summary>
    /// <param name="record">The response.</param>
    /// <param name="count">How many leases the key names.</param>
    /// <returns>The renewed time to live of each lease; zero for a lease that has ended.</returns>
    /// <exception cref="CorruptionException">The record is not a valid response.</exception>
    public static TimeSpan[] ReadKept(StoreRecord record, int count)
    {
        ArgumentNullException.ThrowIfNull(record);
        if (record.Value.Length != count * sizeof(long))
        {
            throw new CorruptionException("The response does not contain the remaining time of the leases.");
        }

        var times = new TimeSpan[count];
        for (var i = 0; i < count; i++)
        {
            times[i] = TimeToLiveOf(record.Value.Span[(i * sizeof(long))..]);
        }

        return times;
    }

    /// <summary>Creates the response to a read of <see cref="LeaseId.StateKey"/>.</summary>
    /// <param name="record">The bucket's record for the lease.</param>
    public StoreRecord InPlaceOf(StoreRecord record)
    {
        ArgumentNullException.ThrowIfNull(record);
        var bytes = new byte[HeaderBytes + Keys.Sum(static key => sizeof(uint) + sizeof(ushort) + key.Bytes.Length)];
        BinaryPrimitives.WriteInt64LittleEndian(bytes, TimeToLive.Ticks / TimeSpan.TicksPerMillisecond);
        BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(sizeof(long)), Remaining is { } left ? left.Ticks / TimeSpan.TicksPerMillisecond : -1);
        BinaryPrimitives.WriteInt32LittleEndian(bytes.AsSpan(CountOffset), KeyCount);
        var rest = bytes.AsSpan(HeaderBytes);
        foreach (var key in Keys)
        {
            BinaryPrimitives.WriteUInt32LittleEndian(rest, key.Namespace.Value);
            BinaryPrimitives.WriteUInt16LittleEndian(rest[sizeof(uint)..], (ushort)key.Bytes.Length);
            key.Bytes.Span.CopyTo(rest[(sizeof(uint) + sizeof(ushort))..]);
            rest = rest[(sizeof(uint) + sizeof(ushort) + key.Bytes.Length)..];
        }

        return record with { Value = bytes, ValueBytes = bytes.Length };
    }

    /// <summary>Decodes the response to a read of <see cref="LeaseId.StateKey"/>.</summary>
    /// <exception cref="CorruptionException">The record is not a valid response.</exception>
    public static LeaseState Of(StoreRecord record)
    {
        ArgumentNullException.ThrowIfNull(record);
        var rest = record.Value;
        Require(rest.Length >= HeaderBytes);
        var timeToLive = TimeToLiveOf(rest.Span);
        var remaining = BinaryPrimitives.ReadInt64LittleEndian(rest.Span[sizeof(long)..]);
        var count = BinaryPrimitives.ReadInt32LittleEndian(rest.Span[CountOffset..]);
        var keys = ImmutableArray.CreateBuilder<StoreKey>();
        for (rest = rest[HeaderBytes..]; !rest.IsEmpty;)
        {
            Require(rest.Length > sizeof(uint) + sizeof(ushort));
            var space = new NamespaceId(BinaryPrimitives.ReadUInt32LittleEndian(rest.Span));
            var length = BinaryPrimitives.ReadUInt16LittleEndian(rest.Span[sizeof(uint)..]);
            rest = rest[(sizeof(uint) + sizeof(ushort))..];
            Require(length is > 0 and <= StoreLimits.MaxKeyBytes && length <= rest.Length);
            keys.Add(new StoreKey(space, rest[..length]));
            rest = rest[length..];
        }

        return new LeaseState(timeToLive, count, keys.ToImmutable()) { Remaining = remaining < 0 ? null : TimeSpan.FromMilliseconds(remaining) };

        static void Require(bool condition)
        {
            if (!condition)
            {
                throw new CorruptionException("The response is not a valid description of a lease.");
            }
        }
    }
}
