using OrleansStore.Files.Names;
using OrleansStore.Files.Requests;
using OrleansStore.S3.Acls;
using OrleansStore.S3.Buckets;
using OrleansStore.S3.Checksums;
using OrleansStore.S3.Errors;
using OrleansStore.S3.Exchanges;
using OrleansStore.S3.Objects;
using OrleansStore.S3.Tags;
using OrleansStore.S3.Uploads;
using static OrleansStore.S3.Xml.S3Xml;

namespace OrleansStore.S3.Copies;

/// <summary>Writes an object or a part with the bytes of another object.</summary>
internal static class CopyHandler
{
    private const string TaggingDirective = "x-amz-tagging-directive";

    public static async Task CopyAsync(S3Exchange exchange)
    {
        var (source, algorithm) = (CopySource.NameOf(exchange.Headers), ChecksumAlgorithm.Find(exchange.Headers[UploadChecksum.AlgorithmHeader].ToString()));
        var replacement = Replaces(exchange, "x-amz-metadata-directive") ? ObjectHeaders.Read(exchange.Headers) : null;
        if (!Replaces(exchange, TaggingDirective) && !string.IsNullOrEmpty(exchange.Headers[TagSet.Header]))
        {
            throw S3Error.InvalidRequest.With($"A copy with the header {TagSet.Header} needs {TaggingDirective}: REPLACE.");
        }

        await exchange.RequireBucketAsync(exchange.Name, acceptsRecentMarker: true);

        // A request for encryption writes the bytes again, because they may be older than the master key. So does every new version.
        var result = source == exchange.Name && algorithm is null && string.IsNullOrEmpty(exchange.Headers[StoreEncryption.Header])
            && CopySource.VersionOf(exchange.Headers) is null or { Value: 0 } && await exchange.FindVersionRuleAsync(source) is null
            ? await UpdateAsync(exchange, replacement)
            : await WriteAsync(exchange, replacement, algorithm);
        await PutHandler.DescribeNewAsync(exchange, result.File);
        await exchange.AnswerAsync(
            Element("CopyObjectResult", Element("LastModified", S3Exchange.FormatTime(result.File.Modified)), ObjectAttributes.Describe(result.File)));
    }

    public static async Task CopyPartAsync(S3Exchange exchange)
    {
        var (number, algorithm) = (UploadHandler.PartNumberOf(exchange), await UploadHandler.FindAlgorithmAsync(exchange));
        using var source = await CopySource.OpenAsync(exchange);
        Conditions.OfCopySource(exchange.Headers).Require(source.Info);
        var part = await CopySource.TransferAsync(exchange, source, CopySource.RangeOf(exchange.Headers, source.Info.Size), algorithm, body =>
            exchange.ExecuteAsync(new PutPartRequest(UploadHandler.NameOf(exchange), number, body.ToFileBody(ProtocolAttributes.None))));
        await exchange.AnswerAsync(
            Element("CopyPartResult", Element("LastModified", S3Exchange.FormatTime(part.Modified)), ObjectAttributes.Describe(part.Attributes)));
    }

    private static async Task<FileWriteResult> WriteAsync(S3Exchange exchange, FileDescription? replacement, ChecksumAlgorithm? algorithm)
    {
        using var source = await CopySource.OpenAsync(exchange);
        var (file, terms) = (source.Info, Conditions.Of(exchange.Headers).ToTerms());
        Conditions.OfCopySource(exchange.Headers).Require(file);
        var description = DescribeCopy(exchange, file, replacement);
        return await CopySource.TransferAsync(exchange, source, (0, file.Size), algorithm ?? ObjectAttributes.ChecksumOf(file.Attributes)?.Algorithm, body =>
            exchange.ExecuteAsync(
                new PutFileRequest(exchange.Name.Path, body.ToFileBody(description.Attributes) with { Crc32C = file.Crc32C }, description, terms)));
    }

    /// <summary>Copies an object onto itself, which keeps its bytes and so its ETag. This is how rclone sets the time of a file.</summary>
    private static ValueTask<FileWriteResult> UpdateAsync(S3Exchange exchange, FileDescription? replacement)
    {
        if (replacement is null && !Replaces(exchange, TaggingDirective) && !exchange.Headers.ContainsKey("x-amz-storage-class"))
        {
            throw S3Error.InvalidRequest.With("This copy of an object onto itself would change nothing. Send x-amz-metadata-directive: REPLACE.");
        }

        return exchange.ExecuteAsync(new UpdateFileRequest(exchange.Name.Path, Describe, Conditions.Of(exchange.Headers).ToTerms()));

        FileDescription Describe(StoreFileInfo file)
        {
            Conditions.OfCopySource(exchange.Headers).Require(file);
            var description = DescribeCopy(exchange, file, replacement);
            var attributes = file.Attributes with { EntityTag = ObjectAttributes.TagOf(file), Headers = description.Attributes.Headers };
            return description with { Attributes = attributes };
        }
    }

    // A copy never inherits the ACL or the object lock of its source.
    private static FileDescription DescribeCopy(S3Exchange exchange, StoreFileInfo source, FileDescription? replacement)
    {
        var tags = Replaces(exchange, TaggingDirective) ? TagSet.Parse(exchange.Headers[TagSet.Header].ToString()) : TagSet.Of(source);
        var description = replacement ?? FileDescription.Of(source) with { Protection = ObjectLockHeaders.Read(exchange.Headers) };
        return description.WithHeader(TagSet.Header, tags.Format()).WithHeader(CannedAcl.Header, CannedAcl.Of(exchange.Headers));
    }

    private static bool Replaces(S3Exchange exchange, string directive) => (string?)exchange.Headers[directive] switch
    {
        null or "COPY" => false,
        "REPLACE" => true,
        var other => throw S3Error.InvalidArgument.With($"The header {directive} is '{other}', but it must be COPY or REPLACE."),
    };
}
