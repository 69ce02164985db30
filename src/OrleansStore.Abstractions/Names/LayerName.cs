using System.Text;

namespace OrleansStore.Names;

/// <summary>The rules for the name of a collection or queue, and for the ids in it.</summary>
internal static class LayerName
{
    public const int MaxBytes = 128;
    public const int MaxIdBytes = 256;

    public const string InvalidId = "An id has 1 to 256 bytes. Spaces, control characters and !\"#$%{|} count as three.";
    public const string ReflectionWarning = "Types are read by reflection. Use the overload that takes a JsonTypeInfo.";

    private static readonly UTF8Encoding Strict = new(encoderShouldEmitUTF8Identifier: false, throwOnInvalidBytes: true);

    /// <summary>Returns the prefix of all keys of a collection or queue. No such prefix begins with another, because no name contains <c>/@</c>.</summary>
    public static string ToPrefix(string name)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        var open = name.IndexOf('{', StringComparison.Ordinal);
        return CountBytes(name) > MaxBytes || name[0] == '~' || name.Contains("/@", StringComparison.Ordinal)
            || (open >= 0 && name.IndexOf('}', open) < open + 2)
            ? throw new ArgumentException(
                $"A name has at most {MaxBytes} bytes, does not begin with '~', and contains no '/@'. A '{{' must begin a whole {{partition key}}.",
                nameof(name))
            : name + "/@";
    }

    /// <summary>Returns an id as it stands in a key.</summary>
    public static string EncodeId(string id) => KeyText.Encode(CheckId(id));

    /// <exception cref="ArgumentException">The text is no valid id.</exception>
    public static string CheckId(string id)
    {
        ArgumentException.ThrowIfNullOrEmpty(id);
        return IsId(id) ? id : throw new ArgumentException(InvalidId, nameof(id));
    }

    /// <inheritdoc cref="CountBytes" path="/exception"/>
    public static bool IsId(string id) => id.Length is > 0 and <= MaxIdBytes && CountBytes(KeyText.Encode(id)) <= MaxIdBytes;

    /// <exception cref="ArgumentException">The text has half of a surrogate pair, so different texts could get the same key.</exception>
    public static int CountBytes(string text) => Strict.GetByteCount(text);
}
