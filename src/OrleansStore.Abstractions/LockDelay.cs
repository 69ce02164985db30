using System.Security.Cryptography;

namespace OrleansStore;

/// <summary>The system record that exists for a while after the local lease of a key has ended. Consul's acquire requires it to be missing.</summary>
/// <remarks>Its key is <c>'D' 1 | SHA-256 of the key 32</c>, because the key itself may already have the maximum length.</remarks>
internal static class LockDelay
{
    private const byte Tag = (byte)'D';
    private const int KeyBytes = 1 + SHA256.HashSizeInBytes;

    /// <summary>Returns the key of the record that delays a key of the default namespace.</summary>
    public static StoreKey KeyOf(StoreKey key)
    {
        var bytes = new byte[KeyBytes];
        bytes[0] = Tag;
        SHA256.HashData(key.Bytes.Span, bytes.AsSpan(1));
        return new StoreKey(NamespaceId.System, bytes);
    }

    public static bool IsKey(StoreKey key) => key.Namespace == NamespaceId.System && key.Bytes.Length == KeyBytes && key.Bytes.Span[0] == Tag;
}
