using System.Buffers.Binary;
using OrleansStore.Buckets.Records;

namespace OrleansStore.Buckets.StateMachine;

/// <summary>The statistics of a bucket, returned by a read of <see cref="Key"/>. No such record is stored.</summary>
/// <param name="Bytes">The part of <see cref="BucketState.RecordBytes"/> that belongs to the user's records and files.</param>
/// <param name="Records">The number of user records.</param>
/// <param name="IsDetached">Whether it is sealed, and no bucket of another keyspace still needs one of its votes.</param>
public readonly record struct BucketSurvey(long Bytes, long Records, bool IsDetached)
{
    private const int PolicyOffset = 41;
    private const int ValueBytes = 61;

    /// <summary>The key to read, in every bucket.</summary>
    public static readonly StoreKey Key = new(NamespaceId.System, "survey"u8.ToArray());

    internal static readonly StoreKey SealKey = new(NamespaceId.System, "sealed"u8.ToArray());

    /// <summary>A write that brings the time and the policy of a bucket up to date. Its guard holds, so it always goes through the log.</summary>
    internal static readonly Transaction Advance = new([Guard.Before(Key, WallTime.Max)], []);

    internal long Files { get; init; }

    /// <summary>The sum of the sizes of the files.</summary>
    internal long FileBytes { get; init; }

    /// <summary>The applied time.</summary>
    internal WallTime Time { get; init; }

    /// <summary>The epoch of the applied policy; none below feature level 6.</summary>
    internal Epoch Policy { get; init; }

    internal int Locks { get; init; }

    internal int Leases { get; init; }

    internal int Sessions { get; init; }

    /// <summary>
    /// Reads the value: bytes 8 | records 8 | detached 1 | files 8 | file bytes 8 | time 8 | policy 8 | locks 4 | leases 4 | sessions 4, little-endian.
    /// </summary>
    public static BucketSurvey Read(ReadOnlySpan<byte> value) =>
        new(BinaryPrimitives.ReadInt64LittleEndian(value), BinaryPrimitives.ReadInt64LittleEndian(value[8..]), value[16] != 0)
        {
            Files = BinaryPrimitives.ReadInt64LittleEndian(value[17..]),
            FileBytes = BinaryPrimitives.ReadInt64LittleEndian(value[25..]),
            Time = new WallTime(BinaryPrimitives.ReadInt64LittleEndian(value[33..])),
            Policy = new(BinaryPrimitives.ReadUInt64LittleEndian(value[PolicyOffset..])),
            Locks = BinaryPrimitives.ReadInt32LittleEndian(value[49..]),
            Leases = BinaryPrimitives.ReadInt32LittleEndian(value[53..]),
            Sessions = BinaryPrimitives.ReadInt32LittleEndian(value[57..]),
        };

    /// <summary>The write after which a bucket votes no on every transaction that has keys of another keyspace.</summary>
    /// <param name="own">The keyspace of the bucket, which its state does not know otherwise.</param>
    public static Transaction Seal(KeyspaceId own) => Transaction.Of(Operation.Put(SealKey, ReadOnlyMemory<byte>.Empty, flags: own.Value));

    /// <summary>The write that undoes <see cref="Seal"/>, when the keyspace stays after all.</summary>
    internal static Transaction Unseal() => Transaction.Of(Operation.Delete(SealKey));

    internal static bool IsSeal(Transaction transaction) => transaction.Operations is [var only] && only.Key == SealKey;

    /// <summary>The keyspace of a bucket that is sealed; null for one that is not.</summary>
    internal static KeyspaceId? FindSeal(RecordReader records) => records.TryGet(SealKey, out var seal) ? new KeyspaceId(seal.Flags) : null;

    internal StoreRecord ToRecord()
    {
        var value = new byte[ValueBytes];
        BinaryPrimitives.WriteInt64LittleEndian(value, Bytes);
        BinaryPrimitives.WriteInt64LittleEndian(value.AsSpan(8), Records);
        value[16] = (byte)(IsDetached ? 1 : 0);
        BinaryPrimitives.WriteInt64LittleEndian(value.AsSpan(17), Files);
        BinaryPrimitives.WriteInt64LittleEndian(value.AsSpan(25), FileBytes);
        BinaryPrimitives.WriteInt64LittleEndian(value.AsSpan(33), Time.UnixMilliseconds);
        BinaryPrimitives.WriteUInt64LittleEndian(value.AsSpan(PolicyOffset), Policy.Value);
        BinaryPrimitives.WriteInt32LittleEndian(value.AsSpan(49), Locks);
        BinaryPrimitives.WriteInt32LittleEndian(value.AsSpan(53), Leases);
        BinaryPrimitives.WriteInt32LittleEndian(value.AsSpan(57), Sessions);
        return new StoreRecord
        {
            Key = Key,
            Value = value,
            ValueBytes = value.Length,
            CreateRevision = Revision.None.Next,
            ModifyRevision = Revision.None.Next,
            Version = 1
        };
    }
}
