using System.Buffers.Binary;
using System.Text;

namespace OrleansStore;

/// <summary>The terms of a lease whose records are all in its own bucket, as etcd's leases and Consul's sessions are.</summary>
/// <remarks>
/// <para>Unlike an ordinary lease it takes a revision only if its end changes records, and its id may be used again. Its record has this value:</para>
/// <code>
/// little-endian
/// time to live 8, milliseconds | nonce 8 | end 1 | lock-delay 4, milliseconds
/// </code>
/// <para>The nonce distinguishes successive leases with the same id.</para>
/// <para>Each expiry gets its own revision, so that no key has two events in one. The router never registers the bucket with itself, because the late deletion
/// of that reference would end the next lease with the id.</para>
/// </remarks>
/// <param name="TimeToLive">From <see cref="StoreLimits.MinLeaseTimeToLive"/> to <see cref="MaxTimeToLive"/>, or <see cref="Endless"/>.</param>
/// <param name="End">The effect of its end on its records.</param>
/// <param name="LockDelay">How long each of its keys has a <see cref="OrleansStore.LockDelay"/> record after the end; up to <see cref="MaxLockDelay"/>.</param>
internal readonly record struct LocalLease(TimeSpan TimeToLive, LeaseEnd End = LeaseEnd.Delete, TimeSpan LockDelay = default)
{
    /// <summary>The maximum number of leases in a bucket at which a local lease is still granted.</summary>
    public const int MaxLeases = 1_000_000;

    /// <summary>The maximum number of records of one local lease. They all change at one revision when it ends.</summary>
    public const int MaxRecords = 100_000;

    private const int NonceOffset = sizeof(long);
    private const int EndOffset = NonceOffset + sizeof(ulong);
    private const int DelayOffset = EndOffset + 1;
    private const int ValueBytes = DelayOffset + sizeof(uint);

    /// <summary>The longest time to live, as in etcd.</summary>
    public static readonly TimeSpan MaxTimeToLive = TimeSpan.FromSeconds(9_000_000_000);

    /// <summary>The time to live of a lease that ends only when it is revoked. It is 317 years, so such a lease needs no special handling.</summary>
    public static readonly TimeSpan Endless = TimeSpan.FromSeconds(10_000_000_000);

    public static readonly TimeSpan MaxLockDelay = TimeSpan.FromHours(1);

    private bool IsValid => TimeToLive >= StoreLimits.MinLeaseTimeToLive && (TimeToLive <= MaxTimeToLive || TimeToLive == Endless)
        && End is LeaseEnd.Delete or LeaseEnd.Release && LockDelay >= TimeSpan.Zero && LockDelay <= MaxLockDelay;

    /// <summary>Returns the lease id for a 64-bit number that a client has chosen. No user owns such a lease.</summary>
    public static LeaseId IdOf(long number) => new(unchecked((ulong)number));

    /// <summary>Returns the number from which <see cref="IdOf"/> made an id, or null for any other id.</summary>
    public static long? NumberOf(LeaseId lease) => lease.Value <= ulong.MaxValue ? unchecked((long)(ulong)lease.Value) : null;

    /// <summary>Returns whether a key is that of a lock or an election of etcd, whose name ends with the number of its lease in hexadecimal.</summary>
    public static bool IsLockKey(StoreKey key, long number) => key.Bytes.Span.EndsWith(Encoding.ASCII.GetBytes($"/{number:x}"));

    /// <summary>Decodes the value of a lease's record. Returns null if it is not the value of a local lease.</summary>
    public static LocalLease? Read(ReadOnlySpan<byte> value)
    {
        if (value.Length != ValueBytes || BinaryPrimitives.ReadUInt64LittleEndian(value) > (ulong)Endless.TotalMilliseconds)
        {
            return null;
        }

        var delay = new TimeSpan(BinaryPrimitives.ReadUInt32LittleEndian(value[DelayOffset..]) * TimeSpan.TicksPerMillisecond);
        var terms = new LocalLease(LeaseState.TimeToLiveOf(value), (LeaseEnd)value[EndOffset], delay);
        return terms.IsValid ? terms : null;
    }

    /// <summary>Returns the put that creates the lease. Guard it with the absence of <see cref="LeaseId.Key"/>.</summary>
    /// <param name="lease">The id.</param>
    /// <param name="nonce">Random bits.</param>
    /// <exception cref="ArgumentOutOfRangeException">A term is out of range.</exception>
    public Operation Grant(LeaseId lease, ulong nonce)
    {
        if (!IsValid)
        {
            throw new ArgumentOutOfRangeException(
                null,
                $"A lease needs a time to live from {Durations.Format(StoreLimits.MinLeaseTimeToLive)} to {Durations.Format(MaxTimeToLive)}, and a "
                + $"lock-delay of at most {Durations.Format(MaxLockDelay)}. They are {Durations.Format(TimeToLive)} and {Durations.Format(LockDelay)}.");
        }

        var value = new byte[ValueBytes];
        BinaryPrimitives.WriteInt64LittleEndian(value, TimeToLive.Ticks / TimeSpan.TicksPerMillisecond);
        BinaryPrimitives.WriteUInt64LittleEndian(value.AsSpan(NonceOffset), nonce);
        value[EndOffset] = (byte)End;
        BinaryPrimitives.WriteUInt32LittleEndian(value.AsSpan(DelayOffset), (uint)(LockDelay.Ticks / TimeSpan.TicksPerMillisecond));
        return Operation.Put(lease.Key, value);
    }
}
