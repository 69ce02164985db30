using System.Security.Cryptography;

namespace OrleansStore;

/// <summary>The system record that exists for a while after the local lease of a key has ended. Consul's acquire requires it to be missing.</summary>
/// <remarks>Its key is <c>'D' 1 | SHA-256 of the key 32</c>, because the key itself may already have the maximum length.</remarks>
internal static class LockDelay
{
    /// <summary>From feature level 5, the most records for single keys in a bucket. They stay in memory, so further keys share <see cref="AllKeys"/>.</summary>
    public const int MaxRecords = 10_000;

    private const byte Tag = (byte)'D';
    private const int KeyBytes = 1 + SHA256.HashSizeInBytes;

    /// <summary>The key of the record that delays every key of its bucket. Its hash is all zeros.</summary>
    public static StoreKey AllKeys { get; } = new(NamespaceId.System, (byte[])[Tag, .. new byte[SHA256.HashSizeInBytes]]);

    /// <summary>Returns the conditions under which a key is not delayed.</summary>
    public static StepCondition[] ConditionsFor(StoreKey key) => [StepCondition.Missing(KeyOf(key)), StepCondition.Missing(AllKeys)];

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
