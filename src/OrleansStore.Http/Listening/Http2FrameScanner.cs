using System.Buffers.Binary;

namespace OrleansStore.Http.Listening;

/// <summary>Finds where streams begin and end in the bytes that an HTTP/2 client sends (RFC 9113, section 4.1). Kestrel validates the frames.</summary>
/// <param name="onOpened">Receives the id of each new stream.</param>
/// <param name="onInputEnded">Receives the id of a stream on which the client will send nothing more.</param>
internal sealed class Http2FrameScanner(Action<int> onOpened, Action<int> onInputEnded)
{
    private const int PrefaceBytes = 24;
    private const int HeaderBytes = 9;
    private const byte Data = 0, Headers = 1, Reset = 3;
    private const byte EndStreamFlag = 1;

    private readonly byte[] _header = new byte[HeaderBytes];
    private int _headerLength;
    private int _toSkip = PrefaceBytes;
    private int _highestId;

    /// <summary>Takes the next bytes of the connection, which may end anywhere in a frame.</summary>
    public void Scan(ReadOnlySpan<byte> bytes)
    {
        while (bytes.Length > _toSkip)
        {
            var part = bytes.Slice(_toSkip, Math.Min(bytes.Length - _toSkip, HeaderBytes - _headerLength));
            part.CopyTo(_header.AsSpan(_headerLength));
            bytes = bytes[(_toSkip + part.Length)..];
            _headerLength = (_headerLength + part.Length) % HeaderBytes;
            _toSkip = _headerLength == 0 ? ReportFrame() : 0;
        }

        _toSkip -= bytes.Length;
    }

    /// <returns>The length of the frame's payload.</returns>
    private int ReportFrame()
    {
        var (type, flags, id) = (_header[3], _header[4], BinaryPrimitives.ReadInt32BigEndian(_header.AsSpan(5)) & int.MaxValue);
        if (type == Headers && id > _highestId)
        {
            _highestId = id;
            onOpened(id);
        }

        if (type == Reset || (type is Data or Headers && (flags & EndStreamFlag) != 0))
        {
            onInputEnded(id);
        }

        return (int)(BinaryPrimitives.ReadUInt32BigEndian(_header) >> 8);
    }
}
