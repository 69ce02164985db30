using System.Buffers.Binary;
using OrleansStore.Buckets.Records;

namespace OrleansStore.Buckets.StateMachine;

/// <summary>The statistics of a bucket, returned by a read of <see cref="Key"/>. No such record is stored.</summary>
/// <param name="Bytes">The part of <see cref="BucketState.RecordBytes"/> that belongs to the user's records.</param>
/// <param name="Records">The number of user records.</param>
/// <param name="IsDetached">Whether it is sealed, and no bucket of another keyspace still needs one of its votes.</param>
public readonly record struct BucketSurvey(long Bytes, long Records, bool IsDetached)
{
    /// <summary>The key to read, in every bucket.</summary>
    public static readonly StoreKey Key = new(NamespaceId.System, "survey"u8.ToArray());

    private static readonly StoreKey SealKey = new(NamespaceId.System, "sealed"u8.ToArray());

    /// <summary>Reads the value of the record: bytes 8 | records 8 | detached 1, little-endian.</summary>
    public static BucketSurvey Read(ReadOnlySpan<byte> value) =>
        new(BinaryPrimitives.ReadInt64LittleEndian(value), BinaryPrimitives.ReadInt64LittleEndian(value[8..]), value[16] != 0);

    /// <summary>The write after which a bucket votes no on every transaction that has keys of another keyspace.</summary>
    /// <param name="own">The keyspace of the bucket, which its state does not know otherwise.</param>
    public static Transaction Seal(KeyspaceId own) => Transaction.Of(Operation.Put(SealKey, ReadOnlyMemory<byte>.Empty, flags: own.Value));

    internal static bool IsSeal(Transaction transaction) => transaction.Operations is [var only] && only.Key == SealKey;

    /// <summary>The keyspace of a bucket that is sealed; null for one that is not.</summary>
    internal static KeyspaceId? FindSeal(RecordReader records) => records.TryGet(SealKey, out var seal) ? new KeyspaceId(seal.Flags) : null;

    internal StoreRecord ToRecord()
    {
        var value = new byte[17];
        BinaryPrimitives.WriteInt64LittleEndian(value, Bytes);
        BinaryPrimitives.WriteInt64LittleEndian(value.AsSpan(8), Records);
        value[16] = (byte)(IsDetached ? 1 : 0);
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
