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
using OrleansStore.Service.Access;
using static OrleansStore.S3.Xml.S3Xml;

namespace OrleansStore.S3.Buckets;

/// <summary>Lists, creates and deletes buckets, and serves their ACLs and fixed settings.</summary>
internal static class BucketHandler
{
    public const string LockHeader = "x-amz-bucket-object-lock-enabled";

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
        var (acl, isValid) = (CannedAcl.Of(exchange.Headers), ObjectName.IsValidBucket(name.Bucket));
        var isLocked = (string?)exchange.Headers[LockHeader] is { Length: > 0 } text
            && (bool.TryParse(text, out var flag) ? flag : throw S3Error.InvalidArgument.With($"The header {LockHeader} must be true or false."));
        var exists = (!isValid || isLocked || acl is not null) && await exchange.ExecuteAsync(new DirectoryExistsRequest(name.Directory, ""));
        if (!isValid && !exists)
        {
            throw S3Error.InvalidBucketName.With(
                "A bucket name has 3 to 63 lower-case letters, digits, hyphens and dots, and is no IP address. Each part between dots starts and ends with " +
                "a letter or digit.");
        }

        // The rule comes first, so that a refusal leaves no bucket without its lock.
        if (isLocked && await exchange.FindVersionRuleAsync(name) is not { IsLocked: true })
        {
            _ = exists
                ? throw S3Error.InvalidBucketState.With("The bucket exists without object lock. Enable versioning, and put an object lock configuration.")
                : await exchange.ExecuteAsync(new SetVersionRuleRequest(name.Directory, new(IsLocked: true)));
        }

        await BucketSettings.CreateMarkerAsync(exchange);

        // Some clients create their bucket before every upload, with the ACL that they mean for the object.
        if (acl is not null && !exists)
        {
            await BucketSettings.WriteAsync(exchange, CannedAcl.Header, acl);
        }

        exchange.Response.Headers.Location = "/" + UriText.Encode(name.Bucket);
    }

    public static async Task DeleteAsync(S3Exchange exchange)
    {
        var name = exchange.Name;
        var hasRule = await exchange.FindVersionRuleAsync(name) is not null;
        await RequireEmptyAsync(exchange, hasRule);
        if (hasRule)
        {
            await exchange.ExecuteAsync(new SetVersionRuleRequest(name.Directory, rule: null) { IsDryRun = true });
            await BucketSettings.CreateMarkerAsync(exchange);
        }

        var hasSettings = (await BucketSettings.ConsultAsync(exchange)).Count > 0;
        await AbortUploadsAsync(exchange);
        await (exchange.HasWritten ? RequireEmptyAsync(exchange, hasRule) : Task.CompletedTask);

        // A marker stays for as long as it has settings or a rule. The rule goes last, so that a failure leaves the lock.
        if (hasSettings)
        {
            await BucketSettings.WriteAsync(exchange, static _ => FileDescription.None);
        }

        if (hasRule)
        {
            await RemoveRuleAsync(exchange);
        }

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

    public static async Task GetLocationAsync(S3Exchange exchange)
    {
        await exchange.RequireBucketAsync(exchange.Name);
        await exchange.AnswerAsync(Element("LocationConstraint"));
    }

    public static async Task GetAclAsync(S3Exchange exchange) =>
        await exchange.AnswerAsync(CannedAcl.Describe(exchange, await BucketSettings.ReadAsync(exchange)));

    public static async Task PutAclAsync(S3Exchange exchange) =>
        await BucketSettings.WriteAsync(exchange, CannedAcl.Header, await PublicAccessBlock.ReadAclAsync(exchange));

    private static async Task RequireEmptyAsync(S3Exchange exchange, bool hasRule)
    {
        // Versions can exist without a known rule, but a caller without a key may not list them.
        var (name, hasVersions) = (exchange.Name, hasRule || exchange.Principal is not Caller { Kind: CallerKind.Anonymous });
        var page = await exchange.ExecuteAsync(new ListFilesRequest(name.Directory) { After = name.Directory, Limit = 1, HasVersions = hasVersions });
        if (!page.Items.IsEmpty)
        {
            throw NotEmpty(name);
        }
    }

    private static async Task RemoveRuleAsync(S3Exchange exchange)
    {
        try
        {
            await exchange.ExecuteAsync(new SetVersionRuleRequest(exchange.Name.Directory, rule: null));
        }
        catch (StoreException refusal) when (refusal.Code == ErrorCode.PreconditionFailed)
        {
            throw NotEmpty(exchange.Name);
        }
    }

    private static S3Exception NotEmpty(ObjectName name) =>
        S3Error.BucketNotEmpty.With($"The bucket '{name.Bucket}' has objects or versions. Delete them first.");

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
