using System.Buffers.Binary;
using OrleansStore.Storage.Databases;
using OrleansStore.Storage.Encryption;

namespace OrleansStore.Storage.Postgres;

/// <summary>The primary key of a row of <c>sorted_table_chunk</c>, and the encryption of its data.</summary>
/// <remarks>
/// An encrypted row has one <see cref="Envelope"/> for each frame of 4 KiB, so that reading a block needs only a part of it. The associated data of a frame is
/// the byte 'T', followed by the bucket, the table's number and the frame's offset in the table, each in 8 bytes, little-endian.
/// </remarks>
internal readonly record struct TableChunk(long Bucket, long Number, int Chunk)
{
    public const int FrameBytes = 4096;
    public const int EncryptedFrameBytes = FrameBytes + Envelope.OverheadBytes;
    public const int Frames = ITableRows.ChunkBytes / FrameBytes;

    private string Source => $"table {Number} of bucket {Bucket} in orleansstore.sorted_table_chunk";

    public long OffsetOf(int frame) => (((long)Chunk * Frames) + frame) * FrameBytes;

    public byte[] Encrypt(DataKey key, ReadOnlySpan<byte> content)
    {
        var frames = (content.Length + FrameBytes - 1) / FrameBytes;
        var stored = new byte[content.Length + (frames * Envelope.OverheadBytes)];
        using var writer = new EnvelopeWriter();
        writer.Begin(key, frames);
        for (var frame = 0; frame < frames; frame++)
        {
            var part = content[(frame * FrameBytes)..Math.Min((frame + 1) * FrameBytes, content.Length)];
            var envelope = stored.AsSpan(frame * EncryptedFrameBytes, part.Length + Envelope.OverheadBytes);
            part.CopyTo(envelope[Envelope.HeadBytes..]);
            writer.Encrypt(envelope, PlaceOf(frame));
        }

        return stored;
    }

    /// <summary>Decrypts adjacent frames in place, and returns their content.</summary>
    /// <param name="stored">The frames.</param>
    /// <param name="frame">The position of the first one in the row.</param>
    /// <param name="keyId">The key that the row names.</param>
    /// <param name="key">That key, if the keyring has it.</param>
    /// <param name="allowsPlaintext">Whether plaintext was allowed before the row was read.</param>
    /// <exception cref="CorruptionException">A frame is damaged or misplaced, or has an unknown key.</exception>
    public Span<byte> Decrypt(byte[] stored, int frame, uint keyId, DataKey? key, bool allowsPlaintext)
    {
        if (keyId == DataKey.PlaintextId)
        {
            return allowsPlaintext ? stored : throw Decryptor.UnexpectedPlaintext(Source, OffsetOf(frame));
        }

        var secret = key?.Secret ?? throw new CorruptionException(Source, OffsetOf(frame), "data with a key of the keyring", $"data with key {keyId}");
        using var reader = new EnvelopeReader();
        var length = 0;
        for (var start = 0; start < stored.Length; start += EncryptedFrameBytes, frame++)
        {
            var content = reader.TryDecrypt(secret, stored.AsMemory(start, Math.Min(EncryptedFrameBytes, stored.Length - start)), PlaceOf(frame))
                ?? throw new CorruptionException(Source, OffsetOf(frame), $"data that passes authentication with key {keyId}", "altered or misplaced bytes");
            content.CopyTo(stored.AsMemory(length));
            length += content.Length;
        }

        return stored.AsSpan(0, length);
    }

    private byte[] PlaceOf(int frame)
    {
        var place = new byte[1 + (3 * sizeof(long))];
        place[0] = (byte)'T';
        BinaryPrimitives.WriteInt64LittleEndian(place.AsSpan(1), Bucket);
        BinaryPrimitives.WriteInt64LittleEndian(place.AsSpan(9), Number);
        BinaryPrimitives.WriteInt64LittleEndian(place.AsSpan(17), OffsetOf(frame));
        return place;
    }
}
