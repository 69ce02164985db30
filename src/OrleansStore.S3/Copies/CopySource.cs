using System.Globalization;
using System.IO.Pipelines;
using Microsoft.AspNetCore.Http;
using OrleansStore.Files.Contents;
using OrleansStore.S3.Bodies;
using OrleansStore.S3.Checksums;
using OrleansStore.S3.Errors;
using OrleansStore.S3.Exchanges;
using OrleansStore.S3.Objects;
using OrleansStore.S3.Targets;

namespace OrleansStore.S3.Copies;

/// <summary>The object that a copy reads. Its bytes pass through the front, because the copy needs an MD5 that the source may not have.</summary>
internal static class CopySource
{
    public const string Header = "x-amz-copy-source";
    public const string RangeHeader = "x-amz-copy-source-range";

    private const int BufferBytes = 128 * 1024;

    public static ObjectName NameOf(IHeaderDictionary headers)
    {
        var parts = headers[Header].ToString().Split("?versionId=", 2);
        return ObjectName.Parse(UriText.Decode(parts[0])) is { Bucket.Length: > 0, Key.Length: > 0 } name
            ? name
            : throw S3Error.InvalidArgument.With($"The header {Header} must have the form BUCKET/KEY, percent-encoded.");
    }

    public static VersionId? VersionOf(IHeaderDictionary headers) =>
        VersionHeaders.Parse(headers[Header].ToString().Split("?versionId=", 2).ElementAtOrDefault(1));

    /// <summary>Opens the source, and names its version in the response. The caller disposes of it.</summary>
    public static async ValueTask<OpenedFile> OpenAsync(S3Exchange exchange)
    {
        try
        {
            var source = await exchange.OpenAsync(NameOf(exchange.Headers), VersionOf(exchange.Headers));
            VersionHeaders.WriteOfExisting(exchange.Response, source.Info, Header + "-version-id");
            return source;
        }
        catch (S3Exception refusal) when (refusal.Error == S3Error.MethodNotAllowed)
        {
            throw S3Error.InvalidRequest.With("The source of a copy cannot be a delete marker.");
        }
    }

    /// <summary>Returns the bytes of the source that a part consists of.</summary>
    public static (long Offset, long Length) RangeOf(IHeaderDictionary headers, long size)
    {
        if ((string?)headers[RangeHeader] is not { } text)
        {
            return (0, size);
        }

        if (text.Split('=') is not ["bytes", var bounds] || bounds.Split('-') is not [var start, var end]
            || !long.TryParse(start, NumberStyles.None, CultureInfo.InvariantCulture, out var first)
            || !long.TryParse(end, NumberStyles.None, CultureInfo.InvariantCulture, out var last) || first > last)
        {
            throw S3Error.InvalidArgument.With($"The header {RangeHeader} is '{text}', but it must have the form bytes=FIRST-LAST.");
        }

        return last < size ? (first, last - first + 1) : throw S3Error.InvalidRange.With($"The range {text} is not within the {size} bytes of the source.");
    }

    /// <summary>Runs a write of the source's bytes, and keeps the client waiting meanwhile.</summary>
    /// <param name="exchange">The request.</param>
    /// <param name="source">The source; not owned.</param>
    /// <param name="range">The bytes to read.</param>
    /// <param name="algorithm">The checksum to compute, if any.</param>
    /// <param name="write">Writes the bytes.</param>
    public static async Task<T> TransferAsync<T>(
        S3Exchange exchange, OpenedFile source, (long Offset, long Length) range, ChecksumAlgorithm? algorithm, Func<VerifiedBody, ValueTask<T>> write)
    {
        var pipe = PipeReader.Create(source.OpenStream(range.Offset, range.Length, exchange.Aborted), new(bufferSize: BufferBytes));
        try
        {
            var payload = new PlainPayload(new WireReader(pipe, exchange.Time), sha256: null);
            await using var body = new VerifiedBody(payload, new BodyClaims { Length = range.Length, Algorithm = algorithm });
            return await XmlAnswer.KeepAliveAsync(exchange.Http, write(body).AsTask(), exchange.Time);
        }
        finally
        {
            await pipe.CompleteAsync();
        }
    }
}
