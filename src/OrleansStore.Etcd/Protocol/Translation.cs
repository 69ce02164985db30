using Google.Protobuf;

namespace OrleansStore.Etcd.Protocol;

/// <summary>Converts keys, ranges and records between the protocol and the store. Both sides are immutable, so no bytes are copied.</summary>
internal static class Translation
{
    /// <summary>The lowest key. As a <c>range_end</c>, it means that the range has no end.</summary>
    public static readonly ByteString NoBound = ByteString.CopyFrom(0);

    /// <exception cref="Grpc.Core.RpcException">The key is empty or too long.</exception>
    public static StoreKey KeyOf(ByteString key) =>
        key.IsEmpty ? throw EtcdErrors.EmptyKey()
        : key.Length > StoreLimits.MaxKeyBytes ? throw EtcdErrors.KeyTooLong(key.Length)
        : new StoreKey(NamespaceId.Default, key.Memory);

    /// <summary>Returns the keys that a key and a <c>range_end</c> select. Bounds may have any length.</summary>
    /// <exception cref="Grpc.Core.RpcException">The key is empty.</exception>
    public static KeyRange RangeOf(ByteString key, ByteString end) =>
        key.IsEmpty ? throw EtcdErrors.EmptyKey()
        : !end.IsEmpty ? new KeyRange(NamespaceId.Default, Cut(key), end.Span is [0] ? default : Cut(end))
        : key.Length > StoreLimits.MaxKeyBytes ? new KeyRange(NamespaceId.Default, Cut(key), Cut(key))
        : KeyRange.Of(KeyOf(key));

    public static ByteString BytesOf(ReadOnlyMemory<byte> bytes) => UnsafeByteOperations.UnsafeWrap(bytes);

    public static long NumberOf(Revision revision) => (long)revision.Value;

    /// <summary>Returns the revision of a request, in which 0 and negative numbers mean none.</summary>
    public static Revision RevisionOf(long number) => new((ulong)Math.Max(number, 0));

    public static KeyValue KeyValueOf(StoreRecord record, bool withValue = true) => new()
    {
        Key = BytesOf(record.Key.Bytes),
        CreateRevision = NumberOf(record.CreateRevision),
        ModRevision = NumberOf(record.ModifyRevision),
        Version = (long)record.Version,
        Value = withValue ? BytesOf(record.Value) : ByteString.Empty,

        // A lease from the HTTP API has a longer id. It shows as its lower half, which comparisons also use.
        Lease = record.Owner is { Kind: RecordOwnerKind.Lease } owner ? unchecked((long)owner.Id) : 0,
    };

    // A key has at most MaxKeyBytes bytes, so one more byte of a bound decides every comparison with it.
    private static ReadOnlyMemory<byte> Cut(ByteString bound) => bound.Memory[..Math.Min(bound.Length, StoreLimits.MaxKeyBytes + 1)];
}
