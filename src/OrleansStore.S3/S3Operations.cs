using Microsoft.AspNetCore.Http;
using OrleansStore.S3.Buckets;
using OrleansStore.S3.Copies;
using OrleansStore.S3.Listings;
using OrleansStore.S3.Objects;
using OrleansStore.S3.Targets;
using OrleansStore.S3.Uploads;

namespace OrleansStore.S3;

/// <summary>All operations that the front implements, and the requests that select them.</summary>
internal static class S3Operations
{
    private static readonly string[] ListParameters = ["prefix", "delimiter", "encoding-type"];
    private static readonly string[] ReadParameters = ["partNumber", "versionId", .. ObjectHeaders.OverrideParameters];

    private static readonly S3Operation ListBuckets = new(nameof(ListBuckets), BucketHandler.ListAsync, "prefix", "max-buckets", "continuation-token");

    // The first matching row counts. A selector is a query parameter, and an empty one matches every request.
    private static readonly Row[] BucketRows =
    [
        new("GET", "list-type", new(
            "ListObjectsV2", ListingHandler.ListV2Async, [.. ListParameters, "list-type", "max-keys", "continuation-token", "start-after", "fetch-owner"])),
        new("GET", "versions", new(
            "ListObjectVersions", ListingHandler.ListVersionsAsync, [.. ListParameters, "versions", "max-keys", "key-marker", "version-id-marker"])),
        new("GET", "uploads", new(
            "ListMultipartUploads", UploadListing.ListUploadsAsync, [.. ListParameters, "uploads", "max-uploads", "key-marker", "upload-id-marker"])),
        new("GET", "location", new("GetBucketLocation", BucketHandler.GetLocationAsync, "location")),
        new("GET", "versioning", new("GetBucketVersioning", BucketHandler.GetVersioningAsync, "versioning")),
        new("GET", "acl", new("GetBucketAcl", BucketHandler.GetAclAsync, "acl")),
        new("GET", "", new("ListObjects", ListingHandler.ListAsync, [.. ListParameters, "max-keys", "marker"])),
        new("HEAD", "", new("HeadBucket", BucketHandler.HeadAsync)),
        new("PUT", "", new("CreateBucket", BucketHandler.CreateAsync)),
        new("DELETE", "", new("DeleteBucket", BucketHandler.DeleteAsync)),
        new("POST", "delete", new("DeleteObjects", DeleteHandler.DeleteManyAsync, "delete")),
    ];

    private static readonly Row[] ObjectRows =
    [
        new("GET", "uploadId", new("ListParts", UploadListing.ListPartsAsync, "uploadId", "max-parts", "part-number-marker")),
        new("GET", "tagging", new("GetObjectTagging", DescriptionHandler.GetTaggingAsync, "tagging", "versionId")),
        new("GET", "acl", new("GetObjectAcl", DescriptionHandler.GetAclAsync, "acl", "versionId")),
        new("GET", "attributes", new("GetObjectAttributes", DescriptionHandler.GetAttributesAsync, "attributes", "versionId")),
        new("GET", "", new("GetObject", ReadHandler.GetAsync, ReadParameters)),
        new("HEAD", "", new("HeadObject", ReadHandler.HeadAsync, ReadParameters)),
        new("PUT", "uploadId", new("UploadPartCopy", CopyHandler.CopyPartAsync, "uploadId", "partNumber"), IsCopy: true),
        new("PUT", "uploadId", new("UploadPart", UploadHandler.PutPartAsync, "uploadId", "partNumber")),
        new("PUT", "", new("CopyObject", CopyHandler.CopyAsync), IsCopy: true),
        new("PUT", "", new("PutObject", PutHandler.PutAsync)),
        new("POST", "uploads", new("CreateMultipartUpload", UploadHandler.CreateAsync, "uploads")),
        new("POST", "uploadId", new("CompleteMultipartUpload", UploadHandler.CompleteAsync, "uploadId")),
        new("DELETE", "uploadId", new("AbortMultipartUpload", UploadHandler.AbortAsync, "uploadId")),
        new("DELETE", "", new("DeleteObject", DeleteHandler.DeleteAsync, "versionId")),
    ];

    /// <summary>Selects an operation. <see cref="UnsupportedFeatures"/> then refuses a request that has other subresources.</summary>
    public static S3Operation Find(HttpRequest request, S3Target target)
    {
        if (target.Object.Bucket.Length == 0)
        {
            return request.Method == "GET" && target.Object.Key.Length == 0 ? ListBuckets : S3Operation.Unknown;
        }

        foreach (var row in target.Object.Key.Length == 0 ? BucketRows : ObjectRows)
        {
            if (row.Method == request.Method && (row.Selector.Length == 0 || target[row.Selector] is not null)
                && (!row.IsCopy || request.Headers.ContainsKey(CopySource.Header)))
            {
                return row.Operation;
            }
        }

        return S3Operation.Unknown;
    }

    private sealed record Row(string Method, string Selector, S3Operation Operation, bool IsCopy = false);
}
