using Microsoft.AspNetCore.Http;
using OrleansStore.Files.Requests;
using OrleansStore.Files.Uploads;
using OrleansStore.S3.Bodies;
using OrleansStore.S3.Buckets;
using OrleansStore.S3.Checksums;
using OrleansStore.S3.Errors;
using OrleansStore.S3.Exchanges;
using OrleansStore.S3.Objects;
using OrleansStore.S3.Targets;
using static OrleansStore.S3.Xml.S3Xml;

namespace OrleansStore.S3.Uploads;

/// <summary>Begins, fills, completes and aborts multipart uploads.</summary>
internal static class UploadHandler
{
    public static async Task CreateAsync(S3Exchange exchange)
    {
        var (name, description, checksum) = (exchange.Name, ObjectHeaders.Read(exchange.Headers), UploadChecksum.Read(exchange.Headers));
        var request = new CreateUploadRequest(name.Path, description with { Attributes = description.Attributes with { Checksum = checksum?.Stored ?? "" } });
        await exchange.RequireBucketAsync(name, acceptsRecentMarker: true);
        var upload = await exchange.ExecuteAsync(request);
        exchange.Response.Headers[UploadChecksum.AlgorithmHeader] = checksum?.Algorithm.Name;
        exchange.Response.Headers[ObjectAttributes.ChecksumTypeHeader] = checksum?.Type;
        await exchange.AnswerAsync(
            Element("InitiateMultipartUploadResult", Element("Bucket", name.Bucket), Element("Key", name.Key), Element("UploadId", upload.Id)));
    }

    public static async Task PutPartAsync(S3Exchange exchange)
    {
        var (number, claims) = (PartNumberOf(exchange), BodyClaims.Read(exchange.Headers));
        var algorithm = await FindAlgorithmAsync(exchange) ?? claims.Algorithm;
        if (claims.Algorithm is { } given && given != algorithm)
        {
            throw S3Error.InvalidRequest.With($"The upload was begun with the checksum {algorithm!.Name}, but the part has {given.Name}.");
        }

        var body = exchange.OpenUpload(claims with { Algorithm = algorithm });
        var part = await exchange.ExecuteAsync(new PutPartRequest(NameOf(exchange), number, body.ToFileBody(ProtocolAttributes.None)));
        exchange.Response.Headers.ETag = ObjectAttributes.Quote(part.Attributes.EntityTag);
        if (body.Checksum is { } checksum)
        {
            exchange.Response.Headers[checksum.Algorithm.Header] = checksum.Value;
        }
    }

    public static async Task CompleteAsync(S3Exchange exchange)
    {
        // Here a checksum header describes the object, not the body.
        var (name, claims) = (exchange.Name, BodyClaims.Read(exchange.Headers));
        var document = await exchange.ReadXmlAsync("CompleteMultipartUpload", claims.HasTrailer ? claims : claims with { Algorithm = null, Checksum = null });
        var completion = new Completion(document, exchange.Headers);
        var commit = new UploadCommit(NameOf(exchange))
        {
            Parts = [.. completion.Numbers.Select(static number => (number, default(uint?)))],
            Complete = completion.Verify,
        };
        await exchange.RequireBucketAsync(name, acceptsRecentMarker: true);
        var file = (await exchange.ExecuteAsync(new CommitUploadRequest(commit, Conditions.Of(exchange.Headers).ToTerms()))).File;
        await PutHandler.DescribeNewAsync(exchange, file);
        var request = exchange.Http.Request;
        await exchange.AnswerAsync(Element(
            "CompleteMultipartUploadResult",
            Element("Location", $"{request.Scheme}://{request.Host}{UriText.EncodePath(exchange.Target.Path)}"),
            Element("Bucket", name.Bucket),
            Element("Key", name.Key),
            ObjectAttributes.Describe(file)));
    }

    public static async Task AbortAsync(S3Exchange exchange)
    {
        await exchange.ExecuteAsync(new AbortUploadRequest(NameOf(exchange)));
        exchange.Response.StatusCode = StatusCodes.Status204NoContent;
    }

    public static UploadName NameOf(S3Exchange exchange) => new(exchange.Target["uploadId"]!, exchange.Name.Path);

    public static int PartNumberOf(S3Exchange exchange) => exchange.Target.Number("partNumber", 1, FileLimits.MaxParts)
        ?? throw S3Error.InvalidArgument.With($"A part needs the parameter partNumber, from 1 to {FileLimits.MaxParts}.");

    /// <summary>Returns the checksum that every part of the request's upload needs, if any.</summary>
    public static async Task<ChecksumAlgorithm?> FindAlgorithmAsync(S3Exchange exchange) =>
        UploadChecksum.Of((await exchange.ExecuteAsync(new GetUploadRequest(NameOf(exchange), precedesWrite: true))).Upload)?.Algorithm;
}
