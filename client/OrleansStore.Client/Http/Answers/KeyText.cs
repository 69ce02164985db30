using OrleansStore.Contract;

namespace OrleansStore.Client.Http.Answers;

/// <summary>Reads the percent-encoded keys of scans and watches.</summary>
internal static class KeyText
{
    /// <summary>Decodes a key from ASCII.</summary>
    /// <exception cref="FormatException">An escape is invalid, or the key is empty or too long.</exception>
    public static StoreKey Decode(ReadOnlySpan<byte> text) => PercentEncoding.Unescape(text) is { Length: >= 1 and <= StoreLimits.MaxKeyBytes } bytes
        ? new StoreKey(NamespaceId.Default, bytes)
        : throw new FormatException($"A key in the response has an invalid escape, is empty, or has more than {StoreLimits.MaxKeyBytes} bytes.");
}
