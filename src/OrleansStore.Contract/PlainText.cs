using System.Text;
using System.Text.Unicode;

namespace OrleansStore.Contract;

/// <summary>The plain text of a listed name. A generated client encodes its arguments itself, so it would encode the percent-encoded form twice.</summary>
/// <remarks>Each method returns null if the text equals the percent-encoded form, or if the bytes are not UTF-8.</remarks>
internal static class PlainText
{
    public static string? Of(StoreKey key) => Of(key.Bytes.Span);

    public static string? OfPath(string encoded) => Of(PercentEncoding.Unescape(encoded.AsSpan()));

    private static string? Of(ReadOnlySpan<byte> bytes) => PercentEncoding.NeedsEscapes(bytes) && Utf8.IsValid(bytes) ? Encoding.UTF8.GetString(bytes) : null;
}
