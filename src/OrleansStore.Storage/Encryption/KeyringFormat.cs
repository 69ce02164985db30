using System.Buffers.Binary;
using System.Collections.Immutable;
using OrleansStore.Storage.Checksums;

namespace OrleansStore.Storage.Encryption;

/// <summary>Encodes and decodes the stored keyring.</summary>
/// <remarks>
/// Little-endian. The checksum needs no key, so it distinguishes damage from a wrong master key. The magic number, the version and the checksum have the same
/// positions in every version.
/// <code>
/// offset   0   8 bytes  magic "OSTOKEYS"
///          8   4        format version, 1
///         12   8        fingerprint of the master key
///         20   n        an envelope under the master key, with key id 0 and bytes [0, 20) as associated data
///       20+n   4        CRC32C of all earlier bytes
///
/// content  0   1        1 if plaintext may remain, else 0
///          1  44 each   the data keys, oldest first: id 4, creation time in UTC ticks 8, key 32
/// </code>
/// </remarks>
internal static class KeyringFormat
{
    public const int MaxBytes = 64 * 1024;

    private const int Version = 1;
    private const int HeadBytes = 20;
    private const int KeyHeadBytes = 12;
    private const int KeyBytes = KeyHeadBytes + SecretKey.SizeBytes;
    private const int ChecksumBytes = 4;

    private static ReadOnlySpan<byte> Magic => "OSTOKEYS"u8;

    public static byte[] Encode(KeySet set)
    {
        var bytes = new byte[HeadBytes + Envelope.OverheadBytes + 1 + (set.Keys.Length * KeyBytes) + ChecksumBytes];
        var target = bytes.AsSpan();
        Magic.CopyTo(target);
        BinaryPrimitives.WriteInt32LittleEndian(target[8..], Version);
        BinaryPrimitives.WriteInt64LittleEndian(target[12..], set.Master.Fingerprint);
        var content = target[(HeadBytes + Envelope.HeadBytes)..];
        content[0] = set.AllowsPlaintext ? (byte)1 : (byte)0;
        for (var i = 0; i < set.Keys.Length; i++)
        {
            var key = content[(1 + (i * KeyBytes))..];
            BinaryPrimitives.WriteUInt32LittleEndian(key, set.Keys[i].Id);
            BinaryPrimitives.WriteInt64LittleEndian(key[4..], set.Keys[i].CreatedAt.UtcTicks);
            set.Keys[i].Secret.CopyTo(key[KeyHeadBytes..]);
        }

        using var writer = new EnvelopeWriter();
        writer.Begin(new DataKey(0, default, set.Master), messages: 1);
        writer.Encrypt(target[HeadBytes..^ChecksumBytes], target[..HeadBytes]);
        BinaryPrimitives.WriteUInt32LittleEndian(target[^ChecksumBytes..], Crc32C.Compute(target[..^ChecksumBytes]));
        return bytes;
    }

    /// <param name="location">The folder or database, for messages.</param>
    /// <param name="source">The stored bytes.</param>
    /// <param name="masterKeys">The keys to choose from.</param>
    /// <exception cref="CorruptionException">The keyring is damaged or was altered.</exception>
    /// <exception cref="StoreException">Its format is newer.</exception>
    /// <exception cref="MasterKeyException">It is intact, but needs another master key.</exception>
    public static KeySet Decode(string location, ReadOnlySpan<byte> source, MasterKeys masterKeys)
    {
        var name = $"The keyring in {location}";
        if (source.Length < HeadBytes + ChecksumBytes
            || !source.StartsWith(Magic)
            || BinaryPrimitives.ReadUInt32LittleEndian(source[^ChecksumBytes..]) != Crc32C.Compute(source[..^ChecksumBytes]))
        {
            throw new CorruptionException(name, 0, "a keyring with a valid checksum", $"{source.Length} other bytes");
        }

        if (BinaryPrimitives.ReadInt32LittleEndian(source[8..]) is var version && version != Version)
        {
            throw new StoreException(ErrorCode.UnsupportedFormat, $"{name} has format version {version}; this release reads version {Version}.");
        }

        var fingerprint = BinaryPrimitives.ReadInt64LittleEndian(source[12..]);
        var master = masterKeys.Find(fingerprint) ?? throw MasterKeyException.Wrong(location, fingerprint, masterKeys);
        using var reader = new EnvelopeReader();
        return reader.TryDecrypt(master, source[HeadBytes..^ChecksumBytes].ToArray(), source[..HeadBytes]) is { } content
            ? new KeySet(master, ReadKeys(content.Span[1..]), AllowsPlaintext: content.Span[0] == 1)
            : throw new CorruptionException(name, HeadBytes, "keys that pass authentication", "altered bytes");
    }

    private static ImmutableArray<DataKey> ReadKeys(ReadOnlySpan<byte> source)
    {
        var keys = ImmutableArray.CreateBuilder<DataKey>();
        for (; !source.IsEmpty; source = source[KeyBytes..])
        {
            var createdAt = new DateTimeOffset(BinaryPrimitives.ReadInt64LittleEndian(source[4..]), TimeSpan.Zero);
            keys.Add(new DataKey(BinaryPrimitives.ReadUInt32LittleEndian(source), createdAt, new SecretKey(source[KeyHeadBytes..KeyBytes])));
        }

        return keys.ToImmutable();
    }
}
