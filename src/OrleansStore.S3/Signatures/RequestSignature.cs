using System.Runtime.InteropServices;
using System.Security.Cryptography;
using Microsoft.AspNetCore.Http;
using OrleansStore.S3.Errors;
using OrleansStore.S3.Targets;

namespace OrleansStore.S3.Signatures;

/// <summary>The signature of a request. Its form and its time have been checked, but not its value.</summary>
/// <param name="keyId">The access key id that the request names.</param>
internal abstract class RequestSignature(string keyId)
{
    protected const string AmazonPrefix = "x-amz-";

    private static readonly HashSet<string> SignatureParameters = new(
        ["X-Amz-Algorithm", "X-Amz-Credential", "X-Amz-Date", "X-Amz-Expires", "X-Amz-SignedHeaders", "X-Amz-Signature"], StringComparer.OrdinalIgnoreCase);

    public string KeyId { get; } = keyId;

    /// <summary>Verifies the chunks of the body. Only a verified signature of version 4 has one.</summary>
    public ChunkSignatures? Chunks { get; protected set; }

    /// <summary>Reads the signature from the headers or the query; null if the request has none.</summary>
    /// <exception cref="S3Exception">The signature is malformed, or not valid at this time.</exception>
    public static RequestSignature? Read(HttpRequest request, S3Target target, DateTimeOffset now) =>
        (request.Headers.Authorization.Count, target["X-Amz-Credential"] is not null, target["AWSAccessKeyId"] is not null) switch
        {
            (0, false, false) => null,
            (1, false, false) => string.IsNullOrEmpty(request.Headers.Authorization) ? null : SignatureV4.ReadHeader(request, target, now),
            (0, true, false) => SignatureV4.ReadQuery(request, target, now),
            (0, false, true) => SignatureV2.ReadQuery(request, target, now),
            _ => throw S3Error.InvalidArgument.With("The request has more than one signature. Send either one Authorization header or a presigned URL."),
        };

    /// <summary>Compares two signatures in constant time.</summary>
    public static bool AreEqual(ReadOnlySpan<char> expected, ReadOnlySpan<char> given) =>
        CryptographicOperations.FixedTimeEquals(MemoryMarshal.AsBytes(expected), MemoryMarshal.AsBytes(given));

    /// <summary>Whether the request was signed with this secret.</summary>
    public abstract bool Verify(string secret, SigningKeys keys);

    /// <summary>Turns the <c>x-amz-</c> parameters of a presigned URL back into the headers that the signer moved there.</summary>
    protected static void RestoreHeaders(IHeaderDictionary headers, S3Target target)
    {
        foreach (var (name, value) in target.Query)
        {
            // The JavaScript SDK adds the CRC32 of an empty body to every URL for an upload, although it does not know the body.
            if (name.StartsWith(AmazonPrefix, StringComparison.OrdinalIgnoreCase) && !SignatureParameters.Contains(name)
                && (name, value) is not ("x-amz-checksum-crc32", "AAAAAA=="))
            {
                headers[name] = value;
            }
        }
    }

    protected static S3Exception Expired(DateTimeOffset end, DateTimeOffset now) =>
        S3Error.AccessDenied.With($"Request has expired: the URL was valid until {end:u}, and the server's time is {now:u}.");
}
