using System.Buffers.Binary;
using System.Text;

namespace OrleansStore.Contract.Multiplexing;

/// <summary>Reads a <see cref="MessageHead"/>. Each method throws <see cref="InvalidDataException"/> for invalid bytes.</summary>
/// <param name="payload">The payload of a frame.</param>
internal ref struct HeadReader(ReadOnlySpan<byte> payload)
{
    private readonly ReadOnlySpan<byte> _payload = payload;
    private int _position;
    private int _headers;

    /// <summary>The body, after <see cref="TryReadHeader"/> has returned false.</summary>
    public readonly ReadOnlySpan<byte> Body => _payload[_position..];

    public (string Method, string Target) ReadRequestLine() => (Find(MessageHead.Methods, Take(1)[0]), ReadText());

    public int ReadStatus() => ReadNumber() is >= 200 and <= 599 and var status ? status : throw Invalid("an invalid status");

    /// <summary>Reads the next header. Returns false at the end of the head.</summary>
    public bool TryReadHeader(out string name, out string value)
    {
        var number = Take(1)[0];
        if (number == MessageHead.EndOfHeaders)
        {
            name = value = string.Empty;
            return false;
        }

        if (++_headers > MessageHead.MaxHeaders)
        {
            throw Invalid($"more than {MessageHead.MaxHeaders} headers");
        }

        name = number == MessageHead.OtherName ? ReadText() : Find(MessageHead.Names, number);
        value = ReadText();
        return name.Length > 0 ? true : throw Invalid("a header without a name");
    }

    private static string Find(string[] list, byte number) => number >= 1 && number <= list.Length ? list[number - 1] : throw Invalid("an unknown name");

    private static InvalidDataException Invalid(string reason) => new($"The head of a message has {reason}.");

    private int ReadNumber() => BinaryPrimitives.ReadUInt16LittleEndian(Take(sizeof(ushort)));

    private string ReadText() => Take(ReadNumber()) is var text && !text.ContainsAnyExceptInRange((byte)' ', (byte)'~')
        ? Encoding.ASCII.GetString(text)
        : throw Invalid("a text that is not printable ASCII");

    private ReadOnlySpan<byte> Take(int count)
    {
        if (count > Math.Min(_payload.Length, MessageHead.MaxBytes) - _position)
        {
            throw Invalid($"no end within its frame and {MessageHead.MaxBytes} bytes");
        }

        _position += count;
        return _payload.Slice(_position - count, count);
    }
}
