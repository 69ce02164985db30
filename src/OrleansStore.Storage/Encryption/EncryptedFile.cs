using System.Buffers.Binary;
using OrleansStore.Diagnostics;
using OrleansStore.Storage.Files;

namespace OrleansStore.Storage.Encryption;

/// <summary>Presents a file of encrypted frames as its plaintext. It is written sequentially and can be read at any offset, by one caller at a time.</summary>
/// <remarks>
/// <code>
/// offset   0   8 bytes  magic "OSTOENC1"
///          8  16        file id, random
///         24  65,584    a frame: an envelope with 65,536 bytes of content. Frames repeat, and only the last one may be shorter
/// </code>
/// The associated data of a frame is bytes [0, 24) followed by the frame's number (8 bytes, little-endian, from 0). Nothing marks the last frame, so the
/// content must have an end marker of its own, as a snapshot has in its footer. An incomplete frame stays in memory until <see cref="FlushAsync"/>.
/// </remarks>
internal sealed class EncryptedFile : IFile
{
    public const int HeaderBytes = 24;
    public const int FrameContentBytes = 64 * 1024;
    public const int FrameBytes = FrameContentBytes + Envelope.OverheadBytes;

    private readonly IFile _file;
    private readonly Decryptor _decryptor;
    private readonly EnvelopeWriter _writer = new();
    private readonly DataKey? _writeKey;
    private readonly byte[] _associatedData = new byte[HeaderBytes + sizeof(long)];

    // Holds the frame that was last read or written. After a read, _cached is its decrypted content.
    private readonly byte[] _frame = new byte[HeaderBytes + FrameBytes];
    private ReadOnlyMemory<byte> _cached;
    private long _cachedNumber = -1;

    // Invariant: null until the first change. From then on it holds the content after the last complete frame.
    private byte[]? _tail;
    private bool _isTailStored = true;
    private long _length;

    /// <param name="file">The stored file, which this object then owns.</param>
    /// <param name="header">Its first bytes; empty for a new file.</param>
    /// <param name="storedBytes">Its length.</param>
    /// <param name="keyring">The keys for reading.</param>
    /// <param name="writeKey">The key for writing; null if the file is only read.</param>
    public EncryptedFile(IFile file, ReadOnlySpan<byte> header, long storedBytes, Keyring keyring, DataKey? writeKey)
    {
        (_file, _decryptor, _writeKey) = (file, new Decryptor(keyring), writeKey);
        header[..Math.Min(header.Length, HeaderBytes)].CopyTo(_associatedData);

        // A last frame that is too short to be valid counts as one byte, so that reading it reports the damage.
        var (frames, rest) = Math.DivRem(Math.Max(storedBytes - HeaderBytes, 0), FrameBytes);
        _length = (frames * FrameContentBytes) + (rest == 0 ? 0 : Math.Max(rest - Envelope.OverheadBytes, 1));
    }

    public string Path => _file.Path;

    /// <summary>The length of the stored file once it is flushed.</summary>
    public long StoredBytes => HeaderBytes + _length + ((_length + FrameContentBytes - 1) / FrameContentBytes * Envelope.OverheadBytes);

    /// <summary>The most bytes that <see cref="FlushAsync"/> adds to the stored file.</summary>
    public long TailBytes => HeaderBytes + (_length % FrameContentBytes) + Envelope.OverheadBytes;

    public bool IsClosed { get; private set; }

    private static ReadOnlySpan<byte> Magic => "OSTOENC1"u8;

    /// <summary>Returns the key id of a file that starts with these bytes, or null if they are not a header and the start of a frame.</summary>
    public static uint? KeyIdOf(ReadOnlySpan<byte> start) =>
        start.Length >= HeaderBytes + Envelope.KeyIdBytes && start.StartsWith(Magic) ? Envelope.KeyIdOf(start[HeaderBytes..]) : null;

    /// <summary>Returns the size of the frames that appending this much content completes.</summary>
    public long GrowthBy(int bytes) => ((_length % FrameContentBytes) + bytes) / FrameContentBytes * FrameBytes;

    public ValueTask<long> GetLengthAsync() => ValueTask.FromResult(_length);

    /// <exception cref="CorruptionException">A frame is damaged, or the file is not encrypted.</exception>
    public async ValueTask<int> ReadAsync(long offset, Memory<byte> buffer)
    {
        var read = 0;
        while (read < buffer.Length && offset + read < _length)
        {
            var (number, start) = Math.DivRem(offset + read, FrameContentBytes);
            var content = (await ReadFrameAsync(number))[(int)start..];
            var count = Math.Min(content.Length, buffer.Length - read);
            content[..count].CopyTo(buffer[read..]);
            read += count;
        }

        return read;
    }

    /// <summary>Writes at the end. An earlier offset first truncates the content, so a failed write can be repeated.</summary>
    public async ValueTask WriteAsync(long offset, ReadOnlyMemory<byte> data)
    {
        if (_tail is null || offset != _length)
        {
            await SetLengthAsync(offset);
        }

        while (!data.IsEmpty)
        {
            var used = (int)(_length % FrameContentBytes);
            var count = Math.Min(FrameContentBytes - used, data.Length);
            data[..count].CopyTo(_tail.AsMemory(used));
            _isTailStored = false;
            if (used + count == FrameContentBytes)
            {
                await StoreTailAsync(FrameContentBytes);
            }

            _length += count;
            data = data[count..];
        }
    }

    /// <summary>Truncates the content. A frame that is cut is written again later, with a new nonce.</summary>
    public async ValueTask SetLengthAsync(long length)
    {
        Invariant.Check(length <= _length, $"{Path} has {_length} bytes and cannot be extended to {length}");
        var (number, used) = Math.DivRem(length, FrameContentBytes);
        var tail = new byte[FrameContentBytes];
        if (used > 0)
        {
            (await ReadFrameAsync(number))[..(int)used].CopyTo(tail);
        }

        await _file.SetLengthAsync(number == 0 ? 0 : PositionOf(number));
        (_tail, _length, _isTailStored, _cachedNumber) = (tail, length, used == 0, -1);
    }

    /// <summary>Writes the incomplete last frame. Unlike a failed sync, a failure here can be retried.</summary>
    public ValueTask FlushAsync() => _isTailStored ? ValueTask.CompletedTask : StoreTailAsync((int)(_length % FrameContentBytes));

    public async ValueTask SyncAsync()
    {
        await FlushAsync();
        await _file.SyncAsync();
    }

    public ValueTask DisposeAsync()
    {
        IsClosed = true;
        _decryptor.Dispose();
        _writer.Dispose();
        return _file.DisposeAsync();
    }

    private static long PositionOf(long frame) => HeaderBytes + (frame * FrameBytes);

    private async ValueTask<ReadOnlyMemory<byte>> ReadFrameAsync(long number)
    {
        if (_tail is not null && number == _length / FrameContentBytes)
        {
            return _tail.AsMemory(0, (int)(_length % FrameContentBytes));
        }

        if (!_associatedData.AsSpan().StartsWith(Magic))
        {
            throw Decryptor.UnexpectedPlaintext(Path, 0);
        }

        if (number != _cachedNumber)
        {
            _cachedNumber = -1;
            var envelope = _frame.AsMemory(0, (int)Math.Min(FrameContentBytes, _length - (number * FrameContentBytes)) + Envelope.OverheadBytes);
            if (await _file.ReadAsync(PositionOf(number), envelope) is var read && read != envelope.Length)
            {
                throw new CorruptionException(Path, PositionOf(number), $"a frame of {envelope.Length} bytes", $"{read}, then the end of the file");
            }

            BinaryPrimitives.WriteInt64LittleEndian(_associatedData.AsSpan(HeaderBytes), number);
            _cached = await _decryptor.DecryptAsync(envelope, _associatedData, Path, PositionOf(number));
            _cachedNumber = number;
        }

        return _cached;
    }

    private async ValueTask StoreTailAsync(int count)
    {
        var number = _length / FrameContentBytes;
        if (number == 0)
        {
            // A file that starts again gets a new id, so that none of its earlier frames fits into it.
            Magic.CopyTo(_associatedData);
            KernelRandom.Fill(_associatedData.AsSpan(Magic.Length..HeaderBytes));
        }

        _cachedNumber = -1;
        var bytes = _frame.AsMemory(0, HeaderBytes + count + Envelope.OverheadBytes);
        _associatedData.AsSpan(0, HeaderBytes).CopyTo(_frame);
        _tail.AsSpan(0, count).CopyTo(_frame.AsSpan(HeaderBytes + Envelope.HeadBytes));
        BinaryPrimitives.WriteInt64LittleEndian(_associatedData.AsSpan(HeaderBytes), number);
        _writer.Begin(_writeKey ?? throw new InvalidOperationException($"{Path} was opened for reading."), messages: 1);
        _writer.Encrypt(bytes.Span[HeaderBytes..], _associatedData);
        await (number == 0 ? _file.WriteAsync(0, bytes) : _file.WriteAsync(PositionOf(number), bytes[HeaderBytes..]));
        _isTailStored = true;
    }
}
