using System.Security.Cryptography;
using System.Text;
using Microsoft.AspNetCore.Http;
using OrleansStore.S3.Errors;

namespace OrleansStore.S3.Signatures;

/// <summary>The signature of the policy in a form. It has version 4 if it has a scope, and otherwise version 2.</summary>
internal sealed class FormSignature(string keyId, string? scope, string policy, string signature) : RequestSignature(keyId)
{
    /// <exception cref="S3Exception">The form is not signed, or lacks a part of its signature.</exception>
    public static FormSignature Read(IHeaderDictionary fields)
    {
        // Any web page can make a browser post a form, so an unsigned one does not get the rights of the anonymous user.
        var policy = (string?)fields["policy"] ?? throw S3Error.AccessDenied.With("A form needs a signed policy before its file.");
        if (fields.ContainsKey("AWSAccessKeyId"))
        {
            return new FormSignature(Field("AWSAccessKeyId"), scope: null, policy, Field("signature"));
        }

        var credential = Field("x-amz-credential");
        return Field("x-amz-algorithm") == SignatureV4.Algorithm && credential.Split('/') is [var id, var day, _, "s3", "aws4_request"]
            && Field("x-amz-date").StartsWith(day + "T", StringComparison.Ordinal)
                ? new FormSignature(id, credential[(id.Length + 1)..], policy, Field("x-amz-signature"))
                : throw S3Error.InvalidArgument.With(
                    $"A form needs the algorithm {SignatureV4.Algorithm}, and the credential KEY/DAY/REGION/s3/aws4_request with the day of x-amz-date.");

        string Field(string name) => (string?)fields[name] ?? throw S3Error.InvalidArgument.With($"The form needs the field {name} before its file.");
    }

    public override bool Verify(string secret, SigningKeys keys) => AreEqual(
        scope is null
            ? SignatureV2.Sign(secret, policy)
            : Convert.ToHexStringLower(HMACSHA256.HashData(keys.Get(secret, scope), Encoding.UTF8.GetBytes(policy))),
        signature);
}
