using System.Buffers.Text;
using System.Security.Cryptography;

namespace OrleansStore.Service.Access.Tables;

/// <summary>A token that is derived from a password. The store keeps the salt and the hash of the token, as SCRAM does (RFC 5802, section 3).</summary>
/// <remarks>The salt is never sent to a caller. Without it, the token is as hard to guess as a random one, and reveals nothing about the password.</remarks>
internal sealed class PasswordToken
{
    public const int MaxPasswordBytes = 1024;

    // The function and its parameters are part of the stored format.
    private const int Iterations = 210_000;
    private const int SaltBytes = 32;
    private const int SecretBytes = 32;

    private PasswordToken(byte[] salt, string token) => (Salt, Token) = (salt, token);

    public byte[] Salt { get; }

    public string Token { get; }

    /// <summary>Derives the token, which is slow on purpose.</summary>
    /// <param name="password">The password.</param>
    /// <param name="salt">The stored salt; null to draw a new one.</param>
    public static PasswordToken Derive(string password, byte[]? salt = null)
    {
        salt ??= RandomNumberGenerator.GetBytes(SaltBytes);
        var secret = Rfc2898DeriveBytes.Pbkdf2(password, salt, Iterations, HashAlgorithmName.SHA512, SecretBytes);
        return new PasswordToken(salt, AccessTokens.Prefix + Base64Url.EncodeToString(secret));
    }
}
