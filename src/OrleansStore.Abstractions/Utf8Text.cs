using System.Text;

namespace OrleansStore;

/// <summary>Text that is already in memory as UTF-8.</summary>
internal static class Utf8Text
{
    /// <summary>Skips the byte-order mark that Windows editors and shells write, which JSON parsers refuse.</summary>
    public static ReadOnlySpan<byte> WithoutMark(ReadOnlySpan<byte> text) =>
        text.StartsWith(Encoding.UTF8.Preamble) ? text[Encoding.UTF8.Preamble.Length..] : text;

    /// <inheritdoc cref="WithoutMark(ReadOnlySpan{byte})"/>
    public static ReadOnlyMemory<byte> WithoutMark(ReadOnlyMemory<byte> text) => text[^WithoutMark(text.Span).Length..];
}
