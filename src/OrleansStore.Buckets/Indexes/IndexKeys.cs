using System.Buffers.Binary;
using OrleansStore.Indexes;
using OrleansStore.Placement.Hashing;

namespace OrleansStore.Buckets.Indexes;

/// <summary>The first byte of a key in <see cref="NamespaceId.Indexes"/>.</summary>
internal enum IndexRecord : byte
{
    Claim = (byte)'c',
    Entry = (byte)'e',
    Fence = (byte)'f',
    State = (byte)'h',
    Copy = (byte)'k',
    TaskCount = (byte)'n',
    Progress = (byte)'p',
    Step = (byte)'s',
    ClaimTask = (byte)'t',
    CollectionTask = (byte)'w',
}

/// <summary>The keys of <see cref="NamespaceId.Indexes"/>. This is a stored format, which infra/docs/design/indexes.md describes.</summary>
/// <remarks>
/// <code>
/// big-endian; each key ends with the top 2 bytes of the hash that places it
/// state, copy, progress, collection task   kind 1 | name | 0 | hash of the schema's key
/// entry, fence                             kind 1 | build 16 | values | id | 0 | length of the id - 1, 1 | hash of the document's key
/// claim                                    kind 1 | build 16 | digest 16 | hash of its lock key
/// claim task                               kind 1 | time 8 | number 8 | hash of the document's key or the lock key
/// task count                               kind 1 | two zero bytes instead of a hash
/// </code>
/// </remarks>
internal static class IndexKeys
{
    public const int HashBytes = 2;

    /// <summary>The length of the kind and the build.</summary>
    public const int BuildPrefixBytes = 17;

    /// <summary>The key of the counter that gives a bucket's claim tasks their sequence numbers.</summary>
    public static StoreKey TaskCount { get; } = Of([(byte)IndexRecord.TaskCount, 0, 0]);

    public static StoreKey Of(byte[] bytes) => new(NamespaceId.Indexes, bytes);

    /// <summary>Returns the key of a record that a bucket has once for a collection.</summary>
    public static StoreKey Of(IndexRecord kind, ReadOnlySpan<byte> name) => Place([(byte)kind, .. name, 0, 0, 0], CollectionName.SchemaOf(name));

    /// <summary>Returns the name in such a key.</summary>
    public static ReadOnlyMemory<byte> NameOf(ReadOnlyMemory<byte> key) => key[1..^(1 + HashBytes)];

    /// <summary>Returns the key of a claim task, which is stored in the same bucket as another key.</summary>
    public static StoreKey OfTask(WallTime time, ulong number, StoreKey beside)
    {
        byte[] bytes = [(byte)IndexRecord.ClaimTask, .. new byte[sizeof(long) + sizeof(ulong) + HashBytes]];
        BinaryPrimitives.WriteInt64BigEndian(bytes.AsSpan(1), time.UnixMilliseconds);
        BinaryPrimitives.WriteUInt64BigEndian(bytes.AsSpan(1 + sizeof(long)), number);
        return Place(bytes, beside);
    }

    public static WallTime TimeOfTask(StoreKey task) => new(BinaryPrimitives.ReadInt64BigEndian(task.Bytes.Span[1..]));

    public static KeyRange AllOf(IndexRecord kind) => KeyRange.Of(NamespaceId.Indexes, new[] { (byte)kind });

    public static byte[] PrefixOf(IndexRecord kind, UInt128 build)
    {
        var prefix = new byte[BuildPrefixBytes];
        prefix[0] = (byte)kind;
        BinaryPrimitives.WriteUInt128BigEndian(prefix.AsSpan(1), build);
        return prefix;
    }

    /// <summary>Overwrites the last bytes of a key, so that it is in the bucket of another.</summary>
    public static StoreKey Place(byte[] bytes, StoreKey beside)
    {
        BinaryPrimitives.WriteUInt16BigEndian(bytes.AsSpan(^HashBytes), (ushort)(KeyHash.Of(beside.Namespace, beside.Bytes.Span).Value >> 48));
        return Of(bytes);
    }

    /// <summary>Whether every bucket has its own record with this key, so that both halves of a split keep it.</summary>
    public static bool IsInEveryBucket(NamespaceId space, ReadOnlyMemory<byte> key) => space == NamespaceId.Indexes && (IndexRecord)key.Span[0] switch
    {
        IndexRecord.Copy or IndexRecord.Progress => !KeyHash.IsFixedBy(NamespaceId.Default, NameOf(key).Span),
        var kind => kind == IndexRecord.TaskCount,
    };
}
