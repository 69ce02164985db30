using System.Security.Cryptography;
using System.Text;
using OrleansStore.S3.Errors;

namespace OrleansStore.S3.Signatures;

/// <summary>Verifies the signatures of a body's chunks. Each covers the one before it, so no chunk can be dropped or moved.</summary>
/// <param name="signer">The signer of the request.</param>
/// <param name="seed">The signature of the request.</param>
internal sealed class ChunkSignatures(Signer signer, string seed)
{
    private static readonly string EmptyHash = Convert.ToHexStringLower(SHA256.HashData([]));

    private string _previous = seed;

    /// <exception cref="S3Exception">The signature is wrong.</exception>
    public void VerifyChunk(byte[] hash, string signature) =>
        Verify("a chunk", signer.Sign("AWS4-HMAC-SHA256-PAYLOAD", $"{_previous}\n{EmptyHash}\n{Convert.ToHexStringLower(hash)}"), signature);

    /// <param name="lines">The lines of the trailer, each ended by a line feed.</param>
    /// <param name="signature">The client's signature.</param>
    /// <exception cref="S3Exception">The signature is wrong.</exception>
    public void VerifyTrailer(string lines, string signature)
    {
        var hash = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(lines)));
        Verify("the trailer", signer.Sign("AWS4-HMAC-SHA256-TRAILER", $"{_previous}\n{hash}"), signature);
    }

    private void Verify(string subject, string expected, string given) => _previous = RequestSignature.AreEqual(expected, given)
        ? expected
        : throw S3Error.SignatureDoesNotMatch.With($"The signature of {subject} of the body does not match. Nothing was changed.");
}
