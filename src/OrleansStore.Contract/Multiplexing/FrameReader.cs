namespace OrleansStore.Contract.Multiplexing;

/// <summary>Splits the bytes of a connection into frames. One read usually returns many of them. Not safe for concurrent use.</summary>
internal sealed class FrameReader(Stream stream)
{
    private const int InitialBytes = 16 * 1024;

    private byte[] _buffer = new byte[InitialBytes];
    private int _start;
    private int _end;

    /// <summary>Whether all bytes that have arrived were returned as frames.</summary>
    public bool IsEmpty => _start == _end;

    /// <summary>Reads from the connection, after <see cref="TryRead"/> has returned false. Pass the result to <see cref="Advance"/>.</summary>
    /// <remarks>The payloads of earlier frames become invalid.</remarks>
    public ValueTask<int> FillAsync(CancellationToken cancellationToken)
    {
        var rest = _buffer.AsSpan(_start, _end - _start);
        if (_end == _buffer.Length && _buffer.Length == InitialBytes)
        {
            _buffer = new byte[Frame.PrefixBytes + Frame.MaxPayloadBytes];
        }

        rest.CopyTo(_buffer);
        (_start, _end) = (0, rest.Length);
        return stream.ReadAsync(_buffer.AsMemory(_end), cancellationToken);
    }

    /// <summary>Takes the bytes of a read. Returns false at the end of the connection.</summary>
    public bool Advance(int count)
    {
        _end += count;
        return count > 0;
    }

    /// <summary>Returns the next frame, if all of it has arrived.</summary>
    /// <exception cref="InvalidDataException">The bytes are not a frame.</exception>
    public bool TryRead(out Frame frame)
    {
        if (!Frame.TryRead(_buffer.AsMemory(_start, _end - _start), out frame))
        {
            return false;
        }

        _start += Frame.PrefixBytes + frame.Payload.Length;
        return true;
    }
}
