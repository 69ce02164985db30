using System.Globalization;
using OrleansStore.Files.Quotas;

namespace OrleansStore.Files.Contents;

/// <summary>Reads a body once. It enforces the size limit, and checks the length and the checksum before it reports the end.</summary>
internal sealed class BodyReader
{
    private readonly FileBody _body;
    private readonly long _maxBytes;
    private ReadOnlyMemory<byte> _head;
    private bool _hasEnded;

    /// <exception cref="StoreException">The declared length is above the limit.</exception>
    public BodyReader(FileBody body, long maxBytes)
    {
        (_body, _maxBytes) = (body, maxBytes);
        CheckLimit(body.Length ?? 0);
    }

    /// <summary>Is raised to the declared length before the first read, or else as the bytes arrive; null if the body needs no quota.</summary>
    public QuotaReservation? Quota { get; init; }

    /// <summary>The number of bytes that were taken from the stream.</summary>
    public long Length { get; private set; }

    /// <summary>The checksum of these bytes.</summary>
    public uint Crc32C { get; private set; }

    /// <summary>Returns the whole body if it has at most some length. Otherwise it returns null, and the body can still be read from its beginning.</summary>
    public async ValueTask<ReadOnlyMemory<byte>?> ReadIfShortAsync(int maxBytes, CancellationToken cancellationToken)
    {
        if (_body.Length > maxBytes)
        {
            return null;
        }

        var (buffer, length) = (new byte[(int)(_body.Length ?? maxBytes) + 1], 0);
        while (length < buffer.Length && await ReceiveAsync(buffer.AsMemory(length), cancellationToken) is > 0 and var count)
        {
            length += count;
        }

        _head = buffer.AsMemory(0, length);
        return _hasEnded ? _head : default(ReadOnlyMemory<byte>?);
    }

    /// <summary>Reads the next bytes, and returns 0 at the end.</summary>
    public ValueTask<int> ReadAsync(Memory<byte> destination, CancellationToken cancellationToken)
    {
        if (_head.IsEmpty)
        {
            return ReceiveAsync(destination, cancellationToken);
        }

        var count = Math.Min(_head.Length, destination.Length);
        _head[..count].CopyTo(destination);
        _head = _head[count..];
        return new(count);
    }

    /// <summary>Returns true if the body is known to have ended. Without a declared length, that is known only after a read has returned 0.</summary>
    public async ValueTask<bool> IsAtEndAsync(CancellationToken cancellationToken) =>
        _head.IsEmpty && (_hasEnded || (Length == _body.Length && await ReceiveAsync(new byte[1], cancellationToken) == 0));

    /// <summary>Returns the attributes of the front. Call it after the end.</summary>
    public ValueTask<ProtocolAttributes> CompleteAsync(CancellationToken cancellationToken) =>
        _body.Complete?.Invoke(cancellationToken) ?? new(ProtocolAttributes.None);

    /// <exception cref="StoreException">The checksums differ.</exception>
    public static void CheckChecksum(uint? expected, uint actual)
    {
        if (expected is { } given && given != actual)
        {
            var message = string.Create(CultureInfo.InvariantCulture, $"The CRC-32C of the bytes is {actual:x8}, not {given:x8}. Nothing changed.");
            throw new StoreException(ErrorCode.ChecksumMismatch, message);
        }
    }

    private async ValueTask<int> ReceiveAsync(Memory<byte> destination, CancellationToken cancellationToken)
    {
        await (Quota?.ReplaceAsync(_body.Length ?? Length, cancellationToken) ?? default);
        var count = _hasEnded ? 0 : await _body.Stream.ReadAsync(destination, cancellationToken);
        Length += count;
        Crc32C = Castagnoli.Append(Crc32C, destination.Span[..count]);
        CheckLimit(Length);
        if (Length > _body.Length || (count == 0 && Length < _body.Length))
        {
            throw new StoreException(ErrorCode.BadRequest, $"The body does not have the declared length of {_body.Length} bytes. Nothing changed.");
        }

        if (count == 0)
        {
            CheckChecksum(_body.Crc32C, Crc32C);
            _hasEnded = true;
        }

        return count;
    }

    private void CheckLimit(long length)
    {
        if (length > _maxBytes)
        {
            throw new StoreException(ErrorCode.ValueTooLarge, $"The body is longer than the {_maxBytes} bytes that this request allows. Nothing changed.");
        }
    }
}
