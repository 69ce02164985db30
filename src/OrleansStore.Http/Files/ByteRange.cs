using Microsoft.AspNetCore.Http;
using Microsoft.Net.Http.Headers;

namespace OrleansStore.Http.Files;

/// <summary>The part of a file that a request asks for (RFC 9110, section 14). A range of length 0 cannot be satisfied.</summary>
internal readonly record struct ByteRange(long Offset, long Length)
{
    /// <summary>Returns the range of a GET, or null if the whole file is to be sent.</summary>
    /// <param name="headers">The headers of the request.</param>
    /// <param name="size">The size of the file.</param>
    /// <param name="entityTag">The tag of the file. A date in <c>If-Range</c> never matches, because two versions can have the same time.</param>
    public static ByteRange? Select(IHeaderDictionary headers, long size, string entityTag)
    {
        if (headers.Range is not [{ } text]
            || (headers.IfRange.Count > 0 && headers.IfRange != entityTag)
            || !RangeHeaderValue.TryParse(text, out var header)
            || !header.Unit.Equals("bytes", StringComparison.OrdinalIgnoreCase)
            || header.Ranges.Count != 1)
        {
            return null;
        }

        var range = header.Ranges.First();
        if (range.From is { } first)
        {
            return first < size ? new ByteRange(first, Math.Min(range.To ?? size, size - 1) - first + 1) : default(ByteRange);
        }

        // A suffix of an empty file is the whole file, which Content-Range cannot express.
        var length = Math.Min(range.To!.Value, size);
        return size == 0 && range.To > 0 ? null : new ByteRange(size - length, length);
    }
}
