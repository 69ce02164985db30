using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using Microsoft.IdentityModel.Tokens;
using OrleansStore.Service.Certificates;

namespace OrleansStore.Http.Authentication;

/// <summary>Parses the public keys of an OpenID issuer.</summary>
internal static class IssuerKeyParser
{
    /// <summary>The most keys in a file. A token is checked against each key that has no id.</summary>
    public const int MaxKeysInFile = 32;

    /// <summary>Parses a JSON Web Key Set, and leaves out the keys that cannot verify RSA or ECDSA signatures.</summary>
    public static SecurityKey[] ParseSet(string json) => [.. new JsonWebKeySet(json).GetSigningKeys().Where(static key => key is AsymmetricSecurityKey)];

    /// <summary>Parses a file with a JSON Web Key or a set of them, or with public keys and certificates in PEM format.</summary>
    /// <param name="text">The result of <see cref="CertificateFiles.ReadText"/>.</param>
    /// <param name="path">The path, for messages.</param>
    /// <exception cref="ArgumentException">The file has no key, too many keys or other content.</exception>
    public static SecurityKey[] ParseFile(string text, string path)
    {
        SecurityKey[] keys;
        try
        {
            keys = text.AsSpan().TrimStart().StartsWith('{') ? ParseJson(text) : ParsePem(text);
        }
        catch (Exception exception) when (exception is ArgumentException or CryptographicException or JsonException or PlatformNotSupportedException)
        {
            // The library's message can quote the file, which may hold a private key by mistake.
            throw new ArgumentException($"{path} must be a JSON Web Key Set, or have only RSA or ECDSA public keys and certificates in PEM format.", exception);
        }

        return keys.Length is > 0 and <= MaxKeysInFile
            ? keys
            : throw new ArgumentException($"{path} has {keys.Length} RSA or ECDSA public keys, but must have 1 to {MaxKeysInFile}.");
    }

    private static SecurityKey[] ParseJson(string text) =>
        ParseSet(new JsonWebKeySet(text).Keys.Count > 0 ? text : $$"""{"keys":[{{text}}]}""");

    private static SecurityKey[] ParsePem(ReadOnlySpan<char> text)
    {
        List<SecurityKey> keys = [];
        for (; PemEncoding.TryFind(text, out var block); text = text[block.Location.End..])
        {
            var bytes = Convert.FromBase64String(text[block.Base64Data].ToString());
            if (text[block.Label] is "RSA PUBLIC KEY")
            {
                using var bare = RSA.Create();
                bare.ImportRSAPublicKey(bytes, out _);
                bytes = bare.ExportSubjectPublicKeyInfo();
            }

            using var certificate = text[block.Label] is "CERTIFICATE" ? X509CertificateLoader.LoadCertificate(bytes) : null;
            var key = certificate?.PublicKey ?? PublicKey.CreateFromSubjectPublicKeyInfo(bytes, out _);
            keys.Add(key.GetRSAPublicKey() is { } rsa
                ? new RsaSecurityKey(rsa)
                : new ECDsaSecurityKey(key.GetECDsaPublicKey() ?? throw new CryptographicException("The key is neither an RSA nor an ECDSA key.")));
        }

        return [.. keys];
    }
}
