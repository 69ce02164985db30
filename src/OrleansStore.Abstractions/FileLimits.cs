using System.Buffers;
using System.Text;

namespace OrleansStore;

/// <summary>The limits of files.</summary>
public static class FileLimits
{
    /// <summary>The maximum length of a path in bytes of UTF-8.</summary>
    public const int MaxPathBytes = StoreLimits.MaxKeyBytes;

    /// <summary>The maximum size of a file: 5 TiB.</summary>
    public const long MaxFileBytes = 5L << 40;

    /// <summary>The maximum length of a block, and of one append: 8 MiB.</summary>
    public const int MaxBlockBytes = 8 << 20;

    /// <summary>The highest number of a part of an upload.</summary>
    public const int MaxParts = 10_000;

    /// <summary>The maximum length of all names and values of a file's metadata, in bytes of UTF-8.</summary>
    public const int MaxMetadataBytes = 2048;

    /// <summary>The maximum number of files, prefixes, uploads or parts in one page.</summary>
    public const int MaxPageItems = ScanRequest.MaxLimit;

    /// <summary>The maximum length of the names and values of <see cref="ProtocolAttributes"/>, in bytes of UTF-8.</summary>
    internal const int MaxAttributeBytes = 8192;

    private static readonly UTF8Encoding StrictUtf8 = new(encoderShouldEmitUTF8Identifier: false, throwOnInvalidBytes: true);

    // These are the characters of an HTTP header name, in lower case.
    private static readonly SearchValues<char> NameCharacters = SearchValues.Create("!#$%&'*+-.^_`|~0123456789abcdefghijklmnopqrstuvwxyz");

    /// <summary>Returns the key of a file's name.</summary>
    /// <exception cref="StoreException">The path is invalid.</exception>
    internal static StoreKey KeyOf(string path) => path.Length == 0
        ? throw new StoreException(ErrorCode.BadRequest, "The path of a file must not be empty.")
        : new StoreKey(NamespaceId.Files, Encode(path, "path"));

    /// <summary>Returns the bytes of a path, a prefix or a delimiter.</summary>
    /// <param name="text">The text, which may be empty.</param>
    /// <param name="noun">What the text is, for messages.</param>
    /// <exception cref="StoreException">The text is too long, or is not allowed in a path.</exception>
    internal static byte[] Encode(string text, string noun)
    {
        if (text.Contains('\0', StringComparison.Ordinal))
        {
            throw new StoreException(ErrorCode.BadRequest, $"The {noun} must not contain the character U+0000.");
        }

        var length = CountBytes(text, noun);
        return length <= MaxPathBytes
            ? Encoding.UTF8.GetBytes(text)
            : throw new StoreException(ErrorCode.KeyTooLarge, $"The {noun} has {length} bytes; at most {MaxPathBytes} are allowed.");
    }

    /// <summary>Checks the content type and the metadata of a file.</summary>
    /// <exception cref="StoreException">One of them is invalid.</exception>
    internal static void CheckDescription(string contentType, IReadOnlyDictionary<string, string> metadata)
    {
        if (contentType.Length > StoreLimits.MaxContentTypeBytes || contentType.AsSpan().ContainsAnyExceptInRange(' ', '~'))
        {
            throw new StoreException(
                ErrorCode.BadRequest, $"A content type must have at most {StoreLimits.MaxContentTypeBytes} characters, all printable ASCII.");
        }

        var length = 0L;
        foreach (var (name, value) in metadata)
        {
            if (name.Length == 0 || name.AsSpan().ContainsAnyExcept(NameCharacters))
            {
                throw new StoreException(ErrorCode.BadRequest, "A metadata name must be a valid HTTP header name in lower case, such as build-id.");
            }

            length += name.Length + CountBytes(value, "metadata");
        }

        if (length > MaxMetadataBytes)
        {
            throw new StoreException(ErrorCode.BadRequest, $"The metadata has {length} bytes; at most {MaxMetadataBytes} are allowed.");
        }
    }

    private static int CountBytes(string text, string noun)
    {
        try
        {
            return StrictUtf8.GetByteCount(text);
        }
        catch (EncoderFallbackException failure)
        {
            throw new StoreException(ErrorCode.BadRequest, $"The {noun} is not valid Unicode.", innerException: failure);
        }
    }
}
