namespace OrleansStore;

/// <summary>Makes the nonce of a <see cref="LockToken"/> identify the keyspace of its lock, so that the token protects writes in any keyspace.</summary>
/// <remarks>
/// Released clients parse tokens strictly, so a token cannot have a field for the keyspace. The layout never changes:
/// <code>
/// from the highest bit: marker 8 | hash of the random bits and the keyspace name 32 | random 24
/// </code>
/// The nonces of earlier releases are random in all bits. They match no keyspace, and their locks are looked up in the keyspace of the write.
/// </remarks>
internal static class LockNonce
{
    private const ulong Marker = 0xA7;
    private const int MarkerShift = 56;
    private const int RandomBits = 24;
    private const ulong RandomMask = (1UL << RandomBits) - 1;

    /// <summary>Returns a nonce for a lock in a keyspace.</summary>
    public static ulong Create(string keyspace, ulong random)
    {
        var hash = random & RandomMask;
        foreach (var character in keyspace)
        {
            hash = Mix((hash << 8) ^ (hash >> 56) ^ character);
        }

        return (Marker << MarkerShift) | (hash >> 32 << RandomBits) | (random & RandomMask);
    }

    /// <summary>Whether a nonce may have been made by <see cref="Create"/>.</summary>
    public static bool MayNameKeyspace(ulong nonce) => nonce >> MarkerShift == Marker;

    /// <summary>Whether a nonce was made for a keyspace.</summary>
    public static bool Names(ulong nonce, string keyspace) => Create(keyspace, nonce) == nonce;

    private static ulong Mix(ulong value) => new SplitMix64(value).NextUInt64();
}
