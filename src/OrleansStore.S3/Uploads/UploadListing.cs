using System.Xml.Linq;
using OrleansStore.Files.Requests;
using OrleansStore.S3.Buckets;
using OrleansStore.S3.Exchanges;
using OrleansStore.S3.Listings;
using OrleansStore.S3.Objects;
using static OrleansStore.S3.Xml.S3Xml;

namespace OrleansStore.S3.Uploads;

/// <summary>Lists the open uploads of a bucket, and the parts of one.</summary>
internal static class UploadListing
{
    // It sorts after every upload id, and after the rest of any ordinary key.
    private const string Last = "\U0010FFFF";

    public static async Task ListUploadsAsync(S3Exchange exchange)
    {
        var query = new ListQuery(exchange.Target, "max-uploads");
        var (keyMarker, idMarker) = (exchange.Target["key-marker"] ?? "", exchange.Target["upload-id-marker"] ?? "");
        var marker = query.PathOf(keyMarker);
        var after = GroupOf(query, marker) is { } group ? (group + Last, Last) : (marker, idMarker.Length > 0 ? idMarker : Last);
        await exchange.RequireBucketAsync(query.Scope, acceptsRecentMarker: true);
        var (uploads, hasMore) = query.Limit == 0
            ? ([], false)
            : await exchange.ExecuteAsync(new ListUploadsRequest(query.PathOf(query.Prefix)) { After = after, Limit = query.Limit });

        // Some clients ask for another page whenever there is a next marker.
        var last = hasMore ? uploads.LastOrDefault() : null;
        await exchange.AnswerAsync(Element(
            "ListMultipartUploadsResult",
            Element("Bucket", exchange.Name.Bucket),
            query.Text("KeyMarker", keyMarker),
            Element("UploadIdMarker", idMarker),
            query.Text("NextKeyMarker", last is null ? "" : query.KeyOf(GroupOf(query, last.Path) ?? last.Path)),
            Element("NextUploadIdMarker", last?.Id),
            query.Text("Prefix", query.Prefix),
            Element("MaxUploads", query.RequestedLimit),
            query.Describe(hasMore),
            uploads.Where(upload => GroupOf(query, upload.Path) is null).Select(upload => Element(
                "Upload",
                query.Text("Key", query.KeyOf(upload.Path)),
                Describe(exchange, upload),
                Element("Initiated", S3Exchange.FormatTime(upload.Created)))),
            query.CommonPrefixes(uploads.Select(upload => GroupOf(query, upload.Path)).OfType<string>().Distinct())));
    }

    public static async Task ListPartsAsync(S3Exchange exchange)
    {
        var marker = exchange.Target.Number("part-number-marker") ?? 0;
        var limit = Math.Min(exchange.Target.Number("max-parts") ?? FileLimits.MaxPageItems, FileLimits.MaxPageItems);
        var (upload, all) = await exchange.ExecuteAsync(new GetUploadRequest(UploadHandler.NameOf(exchange)));
        var parts = all.Where(part => part.Number > marker).Take(limit).ToList();
        await exchange.AnswerAsync(Element(
            "ListPartsResult",
            Element("Bucket", exchange.Name.Bucket),
            Element("Key", exchange.Name.Key),
            Describe(exchange, upload),
            Element("PartNumberMarker", marker),
            Element("NextPartNumberMarker", parts.LastOrDefault()?.Number ?? 0),
            Element("MaxParts", limit),
            Element("IsTruncated", parts.Count > 0 && parts[^1].Number < all[^1].Number),
            parts.Select(static part => Element(
                "Part",
                Element("PartNumber", part.Number),
                Element("LastModified", S3Exchange.FormatTime(part.Modified)),
                ObjectAttributes.Describe(part.Attributes),
                Element("Size", part.Size)))));
    }

    private static XElement?[] Describe(S3Exchange exchange, FileUploadInfo upload) =>
    [
        Element("UploadId", upload.Id), exchange.Owner("Initiator"), exchange.Owner(), Element("StorageClass", "STANDARD"),
        Optional("ChecksumAlgorithm", UploadChecksum.Of(upload)?.Algorithm.Name), Optional("ChecksumType", UploadChecksum.Of(upload)?.Type),
    ];

    /// <summary>Returns the common prefix under which a path is listed; null if it is listed by itself.</summary>
    private static string? GroupOf(ListQuery query, string path) =>
        query.Delimiter.Length > 0 && query.PathOf(query.Prefix) is var prefix && path.StartsWith(prefix, StringComparison.Ordinal)
        && path.IndexOf(query.Delimiter, prefix.Length, StringComparison.Ordinal) is >= 0 and var index
            ? path[..(index + query.Delimiter.Length)]
            : null;
}
