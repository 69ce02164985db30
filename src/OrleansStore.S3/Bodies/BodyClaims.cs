using System.Globalization;
using System.Security.Cryptography;
using Microsoft.AspNetCore.Http;
using OrleansStore.S3.Checksums;
using OrleansStore.S3.Errors;
using OrleansStore.S3.Signatures;

namespace OrleansStore.S3.Bodies;

/// <summary>The length and the checksums that the headers of a request state for its body.</summary>
internal sealed record BodyClaims
{
    /// <summary>The length without framing; null if it is not known in advance.</summary>
    public long? Length { get; init; }

    /// <summary>The least and the greatest length that the policy of a form allows.</summary>
    public (long Min, long Max) Sizes { get; init; } = (0, long.MaxValue);

    /// <summary>The decoded <c>Content-MD5</c>, if any.</summary>
    public byte[]? Md5 { get; init; }

    /// <summary>The checksum to compute, if any.</summary>
    public ChecksumAlgorithm? Algorithm { get; init; }

    /// <summary>The value that the checksum must have; null if a trailer brings it, or if it is only computed.</summary>
    public string? Checksum { get; init; }

    /// <summary>Whether the value of the checksum follows the body.</summary>
    public bool HasTrailer { get; init; }

    /// <exception cref="S3Exception">A header is malformed, or they contradict each other.</exception>
    public static BodyClaims Read(IHeaderDictionary headers)
    {
        var given = ReadChecksum(headers);
        var trailing = (string?)headers["x-amz-trailer"] is { } trailer
            ? ChecksumAlgorithm.FindByHeader(trailer) ?? throw S3Error.InvalidRequest.With($"x-amz-trailer is '{trailer}', which is not a supported checksum.")
            : null;
        if (given is not null && trailing is not null)
        {
            throw SeveralChecksums();
        }

        return new BodyClaims
        {
            Length = ReadLength(headers),
            Md5 = ReadMd5(headers),
            Algorithm = given?.Algorithm ?? trailing,
            Checksum = given?.Value,
            HasTrailer = trailing is not null,
        };
    }

    /// <summary>Returns the checksum that a header states; null if there is none.</summary>
    public static Checksum? ReadChecksum(IHeaderDictionary headers)
    {
        Checksum? found = null;
        foreach (var algorithm in ChecksumAlgorithm.All)
        {
            if ((string?)headers[algorithm.Header] is { } value)
            {
                found = found is null ? new(algorithm, value) : throw SeveralChecksums();
            }
        }

        return found;
    }

    /// <summary>Chooses the kind of body by the header <c>x-amz-content-sha256</c>.</summary>
    /// <param name="headers">The headers of the request.</param>
    /// <param name="wire">The body; owned by the result.</param>
    /// <param name="chunks">Verifies signed chunks; null unless the request has a signature of version 4.</param>
    public static Payload OpenPayload(IHeaderDictionary headers, WireReader wire, ChunkSignatures? chunks) => (string?)headers[SignatureV4.PayloadHeader] switch
    {
        null or SignatureV4.UnsignedPayload => new PlainPayload(wire, sha256: null),
        "STREAMING-UNSIGNED-PAYLOAD-TRAILER" => new ChunkedPayload(wire, signatures: null, hasTrailer: true),
        "STREAMING-AWS4-HMAC-SHA256-PAYLOAD" when chunks is not null => new ChunkedPayload(wire, chunks, hasTrailer: false),
        "STREAMING-AWS4-HMAC-SHA256-PAYLOAD-TRAILER" when chunks is not null => new ChunkedPayload(wire, chunks, hasTrailer: true),
        { Length: 2 * SHA256.HashSizeInBytes } hash when hash.All(char.IsAsciiHexDigit) => new PlainPayload(wire, hash),
        var other => throw S3Error.InvalidArgument.With(
            $"{SignatureV4.PayloadHeader} is '{other}', but it must be a SHA-256, {SignatureV4.UnsignedPayload}, or a STREAMING value of Signature Version 4."),
    };

    private static S3Exception SeveralChecksums() => S3Error.InvalidRequest.With("The request has several x-amz-checksum headers or trailers. Send only one.");

    private static long? ReadLength(IHeaderDictionary headers)
    {
        if (!headers[SignatureV4.PayloadHeader].ToString().StartsWith("STREAMING-", StringComparison.Ordinal))
        {
            return headers.ContentLength;
        }

        return long.TryParse(headers["x-amz-decoded-content-length"].ToString(), NumberStyles.None, CultureInfo.InvariantCulture, out var length)
            ? length
            : throw S3Error.MissingContentLength.With("A body in aws-chunked encoding needs its length in the header x-amz-decoded-content-length.");
    }

    private static byte[]? ReadMd5(IHeaderDictionary headers)
    {
        if ((string?)headers.ContentMD5 is not { } text)
        {
            return null;
        }

        var md5 = new byte[MD5.HashSizeInBytes];
        return Convert.TryFromBase64String(text, md5, out var length) && length == md5.Length
            ? md5
            : throw S3Error.InvalidDigest.With($"Content-MD5 is '{text}', but it must be {md5.Length} bytes in base64.");
    }
}
