using System.Buffers;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Text.Unicode;

namespace OrleansStore.Extensions.Names;

/// <summary>Turns any string into a name that the store accepts. Different strings get different names. The result is part of the stored format.</summary>
internal static class BoundedName
{
    private const char Marker = '~';

    /// <summary>Returns the string itself if it has 1 to 512 bytes as UTF-8 and fits into a URL path, and otherwise a tilde and its hash.</summary>
    public static string Of(string text)
    {
        // The conversion also fails for an unpaired surrogate, which would otherwise become U+FFFD and collide with other names.
        Span<byte> bytes = stackalloc byte[StoreLimits.MaxLockNameBytes];
        var isPlain = text is [not Marker, ..] and not ("." or "..") && !text.Contains('\0', StringComparison.Ordinal);
        return isPlain && Utf8.FromUtf16(text, bytes, out _, out _, replaceInvalidSequences: false) == OperationStatus.Done
            ? text
            : Marker + Convert.ToHexString(SHA256.HashData(MemoryMarshal.AsBytes(text.AsSpan())));
    }
}
