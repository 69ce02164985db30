using System.Security.Cryptography;

namespace OrleansStore.Storage.Encryption;

/// <summary>Decrypts envelopes. It keeps the last derived key, because neighbors usually have the same salt. Used by one caller at a time.</summary>
internal sealed class EnvelopeReader : IDisposable
{
    private readonly byte[] _salt = new byte[Envelope.SaltBytes];
    private SecretKey? _key;
    private AesGcm? _cipher;

    /// <summary>Decrypts an envelope in place.</summary>
    /// <returns>The plaintext, as a slice of the envelope. Null if the envelope was altered, or has another key or other associated data.</returns>
    public Memory<byte>? TryDecrypt(SecretKey key, Memory<byte> envelope, ReadOnlySpan<byte> associatedData)
    {
        var bytes = envelope.Span;
        if (bytes.Length < Envelope.OverheadBytes)
        {
            return null;
        }

        if (_cipher is null || key != _key || !Envelope.SaltOf(bytes).SequenceEqual(_salt))
        {
            _cipher?.Dispose();
            Envelope.SaltOf(bytes).CopyTo(_salt);
            (_key, _cipher) = (key, key.CreateCipher(_salt));
        }

        var content = envelope[Envelope.HeadBytes..^Envelope.TagBytes];
        try
        {
            _cipher.Decrypt(bytes.Slice(Envelope.NonceOffset, Envelope.NonceBytes), content.Span, bytes[^Envelope.TagBytes..], content.Span, associatedData);
            return content;
        }
        catch (AuthenticationTagMismatchException)
        {
            return null;
        }
    }

    public void Dispose() => _cipher?.Dispose();
}
