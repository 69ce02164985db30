using System.Runtime.InteropServices;
using OrleansStore.Consensus;

namespace OrleansStore.Storage.Encryption;

/// <summary>Decrypts the result of one read with the keys of a keyring, and refuses plaintext once none may remain. Used by one caller at a time.</summary>
/// <remarks>Create it before the read. Plaintext that was read just before it was rewritten is then still accepted.</remarks>
internal sealed class Decryptor(Keyring keyring) : IDisposable
{
    private readonly EnvelopeReader _reader = new();
    private readonly byte[] _entryPlace = new byte[EncryptedEntry.PlaceBytes];

    public bool AllowsPlaintext { get; } = keyring.State.AllowsPlaintext;

    public static CorruptionException UnexpectedPlaintext(string source, long offset) =>
        new(source, offset, "encrypted data, because the keyring records that no plaintext is left", "data that is not encrypted");

    /// <summary>Decrypts an envelope in place and returns the plaintext.</summary>
    /// <param name="envelope">The stored bytes.</param>
    /// <param name="associatedData">Describes the place at which the envelope was found.</param>
    /// <param name="source">The file or table, for messages.</param>
    /// <param name="offset">The position in it, for messages.</param>
    /// <exception cref="CorruptionException">The envelope is damaged, was altered or moved, or has an unknown key.</exception>
    public async ValueTask<Memory<byte>> DecryptAsync(Memory<byte> envelope, ReadOnlyMemory<byte> associatedData, string source, long offset)
    {
        if (envelope.Length < Envelope.OverheadBytes)
        {
            throw new CorruptionException(source, offset, $"encrypted data of at least {Envelope.OverheadBytes} bytes", $"{envelope.Length} bytes");
        }

        var id = Envelope.KeyIdOf(envelope.Span);
        var key = await keyring.FindAsync(id) ?? throw new CorruptionException(source, offset, "data with a key of the keyring", $"data with key {id}");
        return _reader.TryDecrypt(key.Secret, envelope, associatedData.Span)
            ?? throw new CorruptionException(source, offset, $"data that passes authentication with key {id}", "altered or misplaced bytes");
    }

    /// <summary>Returns the entry that a stored entry holds. The stored data is overwritten, so the caller must own its buffer.</summary>
    /// <exception cref="CorruptionException">The entry cannot be decrypted, or is plaintext although none may remain.</exception>
    public async ValueTask<Entry> DecryptAsync(BucketId bucket, Entry stored, string source, long offset)
    {
        if (!EncryptedEntry.IsEncrypted(stored.Type))
        {
            return AllowsPlaintext ? stored : throw UnexpectedPlaintext(source, offset);
        }

        var entry = stored with { Type = EncryptedEntry.Unmark(stored.Type) };
        EncryptedEntry.WritePlace(_entryPlace, bucket, entry.Id, entry.Type);
        return entry with { Data = await DecryptAsync(MemoryMarshal.AsMemory(stored.Data), _entryPlace, source, offset) };
    }

    public void Dispose() => _reader.Dispose();
}
