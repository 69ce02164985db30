using Microsoft.AspNetCore.Http;
using OrleansStore.S3.Acls;
using OrleansStore.S3.Checksums;
using OrleansStore.S3.Errors;
using OrleansStore.S3.Exchanges;
using OrleansStore.S3.Objects;
using OrleansStore.S3.Tags;

namespace OrleansStore.S3;

/// <summary>Refuses a request for a feature that the front lacks. Ignoring it could replace an object, or leave one without the requested protection.</summary>
internal static class UnsupportedFeatures
{
    private static readonly string[] HeaderPrefixes =
    [
        "x-amz-server-side-encryption", "x-amz-copy-source-server-side-encryption", "x-amz-object-lock-", "x-amz-grant-", "x-amz-website-redirect-location",
        "x-amz-write-offset-bytes", "x-amz-rename-source", "x-amz-if-", "x-amz-mfa", "x-amz-expected-", "x-amz-source-expected-",
        "x-amz-copy-source-if-", "x-amz-copy-source-range",
    ];

    /// <exception cref="S3Exception">The request has a parameter or a header that the operation does not support.</exception>
    public static void Refuse(S3Operation operation, S3Exchange exchange)
    {
        var method = exchange.Http.Request.Method;
        foreach (var (name, value) in exchange.Target.Query)
        {
            // A subresource has no value. Like S3, reads ignore other unknown parameters, which links use to bypass caches.
            var isIgnored = name.StartsWith("x-", StringComparison.OrdinalIgnoreCase)
                || (value.Length > 0 && (HttpMethods.IsGet(method) || HttpMethods.IsHead(method)))
                || name is "AWSAccessKeyId" or "Expires" or "Signature" or "content-type" or "content-md5";
            if (!isIgnored && !operation.Parameters.Contains(name))
            {
                throw S3Error.NotImplemented.With($"This server does not implement {method} with the parameter '{name}'. Nothing was changed.");
            }

            // Only the parameters of a presigned URL become headers.
            if (value.Length > 0 && IsListed(name) && !exchange.Headers.ContainsKey(name))
            {
                throw S3Error.NotImplemented.With($"This server takes {name} only as a header. Nothing was changed.");
            }
        }

        foreach (var (name, value) in exchange.Headers)
        {
            if (name.StartsWith("x-amz-", StringComparison.OrdinalIgnoreCase))
            {
                CheckHeader(operation, exchange, name.ToLowerInvariant(), value.ToString());
            }
        }

        RefuseIgnoredConditions(operation, exchange);
        if (exchange.Form is { } form)
        {
            CheckHeader(operation, exchange, CannedAcl.Header, form.Fields["acl"].ToString());
            if (exchange.Http.Request.Headers.Keys.FirstOrDefault(static name => name.StartsWith("x-amz-", StringComparison.OrdinalIgnoreCase)) is { } header)
            {
                throw S3Error.InvalidRequest.With($"The policy of a form does not cover headers. Send {header} as a field.");
            }
        }

        _ = exchange.Version;
    }

    /// <summary>A read may ignore a condition, but a write that did so would change something that its caller wanted to keep.</summary>
    private static void RefuseIgnoredConditions(S3Operation operation, S3Exchange exchange)
    {
        var request = exchange.Http.Request;
        if (HttpMethods.IsGet(request.Method) || HttpMethods.IsHead(request.Method))
        {
            return;
        }

        // The conditions of a form could only be among its fields.
        var given = Conditions.Names.FirstOrDefault(name => request.Headers.ContainsKey(name) || exchange.Headers.ContainsKey(name));
        if (given is not null && !operation.Headers.Contains(given))
        {
            throw S3Error.NotImplemented.With($"{operation.Name} does not take the condition {given}. Nothing was changed.");
        }

        if (Conditions.FindMalformedDate(request.Headers) is { } name)
        {
            throw S3Error.InvalidArgument.With($"The header {name} must be a date such as Tue, 29 Oct 2030 19:43:31 GMT. Nothing was changed.");
        }
    }

    private static bool IsListed(string name) => Array.Exists(HeaderPrefixes, prefix => name.StartsWith(prefix, StringComparison.OrdinalIgnoreCase));

    private static void CheckHeader(S3Operation operation, S3Exchange exchange, string name, string value)
    {
        switch (name, value)
        {
            case (_, ""):
            case (not CannedAcl.Header, _) when operation.Headers.Contains(name):
                break;
            case (CannedAcl.Header, CannedAcl.PublicRead) when operation.Headers.Contains(name):
                exchange.RequirePublishable();
                break;
            case (StoreEncryption.Header, _) when exchange.Request.Method is "GET" or "HEAD":
                throw S3Error.InvalidArgument.With($"The header {name} is only for writes. A read needs none.");
            case (StoreEncryption.Header, StoreEncryption.Algorithm):
                exchange.Encryption.Require();
                break;
            case ("x-amz-object-ownership", "BucketOwnerEnforced") when exchange.IsPublishable:
            case (_, _) when !IsSupported(name, value):
                // The value is left out, because it may be an encryption key.
                throw S3Error.NotImplemented.With($"This server does not implement what the header {name} asks for. Nothing was changed.");
        }
    }

    private static bool IsSupported(string name, string value) => name switch
    {
        CannedAcl.Header => value is "private" or "bucket-owner-read" or "bucket-owner-full-control",
        "x-amz-storage-class" => value is "STANDARD",
        TagSet.Header => false,
        "x-amz-bucket-object-lock-enabled" => value.Equals("false", StringComparison.OrdinalIgnoreCase),
        "x-amz-checksum-mode" or "x-amz-checksum-type" => true,
        "x-amz-checksum-algorithm" or "x-amz-sdk-checksum-algorithm" => ChecksumAlgorithm.Find(value) is not null,
        _ when name.StartsWith(ChecksumAlgorithm.HeaderPrefix, StringComparison.Ordinal) => ChecksumAlgorithm.FindByHeader(name) is not null,
        _ => !IsListed(name),
    };
}
