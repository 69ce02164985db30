using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Microsoft.AspNetCore.Http;
using Microsoft.Net.Http.Headers;
using OrleansStore.S3.Errors;
using OrleansStore.S3.Targets;

namespace OrleansStore.S3.Signatures;

/// <summary>Signature Version 4, in the header <c>Authorization</c> or in the query.</summary>
internal sealed class SignatureV4 : RequestSignature
{
    public const string Algorithm = "AWS4-HMAC-SHA256";
    public const string PayloadHeader = "x-amz-content-sha256";
    public const string UnsignedPayload = "UNSIGNED-PAYLOAD";

    private const string StampFormat = "yyyyMMdd'T'HHmmss'Z'";
    private const int MaxExpiresSeconds = 7 * 24 * 3600;

    private static readonly TimeSpan MaxSkew = TimeSpan.FromMinutes(15);

    private readonly HttpRequest _request;
    private readonly S3Target _target;
    private readonly Fields _fields;

    private SignatureV4(HttpRequest request, S3Target target, Fields fields)
        : base(fields.KeyId) => (_request, _target, _fields) = (request, target, fields);

    public static SignatureV4 ReadHeader(HttpRequest request, S3Target target, DateTimeOffset now)
    {
        var header = request.Headers.Authorization.ToString();
        if (!header.StartsWith(Algorithm + " ", StringComparison.Ordinal))
        {
            throw header.StartsWith("AWS ", StringComparison.Ordinal)
                ? S3Error.InvalidRequest.With($"The authorization mechanism you have provided is not supported. Please use {Algorithm}.")
                : S3Error.InvalidArgument.With($"The Authorization header must have a signature of the type {Algorithm}. Tokens do not work on this port.");
        }

        var date = (string?)request.Headers["x-amz-date"] ?? request.Headers.Date;
        if (!TryParseStamp(date, out var time) && !HeaderUtilities.TryParseDate(date, out time))
        {
            throw S3Error.AccessDenied.With("A signed request needs a valid x-amz-date or Date header, such as 20250131T235959Z.");
        }

        if ((now - time).Duration() > MaxSkew)
        {
            throw S3Error.RequestTimeTooSkewed.With(
                $"The request was signed at {time:u}, but the server's time is {now:u}. They may differ by {MaxSkew.TotalMinutes} minutes. Check both clocks.");
        }

        var parts = header[Algorithm.Length..].Split([',', ' '], StringSplitOptions.RemoveEmptyEntries);
        var fields = Fields.Read(Part("Credential="), Part("SignedHeaders="), Part("Signature="), time, S3Error.AuthorizationHeaderMalformed);
        RequireSigned(request.Headers, fields.SignedHeaders);
        var payload = (string?)request.Headers[PayloadHeader]
            ?? throw S3Error.InvalidRequest.With($"The header {PayloadHeader} is missing. Send the SHA-256 of the body, or {UnsignedPayload}.");
        return new SignatureV4(request, target, fields with { Payload = payload });

        string? Part(string name) => Array.Find(parts, part => part.StartsWith(name, StringComparison.Ordinal))?[name.Length..];
    }

    public static SignatureV4 ReadQuery(HttpRequest request, S3Target target, DateTimeOffset now)
    {
        var malformed = S3Error.AuthorizationQueryParametersError;
        if (target["X-Amz-Algorithm"] != Algorithm || !TryParseStamp(target["X-Amz-Date"], out var time))
        {
            throw malformed.With($"A presigned URL needs X-Amz-Algorithm={Algorithm}, and an X-Amz-Date such as 20250131T235959Z.");
        }

        if (!int.TryParse(target["X-Amz-Expires"], CultureInfo.InvariantCulture, out var seconds) || seconds > MaxExpiresSeconds)
        {
            throw malformed.With($"X-Amz-Expires must be a number of at most {MaxExpiresSeconds} seconds, which is a week.");
        }

        var fields = Fields.Read(target["X-Amz-Credential"], target["X-Amz-SignedHeaders"], target["X-Amz-Signature"], time, malformed);
        if (time - now > MaxSkew)
        {
            throw S3Error.AccessDenied.With($"Request is not valid yet: the URL was signed at {time:u}, and the server's time is {now:u}.");
        }

        if (now - time >= TimeSpan.FromSeconds(seconds))
        {
            throw Expired(time.AddSeconds(Math.Max(seconds, 0)), now);
        }

        RequireSigned(request.Headers, fields.SignedHeaders);
        RestoreHeaders(request.Headers, target);
        var isPayloadSigned = target["X-Amz-Content-Sha256"] is not null || fields.SignedHeaders.Contains(PayloadHeader);
        return new SignatureV4(request, target, fields with { Payload = isPayloadSigned ? request.Headers[PayloadHeader].ToString() : UnsignedPayload });
    }

    public override bool Verify(string secret, SigningKeys keys)
    {
        var signer = new Signer(keys.Get(secret, _fields.Scope), _fields.Stamp, _fields.Scope);

        // SDKs sign the canonical encoding of the path, which a proxy may have changed. Simple signers such as curl sign the path as they send it.
        if (!Matches(signer, _target.RawPath) && !Matches(signer, UriText.EncodePath(_target.Path)))
        {
            return false;
        }

        Chunks = new ChunkSignatures(signer, _fields.Signature);
        return true;
    }

    private static bool TryParseStamp(string? text, out DateTimeOffset time) =>
        DateTimeOffset.TryParseExact(text, StampFormat, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out time);

    // An unsigned header such as x-amz-copy-source would let the holder of a presigned URL change what the request does.
    private static void RequireSigned(IHeaderDictionary headers, string[] signed)
    {
        foreach (var (name, _) in headers)
        {
            var mustBeSigned = name.StartsWith(AmazonPrefix, StringComparison.OrdinalIgnoreCase)
                ? !name.Equals(PayloadHeader, StringComparison.OrdinalIgnoreCase)
                : name.Equals("host", StringComparison.OrdinalIgnoreCase);
            if (mustBeSigned && !signed.Contains(name, StringComparer.OrdinalIgnoreCase))
            {
                throw S3Error.AccessDenied.With($"There were headers present in the request which were not signed: {name.ToLowerInvariant()}.");
            }
        }
    }

    private bool Matches(Signer signer, string path)
    {
        var text = new StringBuilder(512).Append(_request.Method).Append('\n').Append(path).Append('\n');
        var query = _target.Query.Where(static each => each.Name != "X-Amz-Signature")
            .Select(static each => (Name: UriText.Encode(each.Name), Value: UriText.Encode(each.Value)))
            .OrderBy(static each => each.Name, StringComparer.Ordinal).ThenBy(static each => each.Value, StringComparer.Ordinal);
        text.AppendJoin('&', query.Select(static each => $"{each.Name}={each.Value}")).Append('\n');
        foreach (var name in _fields.SignedHeaders)
        {
            var values = _request.Headers[name].Select(static value => string.Join(' ', value!.Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries)));
            text.Append(name).Append(':').AppendJoin(',', values).Append('\n');
        }

        text.Append('\n').AppendJoin(';', _fields.SignedHeaders).Append('\n').Append(_fields.Payload);
        return AreEqual(signer.Sign(Algorithm, Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text.ToString())))), _fields.Signature);
    }

    private sealed record Fields(string KeyId, string Scope, string Stamp, string[] SignedHeaders, string Signature)
    {
        private const int MaxSignedHeaders = 256;

        /// <summary>The hash of the body, or the word that stands for it.</summary>
        public string Payload { get; init; } = "";

        public static Fields Read(string? credential, string? signedHeaders, string? signature, DateTimeOffset time, S3Error malformed)
        {
            var (stamp, names) = (time.UtcDateTime.ToString(StampFormat, CultureInfo.InvariantCulture), signedHeaders?.Split(';'));

            // Repeated names would let a short request make the server hash one long header many times.
            if (credential is null || signature is null || names is not { Length: <= MaxSignedHeaders }
                || names.Distinct(StringComparer.OrdinalIgnoreCase).Count() < names.Length)
            {
                throw malformed.With($"The signature needs a Credential, a Signature, and SignedHeaders with up to {MaxSignedHeaders} different names.");
            }

            return credential.Split('/') is [var keyId, var day, _, "s3", "aws4_request"] && day == stamp[..8]
                ? new(keyId, credential[(keyId.Length + 1)..], stamp, names, signature)
                : throw malformed.With($"The Credential must have the form KEY/{stamp[..8]}/REGION/s3/aws4_request, with the date of the request.");
        }
    }
}
