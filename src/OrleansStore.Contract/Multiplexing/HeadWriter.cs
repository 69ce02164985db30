using System.Buffers.Binary;
using System.Text;

namespace OrleansStore.Contract.Multiplexing;

/// <summary>Writes a <see cref="MessageHead"/>.</summary>
/// <param name="buffer">Receives the head.</param>
internal ref struct HeadWriter(Span<byte> buffer)
{
    private readonly Span<byte> _buffer = buffer;
    private int _length;
    private int _headers;
    private bool _hasFailed;

    public void WriteRequestLine(string method, scoped ReadOnlySpan<char> target)
    {
        var index = Array.IndexOf(MessageHead.Methods, method);
        _hasFailed |= index < 0;
        WriteByte((byte)(index + 1));
        WriteText(target);
    }

    public void WriteStatus(int status) => WriteNumber(status);

    public void WriteHeader(string name, string value)
    {
        var index = Array.IndexOf(MessageHead.Names, name);
        _hasFailed |= ++_headers > MessageHead.MaxHeaders;
        WriteByte(index < 0 ? MessageHead.OtherName : (byte)(index + 1));
        if (index < 0)
        {
            WriteText(name);
        }

        WriteText(value);
    }

    /// <summary>Ends the head. Returns false if it does not fit, has an unknown method, or has a text that is not printable ASCII.</summary>
    public bool TryFinish(out int length)
    {
        WriteByte(MessageHead.EndOfHeaders);
        length = _length;
        return !_hasFailed;
    }

    private void WriteText(scoped ReadOnlySpan<char> text)
    {
        WriteNumber(text.Length);
        _hasFailed |= text.Length > _buffer.Length - _length || text.ContainsAnyExceptInRange(' ', '~');
        if (!_hasFailed)
        {
            _length += Encoding.ASCII.GetBytes(text, _buffer[_length..]);
        }
    }

    private void WriteNumber(int number)
    {
        _hasFailed = _hasFailed || number > ushort.MaxValue || !BinaryPrimitives.TryWriteUInt16LittleEndian(_buffer[_length..], (ushort)number);
        _length += _hasFailed ? 0 : sizeof(ushort);
    }

    private void WriteByte(byte value)
    {
        _hasFailed |= _length == _buffer.Length;
        if (!_hasFailed)
        {
            _buffer[_length++] = value;
        }
    }
}
