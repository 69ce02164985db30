using System.Security.Cryptography;
using OrleansStore.Storage.Encryption;
using OrleansStore.Storage.Testing;

namespace OrleansStore.Storage.Tests.Encryption;

[Trait("Category", "Property")]
public sealed class EnvelopeTests
{
    private static readonly DataKey Key = new(7, default, new SecretKey(TestKeys.BytesOf(1)));

    [Fact]
    public void Envelope_FollowsItsDocumentedLayout_ForAnyMessage()
    {
        var random = new Prng(1);
        using var writer = new EnvelopeWriter();
        using var reader = new EnvelopeReader();
        writer.Begin(Key, messages: 300);
        for (var length = 0; length < 300; length++)
        {
            var (plaintext, place) = (random.NextBytes(length), random.NextBytes(random.Next(40)));

            var envelope = writer.EncryptCopy(plaintext, place);

            var derived = HKDF.DeriveKey(HashAlgorithmName.SHA256, TestKeys.BytesOf(1), 32, envelope[4..20], "OrleansStore envelope"u8.ToArray());
            using var cipher = new AesGcm(derived, 16);
            var decrypted = new byte[length];
            cipher.Decrypt(envelope[20..32], envelope[32..^16], envelope[^16..], decrypted, place);
            Assert.Equal(plaintext, decrypted);
            Assert.Equal([7, 0, 0, 0], envelope[..4]);
            Assert.Equal(plaintext, reader.TryDecrypt(Key.Secret, envelope, place)!.Value.ToArray());
        }
    }

    [Fact]
    public void Envelope_IsRefused_WhenAnyBitItsLengthItsPlaceOrItsKeyDiffers()
    {
        using var writer = new EnvelopeWriter();
        using var reader = new EnvelopeReader();
        writer.Begin(Key, messages: 1);
        var envelope = writer.EncryptCopy("a value"u8, "here"u8);

        for (var bit = Envelope.KeyIdBytes * 8; bit < envelope.Length * 8; bit++)
        {
            byte[] altered = [.. envelope];
            altered[bit / 8] ^= (byte)(1 << (bit % 8));
            Assert.Null(reader.TryDecrypt(Key.Secret, altered, "here"u8));
            Assert.Null(reader.TryDecrypt(Key.Secret, envelope.AsSpan(0, bit / 8).ToArray(), "here"u8));
        }

        Assert.Null(reader.TryDecrypt(Key.Secret, envelope.ToArray(), "there"u8));
        Assert.Null(reader.TryDecrypt(new SecretKey(TestKeys.BytesOf(2)), envelope.ToArray(), "here"u8));
        Assert.NotNull(reader.TryDecrypt(Key.Secret, envelope, "here"u8));
    }

    [Fact]
    public void Writer_RepeatsNoNonceAndChangesItsSalt_WhenItReachesTheLimit()
    {
        using var writer = new EnvelopeWriter(maxMessagesPerSalt: 400);
        using var reader = new EnvelopeReader();
        List<byte[]> envelopes = [];
        foreach (var messages in (int[])[1, 700, 2, 297])
        {
            writer.Begin(Key, messages);
            envelopes.AddRange(Enumerable.Range(0, messages).Select(_ => writer.EncryptCopy([], [])));
        }

        Assert.Equal(1000, envelopes.Select(envelope => Convert.ToHexString(envelope[20..32])).Distinct().Count());
        Assert.Equal([400, 400, 200], envelopes.CountBy(envelope => Convert.ToHexString(envelope[4..20])).Select(salt => salt.Value));
        Assert.All(envelopes, envelope => Assert.NotNull(reader.TryDecrypt(Key.Secret, envelope, [])));
    }
}
