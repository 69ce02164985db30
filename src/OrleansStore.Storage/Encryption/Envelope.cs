using System.Buffers.Binary;

namespace OrleansStore.Storage.Encryption;

/// <summary>The format of one encrypted message: the data of a log entry, a frame of a snapshot, or the content of the keyring.</summary>
/// <remarks>
/// <code>
/// offset   0   4 bytes  key id, little-endian
///          4  16        salt; the AES key is HKDF-SHA256(key, salt, "OrleansStore envelope")
///         20  12        nonce, random
///         32   n        AES-256-GCM ciphertext
///       32+n  16        tag
/// </code>
/// </remarks>
internal static class Envelope
{
    public const int KeyIdBytes = 4;
    public const int SaltBytes = 16;
    public const int NonceBytes = 12;
    public const int TagBytes = 16;
    public const int NonceOffset = KeyIdBytes + SaltBytes;
    public const int HeadBytes = NonceOffset + NonceBytes;
    public const int OverheadBytes = HeadBytes + TagBytes;

    public static uint KeyIdOf(ReadOnlySpan<byte> envelope) => BinaryPrimitives.ReadUInt32LittleEndian(envelope);

    public static ReadOnlySpan<byte> SaltOf(ReadOnlySpan<byte> envelope) => envelope.Slice(KeyIdBytes, SaltBytes);
}
