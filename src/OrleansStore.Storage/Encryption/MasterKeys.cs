using System.Collections.Immutable;
using System.Globalization;
using System.Text;

namespace OrleansStore.Storage.Encryption;

/// <summary>The master keys of a datacenter. Any of them can open the keyring, and the first one encrypts it from then on.</summary>
/// <remarks>
/// Key files and the output of key commands have the same format: one key of 32 bytes per line, as base64 or as 64 hexadecimal digits. Empty lines, spaces
/// around a key and comments that start with <c>#</c> are ignored. Immutable. No member reveals a key.
/// </remarks>
public sealed class MasterKeys
{
    /// <summary>The maximum length of the text, in bytes.</summary>
    public const int MaxTextBytes = 64 * 1024;

    /// <summary>The maximum number of keys.</summary>
    public const int MaxKeys = 16;

    private readonly ImmutableArray<SecretKey> _keys;

    private MasterKeys(ImmutableArray<SecretKey> keys) => _keys = keys;

    /// <summary>The id of the first key: 16 hexadecimal digits that are safe to show.</summary>
    public string CurrentId => IdOf(Current.Fingerprint);

    /// <summary>The ids of all keys, in the order of the text.</summary>
    public IReadOnlyList<string> Ids => [.. _keys.Select(key => IdOf(key.Fingerprint))];

    internal SecretKey Current => _keys[0];

    /// <summary>Generates a random key and returns it as base64, without a line break.</summary>
    public static string NewKey()
    {
        Span<byte> key = stackalloc byte[SecretKey.SizeBytes];
        KernelRandom.Fill(key);
        return Convert.ToBase64String(key);
    }

    /// <summary>Reads a list of keys.</summary>
    /// <param name="text">UTF-8, or UTF-16 with a byte order mark.</param>
    /// <param name="source">Names the origin of the text at the start of an error message, for example "The key file /etc/store/keys".</param>
    /// <exception cref="FormatException">The text is too long, has an invalid line, or has no key or too many. The message never quotes the text.</exception>
    public static MasterKeys Parse(ReadOnlySpan<byte> text, string source)
    {
        ArgumentNullException.ThrowIfNull(source);
        if (text.Length > MaxTextBytes)
        {
            throw new FormatException($"{source} has more than {MaxTextBytes} bytes, so it is not a list of master keys.");
        }

        List<SecretKey> keys = [];
        using var reader = new StreamReader(new MemoryStream(text.ToArray()), Encoding.UTF8, detectEncodingFromByteOrderMarks: true);
        for (var number = 1; reader.ReadLine() is { } line; number++)
        {
            // Joining two files that each start with a byte order mark leaves one at the start of a line.
            var content = line.Split('#')[0].TrimStart('\uFEFF').Trim();
            if (content.Length > 0)
            {
                keys.Add(TryDecode(content) ?? throw new FormatException(
                    $"{source} has no valid master key in line {number}. A key has 32 bytes, written as 44 characters of base64 or as 64 hexadecimal " +
                    $"digits. The line has {content.Length} characters."));
            }
        }

        return keys.Count switch
        {
            0 => throw new FormatException($"{source} has no master key. Create one with: ostore encryption new-key FILE"),
            > MaxKeys => throw new FormatException($"{source} has {keys.Count} master keys, but at most {MaxKeys} are allowed. Remove the unused ones."),
            _ => new MasterKeys([.. keys]),
        };
    }

    /// <summary>Returns the ids of the keys.</summary>
    public override string ToString() => string.Join(", ", Ids);

    internal static string IdOf(long fingerprint) => fingerprint.ToString("x16", CultureInfo.InvariantCulture);

    internal SecretKey? Find(long fingerprint) => _keys.FirstOrDefault(key => key.Fingerprint == fingerprint);

    private static SecretKey? TryDecode(string text)
    {
        if (text.Length == 2 * SecretKey.SizeBytes && text.All(char.IsAsciiHexDigit))
        {
            return new SecretKey(Convert.FromHexString(text));
        }

        Span<byte> bytes = stackalloc byte[SecretKey.SizeBytes];
        return Convert.TryFromBase64String(text, bytes, out var count) && count == bytes.Length ? new SecretKey(bytes) : null;
    }
}
