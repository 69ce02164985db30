using System.Text;

namespace OrleansStore.Cli.Inputs;

/// <summary>A text input in any Unicode encoding, converted to UTF-8 without a byte-order mark.</summary>
/// <param name="Stream">The converted text. The source stream is left open.</param>
/// <param name="Beginning">The first bytes of the text, which <paramref name="Stream"/> also returns.</param>
/// <param name="Encoding">The original encoding, or null for UTF-8.</param>
internal sealed record TextInput(Stream Stream, ReadOnlyMemory<byte> Beginning, string? Encoding)
{
    private const int MaxPeekBytes = 4096;
    private const int MarkBytes = 4;

    /// <summary>Opens a text, which is UTF-8 unless it has the byte-order mark of another encoding.</summary>
    /// <param name="stream">The bytes.</param>
    /// <param name="isEnough">Whether the bytes so far are enough for the caller. Called again as more bytes arrive.</param>
    /// <param name="cancellationToken">Ends the reading.</param>
    public static async Task<TextInput> OpenAsync(Stream stream, Func<ReadOnlyMemory<byte>, bool> isEnough, CancellationToken cancellationToken)
    {
        var raw = await PeekAsync(stream, static bytes => bytes.Length >= MarkBytes, cancellationToken);
        using var reader = new StreamReader(new MemoryStream(raw.ToArray()));
        reader.Peek();
        var encoding = reader.CurrentEncoding is UTF8Encoding ? null : reader.CurrentEncoding;
        Stream text = new PrefixedStream(raw, stream);
        if (encoding is not null)
        {
            text = System.Text.Encoding.CreateTranscodingStream(text, encoding, System.Text.Encoding.UTF8, leaveOpen: true);
        }

        var beginning = Utf8Text.WithoutMark(await PeekAsync(text, bytes => isEnough(Utf8Text.WithoutMark(bytes)), cancellationToken));
        return new TextInput(new PrefixedStream(beginning, text), beginning, encoding?.WebName.ToUpperInvariant());
    }

    /// <summary>Checks a part of a text. A file in a code page, or in UTF-16 without a mark, is noticed only here.</summary>
    /// <exception cref="FormatException">It is not valid UTF-8; the message is part of a sentence.</exception>
    public static void RequireUtf8(ReadOnlySpan<byte> part)
    {
        if (!System.Text.Unicode.Utf8.IsValid(part) || part.Contains((byte)0))
        {
            throw new FormatException("it is not valid UTF-8; save the file as UTF-8");
        }
    }

    private static async Task<ReadOnlyMemory<byte>> PeekAsync(Stream stream, Func<ReadOnlyMemory<byte>, bool> isEnough, CancellationToken cancellationToken)
    {
        var buffer = new byte[MaxPeekBytes];
        var length = 0;
        while (length < buffer.Length && !isEnough(buffer.AsMemory(0, length)))
        {
            // A read of standard input ignores its cancellation token once it has started.
            var read = await stream.ReadAsync(buffer.AsMemory(length), cancellationToken).AsTask().WaitAsync(cancellationToken);
            if (read == 0)
            {
                break;
            }

            length += read;
        }

        return buffer.AsMemory(0, length);
    }
}
