using System.Numerics;

namespace OrleansStore;

/// <summary>The hash that assigns a key to a bucket. The store and its clients share it, and infra/docs/design/placement.md specifies it.</summary>
internal static class KeyPlacement
{
    public const ulong Key0 = 0x53736e61656c724fUL;
    public const ulong Key1 = 0x79656b2d65726f74UL;

    /// <summary>Returns the text between the first <c>{</c> and the next <c>}</c> if it is not empty, and otherwise the whole key.</summary>
    public static ReadOnlySpan<byte> PartitionKeyOf(ReadOnlySpan<byte> key)
    {
        var open = key.IndexOf((byte)'{');
        if (open < 0)
        {
            return key;
        }

        var inside = key[(open + 1)..];
        var length = inside.IndexOf((byte)'}');
        return length > 0 ? inside[..length] : key;
    }

    public static ulong Hash(NamespaceId space, ReadOnlySpan<byte> key) => SipHash24.Hash(Key0, Key1, space.Value, PartitionKeyOf(key));

    /// <summary>Returns the bucket number of a key of the default namespace.</summary>
    /// <param name="key">The bytes of the key.</param>
    /// <param name="bucketCount">The number of buckets of the keyspace: a power of two.</param>
    public static int BucketOf(ReadOnlySpan<byte> key, int bucketCount) =>
        (int)(Hash(NamespaceId.Default, key) >> 1 >> (63 - BitOperations.Log2((uint)bucketCount)));
}
