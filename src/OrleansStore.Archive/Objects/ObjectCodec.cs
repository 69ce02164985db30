using System.Buffers.Binary;
using System.Globalization;
using System.Security.Cryptography;
using OrleansStore.Archive.Manifests;
using OrleansStore.Storage.Encryption;
using ZstdSharp;

namespace OrleansStore.Archive.Objects;

/// <summary>Compresses, encrypts and hashes the objects of one backup. Safe for concurrent use.</summary>
/// <remarks>A stored object is one Zstandard frame. In an encrypted backup, that frame is in an <see cref="Envelope"/>.</remarks>
internal sealed class ObjectCodec
{
    private const int Level = 1;
    private const uint EnvelopeKeyId = 1;

    private readonly DataKey? _key;
    private readonly byte[] _hashKey = [];

    private ObjectCodec(SecretKey? master)
    {
        if (master is not null)
        {
            KeyId = MasterKeys.IdOf(master.Fingerprint);
            _key = new DataKey(EnvelopeKeyId, default, new SecretKey(Derive(master, "OrleansStore backup objects"u8)));
            _hashKey = Derive(master, "OrleansStore backup hashes"u8);
            BoundarySeed = BinaryPrimitives.ReadUInt64LittleEndian(Derive(master, "OrleansStore backup boundaries"u8));
        }
    }

    /// <summary>The id of the master key; null without encryption.</summary>
    public string? KeyId { get; }

    /// <summary>Varies the boundaries of chunks with the key, so that their sizes do not confirm a guess of the records.</summary>
    public ulong BoundarySeed { get; }

    /// <summary>Returns the codec for a new backup, which uses the first key.</summary>
    public static ObjectCodec ForWriting(MasterKeys? keys) => new(keys?.Current);

    /// <summary>Returns the codec of an existing backup.</summary>
    /// <exception cref="StoreException"><see cref="ErrorCode.BadRequest"/>: the backup is encrypted with a key that was not given.</exception>
    public static ObjectCodec ForReading(BackupSummary backup, MasterKeys? keys)
    {
        if (backup.KeyId is null)
        {
            return new ObjectCodec(null);
        }

        var key = long.TryParse(backup.KeyId, NumberStyles.AllowHexSpecifier, null, out var fingerprint) ? keys?.Find(fingerprint) : null;
        var given = keys is null ? "no key was given" : $"the given keys are {keys}";
        return new ObjectCodec(key ?? throw new StoreException(
            ErrorCode.BadRequest, $"Backup {backup.Id} is encrypted with key {backup.KeyId}, but {given}. Add that key to the file of --backup-key-file."));
    }

    public string Hash(ReadOnlySpan<byte> plain) => Convert.ToHexStringLower(_key is null ? SHA256.HashData(plain) : HMACSHA256.HashData(_hashKey, plain));

    /// <summary>Returns the stored form. The caller owns it.</summary>
    /// <param name="plain">The content.</param>
    /// <param name="associatedData">Bytes that decryption authenticates together with the content.</param>
    /// <param name="isRare">Whether the buffer bypasses the pool.</param>
    public PooledBytes Encode(ReadOnlySpan<byte> plain, ReadOnlySpan<byte> associatedData, bool isRare = false)
    {
        var (head, overhead) = _key is null ? (0, 0) : (Envelope.HeadBytes, Envelope.OverheadBytes);
        var stored = new PooledBytes(Compressor.GetCompressBound(plain.Length) + overhead, isRare);
        using var compressor = new Compressor(Level);
        stored.Length = compressor.Wrap(plain, stored.Span[head..]) + overhead;
        if (_key is not null)
        {
            using var envelopes = new EnvelopeWriter();
            envelopes.Begin(_key, messages: 1);
            envelopes.Encrypt(stored.Span, associatedData);
        }

        return stored;
    }

    /// <summary>Decodes a stored form, and overwrites it while doing so.</summary>
    /// <returns>False if it was altered, or does not expand to exactly the length of <paramref name="plain"/>.</returns>
    public bool TryDecode(Memory<byte> stored, ReadOnlySpan<byte> associatedData, Span<byte> plain) =>
        TryDecode(stored, associatedData, plain, out var written) && written == plain.Length;

    /// <summary>Decodes a stored form of unknown length. Returns false if it is malformed or does not fit.</summary>
    public bool TryDecode(Memory<byte> stored, ReadOnlySpan<byte> associatedData, Span<byte> plain, out int written)
    {
        written = 0;
        if (_key is not null)
        {
            using var envelopes = new EnvelopeReader();
            if (envelopes.TryDecrypt(_key.Secret, stored, associatedData) is not { } decrypted)
            {
                return false;
            }

            stored = decrypted;
        }

        try
        {
            using var decompressor = new Decompressor();
            return decompressor.TryUnwrap(stored.Span, plain, out written);
        }
        catch (ZstdException)
        {
            return false;
        }
    }

    // Separate keys keep an envelope of a backup from being valid in a data folder that has the same master key.
    private static byte[] Derive(SecretKey master, ReadOnlySpan<byte> purpose)
    {
        Span<byte> secret = stackalloc byte[SecretKey.SizeBytes];
        master.CopyTo(secret);
        var derived = new byte[SecretKey.SizeBytes];
        HKDF.DeriveKey(HashAlgorithmName.SHA256, secret, derived, salt: [], purpose);
        return derived;
    }
}
