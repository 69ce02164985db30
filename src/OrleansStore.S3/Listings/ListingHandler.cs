using System.Xml.Linq;
using OrleansStore.Files.Names;
using OrleansStore.Files.Requests;
using OrleansStore.S3.Buckets;
using OrleansStore.S3.Errors;
using OrleansStore.S3.Exchanges;
using OrleansStore.S3.Objects;
using OrleansStore.S3.Targets;
using static OrleansStore.S3.Xml.S3Xml;

namespace OrleansStore.S3.Listings;

/// <summary>Lists the objects of a bucket, in the three forms that S3 has for that.</summary>
internal static class ListingHandler
{
    public static async Task ListAsync(S3Exchange exchange)
    {
        var (query, marker) = (new ListQuery(exchange.Target, "max-keys"), exchange.Target["marker"] ?? "");
        var page = await ReadAsync(exchange, query, marker);
        await exchange.AnswerAsync(Element(
            "ListBucketResult",
            Element("Name", exchange.Name.Bucket),

            // In this version, boto3 does not decode the prefix.
            Element("Prefix", query.Prefix),
            query.Text("Marker", marker),
            query.Text("NextMarker", query.Delimiter.Length > 0 ? page.Next : null),
            Element("MaxKeys", query.RequestedLimit),
            query.Describe(page.Next is not null),
            page.Items.Select(file => Describe("Contents", query, file, exchange.Owner())),
            query.CommonPrefixes(page.Prefixes)));
    }

    public static async Task ListV2Async(S3Exchange exchange)
    {
        var target = exchange.Target;
        if (target["list-type"] != "2")
        {
            throw S3Error.InvalidArgument.With("The only value of list-type is 2.");
        }

        var (query, hasOwner) = (new ListQuery(target, "max-keys"), string.Equals(target["fetch-owner"], "true", StringComparison.OrdinalIgnoreCase));
        var page = await ReadAsync(exchange, query, ContinuationToken.Decode(target["continuation-token"]) ?? target["start-after"] ?? "");
        await exchange.AnswerAsync(Element(
            "ListBucketResult",
            Element("Name", exchange.Name.Bucket),
            query.Text("Prefix", query.Prefix),
            query.Text("StartAfter", target["start-after"]),
            Optional("ContinuationToken", target["continuation-token"]),
            Optional("NextContinuationToken", page.Next is null ? null : ContinuationToken.Encode(page.Next)),
            Element("KeyCount", page.Items.Length + page.Prefixes.Length),
            Element("MaxKeys", query.RequestedLimit),
            query.Describe(page.Next is not null),
            page.Items.Select(file => Describe("Contents", query, file, hasOwner ? exchange.Owner() : null)),
            query.CommonPrefixes(page.Prefixes)));
    }

    public static async Task ListVersionsAsync(S3Exchange exchange)
    {
        var (query, marker) = (new ListQuery(exchange.Target, "max-keys"), exchange.Target["key-marker"] ?? "");
        var page = await ReadAsync(exchange, query, await FindPositionAsync(exchange, query, marker), hasVersions: true);
        var next = page.Next is null ? default : FileLister.Split(page.Next);
        await exchange.AnswerAsync(Element(
            "ListVersionsResult",
            Element("Name", exchange.Name.Bucket),
            query.Text("Prefix", query.Prefix),
            query.Text("KeyMarker", marker),
            Element("VersionIdMarker", exchange.Target["version-id-marker"]),
            query.Text("NextKeyMarker", next.Path),
            Optional("NextVersionIdMarker", page.Next is null ? null : (next.Number ?? VersionId.Null).ToString()),
            Element("MaxKeys", query.RequestedLimit),
            query.Describe(page.Next is not null),
            page.Items.Select(file => DescribeVersion(exchange, query, file)),
            query.CommonPrefixes(page.Prefixes)));
    }

    // Our own markers are numbers, also for the null version, so a list can continue after that version was deleted.
    private static async Task<string> FindPositionAsync(S3Exchange exchange, ListQuery query, string key)
    {
        var id = VersionHeaders.Parse(exchange.Target["version-id-marker"]);
        if (id == VersionId.Null && key.Length > 0 && key.StartsWith(query.Prefix, StringComparison.Ordinal))
        {
            using var found = await exchange.ExecuteAsync(new OpenFileRequest(query.PathOf(key)) { Kept = id });
            id = found?.Info.Version.Number;
        }

        return id is { } number ? FileLister.PositionOf(key, number) : key;
    }

    private static XElement DescribeVersion(S3Exchange exchange, ListQuery query, StoreFileInfo file)
    {
        XElement[] common = [Element("VersionId", file.Version.Id.ToString()), Element("IsLatest", file.Versioning!.IsLatest), exchange.Owner()];
        var element = file.Versioning.IsDeleteMarker
            ? Element("DeleteMarker", query.Text("Key", query.KeyOf(file.Path)), Element("LastModified"), common)
            : Describe("Version", query, file, common);

        // rclone orders versions by their times. With whole seconds, it would recover a file that was deleted right after its write, such as a lock of restic.
        element.Children("LastModified").Single().Value = new WallTime(file.Versioning!.Since.ToUnixTimeMilliseconds()).ToString();
        return element;
    }

    /// <summary>Reads the page after a key. The next position of the result is a key, and all else in it are paths.</summary>
    private static async Task<FilePage> ReadAsync(S3Exchange exchange, ListQuery query, string after, bool hasVersions = false)
    {
        // Even the first page begins after a path, which leaves out the marker of the bucket.
        var request = new ListFilesRequest(query.PathOf(query.Prefix))
        {
            Delimiter = query.Delimiter,
            After = query.PathOf(after),
            Limit = query.Limit,
            HasVersions = hasVersions,
            IsPublic = exchange.IsPublic,
        };
        var page = query.Limit == 0 ? new FilePage([], [], Next: null) : await exchange.ExecuteAsync(request);
        if (page.Items.IsEmpty && page.Prefixes.IsEmpty)
        {
            await exchange.RequireBucketAsync(query.Scope, acceptsRecentMarker: true);
        }

        return page with { Next = page.Next is null ? null : query.KeyOf(page.Next) };
    }

    private static XElement Describe(string element, ListQuery query, StoreFileInfo file, params XElement?[] more)
    {
        var checksum = ObjectAttributes.ChecksumOf(file.Attributes);
        return Element(
            element,
            query.Text("Key", query.KeyOf(file.Path)),
            Element("LastModified", S3Exchange.FormatTime(file.Modified)),
            Element("ETag", ObjectAttributes.Quote(ObjectAttributes.TagOf(file))),
            Optional("ChecksumAlgorithm", checksum?.Algorithm.Name),
            Optional("ChecksumType", checksum?.Type),
            Element("Size", file.Size),
            more,
            Element("StorageClass", "STANDARD"));
    }
}
