using System.Globalization;
using System.Text;

namespace OrleansStore.Names;

/// <summary>Escapes text for a key. The result sorts like the text, and has no brace and no character below <c>%</c>. This is a stored format.</summary>
/// <remarks>Each escape character lies within the range of characters that it stands for, which keeps the order.</remarks>
internal static class KeyText
{
    public static string Encode(string text)
    {
        var encoded = new StringBuilder(text.Length);
        foreach (var character in text)
        {
            _ = character switch
            {
                <= '%' => encoded.Append(CultureInfo.InvariantCulture, $"%{(int)character:X2}"),
                >= '{' and <= '}' => encoded.Append(CultureInfo.InvariantCulture, $"|{(int)character:X2}"),
                _ => encoded.Append(character),
            };
        }

        return encoded.ToString();
    }

    /// <summary>Reverses <see cref="Encode"/>. Characters that form no escape stay as they are.</summary>
    public static string Decode(string encoded)
    {
        var text = new StringBuilder(encoded.Length);
        for (var i = 0; i < encoded.Length; i++)
        {
            if (encoded[i] is '%' or '|' && i + 2 < encoded.Length
                && byte.TryParse(encoded.AsSpan(i + 1, 2), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var code))
            {
                text.Append((char)code);
                i += 2;
            }
            else
            {
                text.Append(encoded[i]);
            }
        }

        return text.ToString();
    }
}
