using System.Text;

namespace OrleansStore.Client;

/// <summary>
/// The part <c>{x}</c> of a key, which is hashed in place of the whole key. Keys with the same partition key share a bucket, so a transaction over them needs
/// only that bucket.
/// </summary>
/// <remarks>
/// The keys that this class creates start with <c>{x}</c>. The store uses the text between the first opening brace and the next closing brace, so a partition
/// key cannot contain a closing brace.
/// </remarks>
public sealed class PartitionKey
{
    private readonly byte[] _prefix;

    /// <summary>Creates a partition key.</summary>
    /// <param name="bytes">1 to <see cref="StoreLimits.MaxKeyBytes"/> - 2 bytes without <c>}</c>. Copied.</param>
    /// <exception cref="ArgumentException"><paramref name="bytes"/> is out of range.</exception>
    public PartitionKey(ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length is 0 or > StoreLimits.MaxKeyBytes - 2)
        {
            throw new ArgumentException($"A partition key has {bytes.Length} bytes; 1 to {StoreLimits.MaxKeyBytes - 2} are allowed.", nameof(bytes));
        }

        if (bytes.Contains((byte)'}'))
        {
            throw new ArgumentException("A partition key must not contain '}', because that character ends it within a key.", nameof(bytes));
        }

        _prefix = [(byte)'{', .. bytes, (byte)'}'];
    }

    /// <summary>The partition key in braces. Use it as the prefix of a scan.</summary>
    public ReadOnlyMemory<byte> Prefix => _prefix;

    /// <summary>Creates a partition key from the UTF-8 bytes of a text.</summary>
    /// <exception cref="ArgumentException">The text is empty, too long, or holds a closing brace.</exception>
    public static PartitionKey FromText(string text) => new(Encoding.UTF8.GetBytes(text));

    /// <summary>A key of this partition: <c>{x}</c> and the UTF-8 bytes of a text.</summary>
    /// <param name="rest">The rest of the key; may be empty.</param>
    /// <exception cref="ArgumentException">The key is too long.</exception>
    public StoreKey Key(string rest) => Key(Encoding.UTF8.GetBytes(rest));

    /// <summary>A key of this partition: <c>{x}</c> and these bytes.</summary>
    /// <param name="rest">The rest of the key; may be empty. The bytes are copied.</param>
    /// <exception cref="ArgumentException">The key is too long.</exception>
    public StoreKey Key(ReadOnlySpan<byte> rest) => new(NamespaceId.Default, (byte[])[.. _prefix, .. rest]);
}
