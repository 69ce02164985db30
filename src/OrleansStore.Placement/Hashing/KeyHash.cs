using System.Globalization;

namespace OrleansStore.Placement.Hashing;

/// <summary>
/// The 64-bit hash that assigns a key to a bucket. It is part of the stored format, so it must be identical on every machine and in every version.
/// </summary>
/// <remarks>
/// The hash is SipHash-2-4, keyed with the 16 ASCII bytes <c>OrleansStore-key</c>, over this input:
/// <code>
/// offset  0                        8
///         | namespace id, u64 LE   | partition key, to the end |
/// </code>
/// See infra/docs/design/placement.md for test vectors.
/// </remarks>
/// <param name="Value">The raw hash. Its top bits are the bucket number.</param>
public readonly record struct KeyHash(ulong Value)
{
    /// <summary>Hashes a key. Allocates nothing.</summary>
    /// <param name="space">The namespace of the key.</param>
    /// <param name="key">The whole key. The method extracts its partition key.</param>
    /// <remarks>
    /// The record of a lock is placed by the lock's name, and the name of a file like the key with the same bytes, so that they can share a bucket. The other
    /// records of files, and those of indexes, carry the top 16 bits of their hash in their key.
    /// </remarks>
    public static KeyHash Of(NamespaceId space, ReadOnlySpan<byte> key) =>
        space == NamespaceId.System && LockToken.TryGetName(key, out var name) ? Of(NamespaceId.Default, name)
        : space == NamespaceId.Contents ? FileHash.Expand(FileHash.BitsIn(key))
        : space == NamespaceId.Indexes && key is [.., var high, var low] ? FileHash.Expand((ushort)((high << 8) | low))
        : space == NamespaceId.Versions ? Of(NamespaceId.Files, VersionKeys.PathOf(key))
        : new(KeyPlacement.Hash(space == NamespaceId.Files ? NamespaceId.Default : space, key));

    /// <summary>Whether all keys with a prefix have the hash of that prefix, so that they share a bucket.</summary>
    internal static bool IsFixedBy(NamespaceId space, ReadOnlySpan<byte> prefix) =>
        space == NamespaceId.Contents ? prefix.Length >= ContentKeys.HeadBytes
        : (space == NamespaceId.Versions && prefix.Contains((byte)0)) || (space != NamespaceId.Indexes && PartitionKey.IsNamedBy(prefix));

    /// <summary>The bucket that holds this hash: its top log2(<paramref name="count"/>) bits.</summary>
    public BucketId BucketOf(BucketCount count)
    {
        // Shift in two steps. With a single bucket, the total shift is 64, which the processor would treat as 0.
        return new BucketId((uint)(Value >> 1 >> (63 - count.Log2)));
    }

    /// <summary>16 hexadecimal digits.</summary>
    public override string ToString() => Value.ToString("x16", CultureInfo.InvariantCulture);
}
