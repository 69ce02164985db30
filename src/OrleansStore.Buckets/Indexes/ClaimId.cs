using System.Buffers;
using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;

namespace OrleansStore.Buckets.Indexes;

/// <summary>Names the claim of one value of a unique index.</summary>
/// <param name="Key">The key of the claim's record.</param>
/// <param name="LockKey">
/// The key <c>NAME/@claim/…</c> in the default namespace, which has no record. It places the claim, and guards and locks name the claim by it.
/// </param>
internal sealed record ClaimId(StoreKey Key, StoreKey LockKey)
{
    // The build and the digest.
    private const int IdBytes = 32;

    /// <summary>The first half of the SHA-256 of the build and the values.</summary>
    public UInt128 Digest => BinaryPrimitives.ReadUInt128BigEndian(Key.Bytes.Span[IndexKeys.BuildPrefixBytes..]);

    public static ClaimId Of(ReadOnlySpan<byte> collection, UInt128 build, ReadOnlySpan<byte> values)
    {
        var prefix = IndexKeys.PrefixOf(IndexRecord.Claim, build);
        byte[] key = [.. prefix, .. SHA256.HashData([.. prefix, .. values]).AsSpan(0, 16), 0, 0];
        var lockKey = new StoreKey(
            NamespaceId.Default, (byte[])[.. collection, .. "/@claim/"u8, .. Encoding.ASCII.GetBytes(Convert.ToHexString(key, 1, IdBytes))]);
        return new ClaimId(IndexKeys.Place(key, lockKey), lockKey);
    }

    /// <summary>Returns null if a key is no lock key.</summary>
    public static ClaimId? TryParse(StoreKey lockKey)
    {
        var key = new byte[1 + IdBytes + IndexKeys.HashBytes];
        key[0] = (byte)IndexRecord.Claim;
        return lockKey.Bytes.Span is { Length: > 2 * IdBytes } text && text[..^(2 * IdBytes)].EndsWith("/@claim/"u8)
            && Convert.FromHexString(text[^(2 * IdBytes)..], key.AsSpan(1, IdBytes), out _, out _) == OperationStatus.Done
            && IndexKeys.Place(key, lockKey) is var placed
            ? new ClaimId(placed, lockKey)
            : null;
    }
}
