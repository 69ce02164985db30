using System.Buffers.Binary;

namespace OrleansStore.Buckets.Records;

/// <summary>The latest restore of a bucket, stored as a system record. The default value means that there was none.</summary>
/// <remarks>The value of the record is: epoch 8 | began 8, Unix milliseconds | phase 1. Numbers are little-endian.</remarks>
/// <param name="Epoch">The epoch of the topology that announced the restore. It identifies the restore, and a later one has a higher epoch.</param>
/// <param name="Began">The applied time at which the bucket was last closed for a restore. Requests from before that time count as forgotten.</param>
/// <param name="Phase">The progress.</param>
internal readonly record struct RestoreState(Epoch Epoch, WallTime Began, RestorePhase Phase)
{
    private const int ValueBytes = 17;

    private static readonly StoreKey Key = new(NamespaceId.System, "restore"u8.ToArray());

    /// <summary>Whether the bucket refuses to read and change the records of users.</summary>
    public bool IsClosed => Phase is RestorePhase.Loading or RestorePhase.Aborting or RestorePhase.Clearing;

    /// <summary>Decodes a system record, and returns null if it is a different one.</summary>
    public static RestoreState? Of(PackedRecord record)
    {
        if (!record.Key.Span.SequenceEqual(Key.Bytes.Span) || record.ValueBytes != ValueBytes)
        {
            return null;
        }

        var value = record.Value.Span;
        var began = new WallTime(BinaryPrimitives.ReadInt64LittleEndian(value[8..]));
        return new RestoreState(new Epoch(BinaryPrimitives.ReadUInt64LittleEndian(value)), began, (RestorePhase)value[16]);
    }

    public PackedRecord ToRecord(Revision revision)
    {
        var value = new byte[ValueBytes];
        BinaryPrimitives.WriteUInt64LittleEndian(value, Epoch.Value);
        BinaryPrimitives.WriteInt64LittleEndian(value.AsSpan(8), Began.UnixMilliseconds);
        value[16] = (byte)Phase;
        return PackedRecord.Pack(Operation.Put(Key, value), create: revision, modify: revision, version: 1, expiresAt: null);
    }
}
