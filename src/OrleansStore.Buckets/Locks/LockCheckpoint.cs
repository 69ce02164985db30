using System.Buffers.Binary;
using OrleansStore.Buckets.Records;

namespace OrleansStore.Buckets.Locks;

/// <summary>A system record with the time that a queue entry of a lock had left when its owner was last found silent.</summary>
/// <remarks>
/// It is stored in the bucket of the lock, is not placed by its hash, and is deleted together with the queue entry.
/// <code>
/// key    'C' 1 | fence 8, big-endian
/// value  remaining milliseconds 8, little-endian
/// </code>
/// </remarks>
internal static class LockCheckpoint
{
    private const byte Tag = (byte)'C';
    private const int KeyBytes = 1 + sizeof(ulong);

    /// <summary>Returns the key of the checkpoint of a queue entry. The fence is unique within a bucket.</summary>
    public static StoreKey KeyOf(StoreKey place)
    {
        var key = new byte[KeyBytes];
        key[0] = Tag;
        BinaryPrimitives.WriteUInt64BigEndian(key.AsSpan(1), LockToken.OfKey(place).Fence.Value);
        return new StoreKey(NamespaceId.System, key);
    }

    /// <summary>Whether a record or a tombstone is a checkpoint.</summary>
    public static bool IsCheckpoint(PackedRecord record) => record.Namespace == NamespaceId.System && record.Key.Span is [Tag, ..] and { Length: KeyBytes };

    /// <summary>Returns the transaction that writes a checkpoint, unless the queue entry is gone by then.</summary>
    public static Transaction Write(StoreKey place, TimeSpan remaining)
    {
        var value = new byte[sizeof(long)];
        BinaryPrimitives.WriteInt64LittleEndian(value, (long)Math.Ceiling(remaining.TotalMilliseconds));
        return Transaction.Of(Operation.Put(KeyOf(place), value), Guard.Exists(place));
    }

    /// <summary>Returns the transaction that deletes a checkpoint.</summary>
    public static Transaction Clear(StoreKey place) => Transaction.Of(Operation.Delete(KeyOf(place)));

    public static TimeSpan RemainingOf(PackedRecord checkpoint) => TimeSpan.FromMilliseconds(BinaryPrimitives.ReadInt64LittleEndian(checkpoint.Value.Span));
}
