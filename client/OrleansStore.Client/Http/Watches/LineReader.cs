namespace OrleansStore.Client.Http.Watches;

/// <summary>Reads lines of bytes from a stream.</summary>
/// <param name="stream">Not owned.</param>
/// <param name="maxBytes">The maximum length of a line.</param>
/// <param name="timers">Limits each read from the stream.</param>
/// <param name="maxSilence">How long the stream may deliver no byte. A long line on a slow connection may take longer.</param>
internal sealed class LineReader(Stream stream, int maxBytes, TimerPool timers, TimeSpan maxSilence)
{
    private byte[] _buffer = new byte[4096];
    private int _start;
    private int _end;

    // The number of bytes after the start that are known to contain no line feed.
    private int _searched;

    /// <summary>Reads the next line.</summary>
    /// <returns>The line without its line feed, valid until the next call; null at the end of the stream.</returns>
    /// <exception cref="StoreException">The line is too long.</exception>
    /// <exception cref="IOException">The stream broke. If it was silent for too long, <see cref="OperationCanceledException"/> is thrown instead.</exception>
    public async ValueTask<ReadOnlyMemory<byte>?> ReadAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            var length = _buffer.AsSpan(_start + _searched, _end - _start - _searched).IndexOf((byte)'\n');
            if (length >= 0)
            {
                var line = _buffer.AsMemory(_start, _searched + length);
                _start += _searched + length + 1;
                _searched = 0;
                return line;
            }

            _searched = _end - _start;
            EnsureFreeSpace();
            using var timer = timers.Start(maxSilence, cancellationToken);
            var read = await stream.ReadAsync(_buffer.AsMemory(_end), timer.Token).ConfigureAwait(false);
            if (read == 0)
            {
                return null;
            }

            _end += read;
        }
    }

    private void EnsureFreeSpace()
    {
        if (_end < _buffer.Length)
        {
            return;
        }

        var length = _end - _start;
        if (length >= maxBytes)
        {
            throw new StoreException(
                ErrorCode.ValueTooLarge,
                $"An event of the watch has more than {maxBytes} bytes. Raise {nameof(StoreClientOptions.MaxAnswerBytes)}, or watch without previous values.");
        }

        var target = _start > _buffer.Length / 2 ? _buffer : new byte[Math.Min(2L * _buffer.Length, maxBytes)];
        if (target != _buffer || _start > 0)
        {
            Buffer.BlockCopy(_buffer, _start, target, 0, length);
        }

        (_buffer, _start, _end) = (target, 0, length);
    }
}
