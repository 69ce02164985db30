using System.Security.Cryptography;
using System.Text;
using Microsoft.AspNetCore.Http;
using OrleansStore.S3.Errors;
using OrleansStore.S3.Signatures;

namespace OrleansStore.Parsers.Tests.Targets;

/// <summary>The base of the targets whose input has the headers of an S3 request.</summary>
internal abstract class S3RequestTarget : FuzzTarget
{
    protected const string Secret = "secret";
    protected const string Stamp = "20260101T000000Z";
    protected const string Scope = "20260101/local/s3/aws4_request";

    protected static Signer CreateSigner() => new(new SigningKeys().Get(Secret, Scope), Stamp, Scope);

    protected static string Hash(string text) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)));

    protected static HttpRequest CreateRequest(IEnumerable<string> headerLines)
    {
        var request = new DefaultHttpContext().Request;
        request.Method = "PUT";

        // Kestrel admits 100 headers, and none without a name.
        foreach (var line in headerLines.Take(100))
        {
            if (line.Split(':', 2) is [{ Length: > 0 } name, var value])
            {
                request.Headers.Append(name, value);
            }
        }

        return request;
    }

    protected override bool IsRefusal(Exception failure) => failure is S3Exception { Error.Status: < 500 };
}
