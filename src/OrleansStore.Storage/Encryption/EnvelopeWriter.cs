using System.Buffers.Binary;
using System.Security.Cryptography;
using OrleansStore.Diagnostics;

namespace OrleansStore.Storage.Encryption;

/// <summary>Encrypts batches of messages with a key that it derives from a random salt. Used by one caller at a time.</summary>
/// <param name="maxMessagesPerSalt">The default keeps the probability that two random nonces of one derived key are equal below 2^-40.</param>
internal sealed class EnvelopeWriter(int maxMessagesPerSalt = 1 << 28) : IDisposable
{
    private const int MaxNoncesPerDraw = 256;

    private readonly byte[] _keyIdAndSalt = new byte[Envelope.NonceOffset];
    private byte[] _nonces = [];
    private Memory<byte> _unusedNonces;
    private DataKey? _key;
    private AesGcm? _cipher;
    private int _messagesWithSalt;
    private int _messagesLeftInBatch;

    /// <summary>Starts a batch. Its nonces are drawn together, and none is kept for a later batch, where a restored machine would use it again.</summary>
    /// <param name="key">The key of the batch.</param>
    /// <param name="messages">The number of calls of <see cref="Encrypt"/> that follow.</param>
    public void Begin(DataKey key, int messages)
    {
        (_messagesLeftInBatch, _unusedNonces) = (messages, default);
        if (key.Secret.Fingerprint != _key?.Secret.Fingerprint)
        {
            Derive(key);
        }
    }

    /// <summary>Encrypts a message in place.</summary>
    /// <param name="envelope">Holds the plaintext at <see cref="Envelope.HeadBytes"/>, followed by space for the tag.</param>
    /// <param name="associatedData">Describes the place of the message. It is authenticated but not stored.</param>
    public void Encrypt(Span<byte> envelope, ReadOnlySpan<byte> associatedData)
    {
        Invariant.Check(_messagesLeftInBatch > 0, $"a batch has more messages than were announced");
        if (_messagesWithSalt == maxMessagesPerSalt)
        {
            Derive(_key!);
        }

        if (_unusedNonces.IsEmpty)
        {
            DrawNonces();
        }

        var nonce = envelope.Slice(Envelope.NonceOffset, Envelope.NonceBytes);
        _keyIdAndSalt.CopyTo(envelope);
        _unusedNonces.Span[..Envelope.NonceBytes].CopyTo(nonce);
        _unusedNonces = _unusedNonces[Envelope.NonceBytes..];
        _messagesLeftInBatch--;
        _messagesWithSalt++;
        var content = envelope[Envelope.HeadBytes..^Envelope.TagBytes];
        _cipher!.Encrypt(nonce, content, content, envelope[^Envelope.TagBytes..], associatedData);
    }

    /// <summary>Returns a new envelope with a copy of the plaintext.</summary>
    public byte[] EncryptCopy(ReadOnlySpan<byte> plaintext, ReadOnlySpan<byte> associatedData)
    {
        var envelope = new byte[Envelope.OverheadBytes + plaintext.Length];
        plaintext.CopyTo(envelope.AsSpan(Envelope.HeadBytes));
        Encrypt(envelope, associatedData);
        return envelope;
    }

    public void Dispose() => _cipher?.Dispose();

    private void Derive(DataKey key)
    {
        BinaryPrimitives.WriteUInt32LittleEndian(_keyIdAndSalt, key.Id);
        KernelRandom.Fill(_keyIdAndSalt.AsSpan(Envelope.KeyIdBytes));
        _cipher?.Dispose();
        _cipher = key.Secret.CreateCipher(Envelope.SaltOf(_keyIdAndSalt));
        (_key, _messagesWithSalt) = (key, 0);
    }

    private void DrawNonces()
    {
        var bytes = Math.Min(_messagesLeftInBatch, MaxNoncesPerDraw) * Envelope.NonceBytes;
        if (_nonces.Length < bytes)
        {
            _nonces = new byte[bytes];
        }

        _unusedNonces = _nonces.AsMemory(0, bytes);
        KernelRandom.Fill(_unusedNonces.Span);
    }
}
