using System.Globalization;
using System.Text;
using System.Text.Unicode;
using OrleansStore.S3.Errors;

namespace OrleansStore.S3.Targets;

/// <summary>Percent-encoding as S3 uses it in targets, signatures and lists.</summary>
internal static class UriText
{
    /// <summary>Encodes everything except the unreserved characters of RFC 3986.</summary>
    public static string Encode(string text) => Uri.EscapeDataString(text);

    /// <summary>Like <see cref="Encode"/>, but keeps slashes.</summary>
    public static string EncodePath(string path) => Encode(path).Replace("%2F", "/", StringComparison.Ordinal);

    /// <summary>Decodes the parameters of a query in their order. One without a value gets an empty value.</summary>
    public static List<(string Name, string Value)> DecodeQuery(string text)
    {
        List<(string, string)> query = [];
        foreach (var parameter in text.Replace('+', ' ').Split('&', StringSplitOptions.RemoveEmptyEntries))
        {
            var pair = parameter.Split('=', 2);
            query.Add((Decode(pair[0]), pair.Length == 1 ? "" : Decode(pair[1])));
        }

        return query;
    }

    /// <summary>Decodes strictly, so that a target has only one meaning. The framework's decoders pass invalid sequences through.</summary>
    /// <exception cref="S3Exception">An escape is incomplete, or the bytes are not UTF-8.</exception>
    public static string Decode(string text)
    {
        if (!text.Contains('%', StringComparison.Ordinal))
        {
            return text;
        }

        var bytes = Encoding.UTF8.GetBytes(text);
        var length = 0;
        for (var i = 0; i < bytes.Length; i++)
        {
            var value = bytes[i];
            if (value == '%')
            {
                if (i + 2 >= bytes.Length || !char.IsAsciiHexDigit((char)bytes[i + 2])
                    || !byte.TryParse(bytes.AsSpan(i + 1, 2), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out value))
                {
                    throw S3Error.InvalidUri.With("The URI has a percent sign that is not followed by two hexadecimal digits. Send a percent sign as %25.");
                }

                i += 2;
            }

            bytes[length++] = value;
        }

        return Utf8.IsValid(bytes.AsSpan(0, length))
            ? Encoding.UTF8.GetString(bytes, 0, length)
            : throw S3Error.InvalidUri.With("The URI has escapes that are not UTF-8.");
    }
}
