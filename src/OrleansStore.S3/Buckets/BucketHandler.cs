using System.Xml.Linq;
using Microsoft.AspNetCore.Http;
using OrleansStore.Files.Names;
using OrleansStore.Files.Requests;
using OrleansStore.Files.Uploads;
using OrleansStore.S3.Acls;
using OrleansStore.S3.Bodies;
using OrleansStore.S3.Errors;
using OrleansStore.S3.Exchanges;
using OrleansStore.S3.Targets;
using static OrleansStore.S3.Xml.S3Xml;

namespace OrleansStore.S3.Buckets;

/// <summary>Lists, creates and deletes buckets, and serves their ACLs and fixed settings.</summary>
internal static class BucketHandler
{
    private const int MaxBuckets = 10_000;
    private const int ParallelReads = 32;

    public static async Task ListAsync(S3Exchange exchange)
    {
        var (prefix, limit) = (exchange.Target["prefix"], exchange.Target.Number("max-buckets", 1, MaxBuckets) ?? MaxBuckets);
        var after = ContinuationToken.Decode(exchange.Target["continuation-token"]) ?? "";
        List<string> directories = [];
        while (after is not null && directories.Count <= limit && prefix?.Contains('/', StringComparison.Ordinal) != true)
        {
            var page = await exchange.ExecuteAsync(new ListFilesRequest(prefix ?? "") { Delimiter = "/", After = after });
            directories.AddRange(page.Prefixes.Where(static directory => directory != "/"));
            after = page.Next;
        }

        List<XElement> buckets = [];
        foreach (var batch in directories.Take(limit).Chunk(ParallelReads))
        {
            buckets.AddRange(await Task.WhenAll(batch.Select(directory => DescribeAsync(exchange, directory))));
        }

        await exchange.AnswerAsync(Element(
            "ListAllMyBucketsResult",
            exchange.Owner(),
            Element("Buckets", buckets),
            Optional("ContinuationToken", directories.Count > limit ? ContinuationToken.Encode(directories[limit - 1]) : null),
            Optional("Prefix", prefix)));
    }

    public static async Task CreateAsync(S3Exchange exchange)
    {
        var name = exchange.Name;

        // The configuration names a region, and every region is accepted.
        await exchange.ReadXmlAsync("CreateBucketConfiguration", BodyClaims.Read(exchange.Headers));
        if (!ObjectName.IsValidBucket(name.Bucket) && !await exchange.ExecuteAsync(new DirectoryExistsRequest(name.Directory, "")))
        {
            throw S3Error.InvalidBucketName.With(
                "A bucket name has 3 to 63 lower-case letters, digits, hyphens and dots, and is no IP address. Each part between dots starts and ends with " +
                "a letter or digit.");
        }

        await BucketSettings.CreateMarkerAsync(exchange);

        // Some clients create their bucket before every upload, so a request without an ACL leaves the present one.
        if (!string.IsNullOrEmpty(exchange.Headers[CannedAcl.Header]) && CannedAcl.Of(exchange.Headers) is var acl
            && acl != (await BucketSettings.ReadAsync(exchange)).GetValueOrDefault(CannedAcl.Header))
        {
            await BucketSettings.WriteAsync(exchange, CannedAcl.Header, acl);
        }

        exchange.Response.Headers.Location = "/" + UriText.Encode(name.Bucket);
    }

    public static async Task DeleteAsync(S3Exchange exchange)
    {
        var name = exchange.Name;
        if (!(await exchange.ExecuteAsync(new ListFilesRequest(name.Directory) { After = name.Directory, Limit = 1 })).Items.IsEmpty)
        {
            throw S3Error.BucketNotEmpty.With($"The bucket '{name.Bucket}' has objects. Delete them first.");
        }

        await AbortUploadsAsync(exchange);
        try
        {
            await exchange.ExecuteAsync(new DeleteFileRequest(name.Directory, FileTerms.None) { AwaitsRecentMarkers = true });
        }
        catch (StoreException refusal) when (refusal.Code == ErrorCode.NotFound)
        {
            throw BucketLookup.Missing(name);
        }

        exchange.Response.StatusCode = StatusCodes.Status204NoContent;
    }

    public static Task HeadAsync(S3Exchange exchange) => exchange.RequireBucketAsync(exchange.Name);

    public static Task GetLocationAsync(S3Exchange exchange) => AnswerIfExistsAsync(exchange, Element("LocationConstraint"));

    public static Task GetVersioningAsync(S3Exchange exchange) => AnswerIfExistsAsync(exchange, Element("VersioningConfiguration"));

    public static async Task GetAclAsync(S3Exchange exchange) =>
        await exchange.AnswerAsync(CannedAcl.Describe(exchange, await BucketSettings.ReadAsync(exchange)));

    public static async Task PutAclAsync(S3Exchange exchange) =>
        await BucketSettings.WriteAsync(exchange, CannedAcl.Header, await CannedAcl.ReadAsync(exchange));

    private static async Task AnswerIfExistsAsync(S3Exchange exchange, XElement document)
    {
        await exchange.RequireBucketAsync(exchange.Name);
        await exchange.AnswerAsync(document);
    }

    // A directory without a marker has no time of creation.
    private static async Task<XElement> DescribeAsync(S3Exchange exchange, string directory)
    {
        using var marker = await exchange.ExecuteAsync(new OpenFileRequest(directory));
        var created = marker?.Info.Modified ?? DateTimeOffset.UnixEpoch;
        return Element("Bucket", Element("Name", directory[..^1]), Element("CreationDate", S3Exchange.FormatTime(created)));
    }

    // They would keep their space for days, and appear in a later bucket of the same name.
    private static async Task AbortUploadsAsync(S3Exchange exchange)
    {
        for (var hasMore = true; hasMore;)
        {
            var page = await exchange.ExecuteAsync(new ListUploadsRequest(exchange.Name.Directory));
            hasMore = page.HasMore;
            foreach (var upload in page.Uploads)
            {
                try
                {
                    await exchange.ExecuteAsync(new AbortUploadRequest(new UploadName(upload.Id)));
                }
                catch (StoreException refusal) when (refusal.Code == ErrorCode.UploadNotFound)
                {
                    // It has ended since the list was read.
                }
            }
        }
    }
}
