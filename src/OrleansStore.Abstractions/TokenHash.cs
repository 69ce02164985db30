using System.Buffers;
using System.Buffers.Binary;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;

namespace OrleansStore;

/// <summary>The SHA-256 of a token. A token has 256 random bits, so its hash needs no salt and reveals nothing.</summary>
internal readonly record struct TokenHash(UInt128 High, UInt128 Low)
{
    private const string Prefix = "sha256:";

    /// <summary>Hashes a text for which <see cref="AccessTokens.IsToken"/> holds.</summary>
    public static TokenHash Of(ReadOnlySpan<char> token)
    {
        Span<byte> text = stackalloc byte[AccessTokens.Length];
        Span<byte> hash = stackalloc byte[SHA256.HashSizeInBytes];
        SHA256.HashData(text[..Encoding.ASCII.GetBytes(token, text)], hash);
        return FromBytes(hash);
    }

    /// <summary>Parses the result of <see cref="ToString"/>.</summary>
    public static bool TryParse(ReadOnlySpan<char> text, out TokenHash hash)
    {
        Span<byte> bytes = stackalloc byte[SHA256.HashSizeInBytes];
        var isValid = text.Length == Prefix.Length + (2 * bytes.Length)
            && text.StartsWith(Prefix, StringComparison.Ordinal)
            && Convert.FromHexString(text[Prefix.Length..], bytes, out _, out _) == OperationStatus.Done;
        hash = isValid ? FromBytes(bytes) : default;
        return isValid;
    }

    /// <summary>Returns <c>sha256:</c> and 64 hexadecimal digits.</summary>
    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{Prefix}{High:x32}{Low:x32}");

    private static TokenHash FromBytes(ReadOnlySpan<byte> hash) =>
        new(BinaryPrimitives.ReadUInt128BigEndian(hash), BinaryPrimitives.ReadUInt128BigEndian(hash[16..]));
}
