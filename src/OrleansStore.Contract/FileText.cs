using System.Collections.ObjectModel;
using System.Globalization;
using System.Text;
using System.Text.Unicode;

namespace OrleansStore.Contract;

/// <summary>The text forms of paths, checksums and metadata. Each parser throws <see cref="MalformedJsonException"/> for invalid text.</summary>
internal static class FileText
{
    /// <summary>The response header with the checksum of the whole file.</summary>
    public const string ChecksumHeader = "OrleansStore-Crc32c";

    /// <summary>The response header with the time of the write, in milliseconds. <c>Last-Modified</c> has only whole seconds.</summary>
    public const string ModifiedHeader = "OrleansStore-Modified";

    /// <summary>The response header with the metadata, as <see cref="FormatMetadata"/> writes it. Absent if there is none.</summary>
    public const string MetadataHeader = "OrleansStore-Metadata";

    /// <summary>The start of the name of each query parameter that sets metadata.</summary>
    public const string MetadataParameterPrefix = "meta.";

    private const int ChecksumDigits = 8;

    /// <summary>Percent-encodes a path or any other text, for a URL or for JSON.</summary>
    public static string Encode(string text) => PercentEncoding.Encode(Encoding.UTF8.GetBytes(text));

    /// <summary>Decodes percent-encoded UTF-8, which may be empty.</summary>
    /// <param name="text">The encoded text.</param>
    /// <param name="noun">What the text is, for messages.</param>
    /// <param name="maxBytes">The most bytes allowed.</param>
    public static string Decode(ReadOnlySpan<char> text, string noun, int maxBytes = FileLimits.MaxPathBytes) =>
        PercentEncoding.Decode(text, maxBytes, out var bytes) switch
        {
            PercentDecoding.Decoded when Utf8.IsValid(bytes) => Encoding.UTF8.GetString(bytes),
            PercentDecoding.Decoded => throw new MalformedJsonException($"The {noun} is not valid UTF-8."),
            var failure => throw new MalformedJsonException(PercentEncoding.Describe(failure, noun, maxBytes))
            {
                Code = failure == PercentDecoding.TooLong && maxBytes == FileLimits.MaxPathBytes ? ErrorCode.KeyTooLarge : ErrorCode.BadRequest,
            },
        };

    /// <summary>Parses the percent-encoded path of a file.</summary>
    public static string ParsePath(string text) => Decode(text, "path") switch
    {
        "" => throw new MalformedJsonException("The path of the file is empty. A path has at least one byte."),
        var path when path.Contains('\0', StringComparison.Ordinal) => throw new MalformedJsonException("A path must not contain byte 0."),
        var path => path,
    };

    public static string FormatChecksum(uint checksum) => checksum.ToString("x8", CultureInfo.InvariantCulture);

    public static uint ParseChecksum(string text) =>
        text.Length == ChecksumDigits && text.All(char.IsAsciiHexDigit)
            ? uint.Parse(text, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture)
            : throw new MalformedJsonException($"A CRC-32C checksum must have {ChecksumDigits} hexadecimal digits, such as 8a9136aa.");

    /// <summary>Writes metadata as <c>name=value&amp;name=value</c>, percent-encoded.</summary>
    /// <param name="metadata">The metadata.</param>
    /// <param name="namePrefix">The text before each name: none in <see cref="MetadataHeader"/>, and <see cref="MetadataParameterPrefix"/> in a query.</param>
    public static string FormatMetadata(IReadOnlyDictionary<string, string> metadata, string namePrefix = "") =>
        string.Join('&', metadata.Select(pair => $"{namePrefix}{Encode(pair.Key)}={Encode(pair.Value)}"));

    /// <summary>Parses what <see cref="FormatMetadata"/> writes, and skips the pairs whose names lack the prefix. Names are converted to lower case.</summary>
    public static IReadOnlyDictionary<string, string> ParseMetadata(ReadOnlySpan<char> text, string namePrefix = "")
    {
        Dictionary<string, string>? metadata = null;
        foreach (var range in text.Split('&'))
        {
            if (text[range].IsEmpty || !text[range].StartsWith(namePrefix, StringComparison.Ordinal))
            {
                continue;
            }

            var pair = text[range][namePrefix.Length..];
            var end = pair.IndexOf('=') is >= 0 and var at ? at : throw new MalformedJsonException($"Give metadata as {namePrefix}NAME=VALUE.");
            var name = Decode(pair[..end], "metadata name", FileLimits.MaxMetadataBytes).ToLowerInvariant();
            if (!(metadata ??= new(StringComparer.Ordinal)).TryAdd(name, Decode(pair[(end + 1)..], "metadata value", FileLimits.MaxMetadataBytes)))
            {
                throw new MalformedJsonException("A metadata name is given twice. Names are not case-sensitive.");
            }
        }

        return (IReadOnlyDictionary<string, string>?)metadata ?? ReadOnlyDictionary<string, string>.Empty;
    }
}
