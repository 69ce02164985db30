using System.Security.Cryptography;
using System.Text;

namespace OrleansStore.S3.Signatures;

/// <summary>Computes the version 4 signatures of one request.</summary>
/// <param name="key">The signing key of the scope.</param>
/// <param name="stamp">The time of the request.</param>
/// <param name="scope">The date, region and service.</param>
internal readonly struct Signer(byte[] key, string stamp, string scope)
{
    public string Sign(string algorithm, string subject) =>
        Convert.ToHexStringLower(HMACSHA256.HashData(key, Encoding.UTF8.GetBytes($"{algorithm}\n{stamp}\n{scope}\n{subject}")));
}
