using System.Buffers.Binary;
using System.Security.Cryptography;

namespace OrleansStore.Storage.Encryption;

/// <summary>The bytes of a master key or a data key. They are used only to derive other keys.</summary>
internal sealed class SecretKey
{
    public const int SizeBytes = 32;

    private readonly byte[] _bytes;

    public SecretKey(ReadOnlySpan<byte> bytes)
    {
        ArgumentOutOfRangeException.ThrowIfNotEqual(bytes.Length, SizeBytes);
        _bytes = bytes.ToArray();
        Span<byte> fingerprint = stackalloc byte[sizeof(long)];
        HKDF.DeriveKey(HashAlgorithmName.SHA256, _bytes, fingerprint, salt: [], "OrleansStore fingerprint"u8);
        Fingerprint = BinaryPrimitives.ReadInt64LittleEndian(fingerprint);
    }

    /// <summary>Identifies the key without revealing it.</summary>
    public long Fingerprint { get; }

    public static SecretKey Generate()
    {
        Span<byte> bytes = stackalloc byte[SizeBytes];
        KernelRandom.Fill(bytes);
        return new SecretKey(bytes);
    }

    /// <summary>Derives the cipher for the envelopes that have this salt. The caller owns it.</summary>
    public AesGcm CreateCipher(ReadOnlySpan<byte> salt)
    {
        Span<byte> derived = stackalloc byte[SizeBytes];
        HKDF.DeriveKey(HashAlgorithmName.SHA256, _bytes, derived, salt, "OrleansStore envelope"u8);
        return new AesGcm(derived, Envelope.TagBytes);
    }

    public void CopyTo(Span<byte> target) => _bytes.CopyTo(target);
}
