using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Microsoft.AspNetCore.Http;
using OrleansStore.S3.Errors;
using OrleansStore.S3.Targets;

namespace OrleansStore.S3.Signatures;

/// <summary>Signature Version 2 in the query, with which boto3 and s3cmd presign URLs by default.</summary>
internal sealed class SignatureV2(string keyId, string signature, HttpRequest request, S3Target target) : RequestSignature(keyId)
{
    // The signature covers only these parameters, in this order. Every parameter that selects another operation must be among them.
    private static readonly string[] SignedParameters =
    [
        "acl", "cors", "delete", "encryption", "lifecycle", "location", "partNumber", "policy",
        "response-cache-control", "response-content-disposition", "response-content-encoding",
        "response-content-language", "response-content-type", "response-expires", "tagging", "uploadId", "uploads", "versionId", "versioning", "versions",
    ];

    public static SignatureV2 ReadQuery(HttpRequest request, S3Target target, DateTimeOffset now)
    {
        if (target["Signature"] is not { } signature || !long.TryParse(target["Expires"], NumberStyles.None, CultureInfo.InvariantCulture, out var expires))
        {
            throw S3Error.AccessDenied.With("A URL with AWSAccessKeyId also needs the parameters Signature and Expires, in seconds since 1970.");
        }

        if (expires < now.ToUnixTimeSeconds())
        {
            throw Expired(DateTimeOffset.FromUnixTimeSeconds(expires), now);
        }

        RestoreHeaders(request.Headers, target);
        return new SignatureV2(target["AWSAccessKeyId"]!, signature, request, target);
    }

#pragma warning disable CA5350 // The protocol prescribes HMAC-SHA1, which the known attacks on SHA-1 do not break.
    public static string Sign(string secret, string text) =>
        Convert.ToBase64String(HMACSHA1.HashData(Encoding.UTF8.GetBytes(secret), Encoding.UTF8.GetBytes(text)));
#pragma warning restore CA5350

    // For a request to a bucket, boto3 signs a slash after its name and does not send it.
    public override bool Verify(string secret, SigningKeys keys) => Matches(secret, target.RawResource)
        || (target.Object is { Bucket.Length: > 0, Key: "" } && !target.Path.EndsWith('/') && Matches(secret, target.RawResource + "/"));

    private bool Matches(string secret, string path)
    {
        var headers = request.Headers;
        var amazonHeaders = headers.Where(static header => header.Key.StartsWith(AmazonPrefix, StringComparison.OrdinalIgnoreCase))
            .Select(static header => (Name: header.Key.ToLowerInvariant(), header.Value))
            .OrderBy(static header => header.Name, StringComparer.Ordinal)
            .Select(static header => $"{header.Name}:{header.Value}\n");
        var query = string.Join(
            '&', SignedParameters.Where(name => target[name] is not null).Select(name => target[name] is "" ? name : $"{name}={target[name]}"));
        var text = $"{request.Method}\n{headers.ContentMD5}\n{headers.ContentType}\n{target["Expires"]}\n{string.Concat(amazonHeaders)}{path}"
            + (query.Length > 0 ? "?" + query : "");
        return AreEqual(Sign(secret, text), signature);
    }
}
