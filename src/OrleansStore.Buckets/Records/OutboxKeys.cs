using System.Buffers.Binary;

namespace OrleansStore.Buckets.Records;

/// <summary>The keys of a bucket's outbox and inbox records, in the system namespace.</summary>
/// <remarks>
/// <code>
/// big-endian, so that the messages for one bucket are adjacent and in order
/// 'O' 1 | target 8 | number 8   a message that the target has not confirmed yet
/// 'S' 1 | target 8              the mark of the last message created for the target
/// 'I' 1 | source 8              the mark of the last message received from the source
/// </code>
/// These keys are not assigned to buckets by their hash.
/// </remarks>
internal static class OutboxKeys
{
    private const byte OutboxTag = (byte)'O';
    private const byte LastSentTag = (byte)'S';
    private const byte InboxTag = (byte)'I';
    private const int BucketKeyBytes = 1 + sizeof(ulong);

    /// <summary>The key prefix of outbox messages.</summary>
    public static readonly StoreKey Outbox = new(NamespaceId.System, new[] { OutboxTag });

    public static StoreKey OutboxOf(BucketId target) => Create(OutboxTag, target);

    public static StoreKey LastSentTo(BucketId target) => Create(LastSentTag, target);

    public static StoreKey InboxOf(BucketId source) => Create(InboxTag, source);

    public static StoreKey Of(BucketId target, ulong number)
    {
        var key = new byte[BucketKeyBytes + sizeof(ulong)];
        OutboxOf(target).Bytes.Span.CopyTo(key);
        BinaryPrimitives.WriteUInt64BigEndian(key.AsSpan(BucketKeyBytes), number);
        return new StoreKey(NamespaceId.System, key);
    }

    /// <summary>Whether a key in the system namespace belongs to an outbox message.</summary>
    public static bool IsMessage(ReadOnlySpan<byte> key) => key.Length == BucketKeyBytes + sizeof(ulong) && key[0] == OutboxTag;

    /// <summary>Whether a key in the system namespace holds the mark of the last message to or from a bucket.</summary>
    public static bool IsMark(ReadOnlySpan<byte> key) => key is [LastSentTag or InboxTag, ..] and { Length: BucketKeyBytes };

    /// <summary>Whether a transaction delivers outbox messages. The sending bucket has already reserved the capacity it needs.</summary>
    public static bool IsDelivery(Transaction transaction) =>
        transaction.Operations is [.., { Kind: OperationKind.Put, Key: var key }] && key.Namespace == NamespaceId.System && key.Bytes.Length == BucketKeyBytes
            && key.Bytes.Span[0] == InboxTag;

    /// <summary>Returns the target bucket of an outbox message.</summary>
    public static BucketId TargetOf(ReadOnlySpan<byte> message) =>
        BucketId.TryUnpack(BinaryPrimitives.ReadUInt64BigEndian(message[1..]), out var target)
            ? target
            : throw new CorruptionException("An outbox message has an invalid target bucket.");

    private static StoreKey Create(byte tag, BucketId bucket)
    {
        var key = new byte[BucketKeyBytes];
        key[0] = tag;
        BinaryPrimitives.WriteUInt64BigEndian(key.AsSpan(1), bucket.Packed);
        return new StoreKey(NamespaceId.System, key);
    }
}
