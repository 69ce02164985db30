using Microsoft.AspNetCore.Http;
using OrleansStore.S3.Acls;
using OrleansStore.S3.Buckets;
using OrleansStore.S3.Configuration;
using OrleansStore.S3.Copies;
using OrleansStore.S3.Cors;
using OrleansStore.S3.Forms;
using OrleansStore.S3.Listings;
using OrleansStore.S3.Objects;
using OrleansStore.S3.Policies;
using OrleansStore.S3.Tags;
using OrleansStore.S3.Targets;
using OrleansStore.S3.Uploads;

namespace OrleansStore.S3;

/// <summary>All operations that the front implements, and the requests that select them.</summary>
internal static class S3Operations
{
    private static readonly string[] ListParameters = ["prefix", "delimiter", "encoding-type"];
    private static readonly string[] ReadParameters = ["partNumber", "versionId", .. ObjectHeaders.OverrideParameters];
    private static readonly string[] CreationHeaders = [CannedAcl.Header, TagSet.Header, .. ObjectLockHeaders.Names];

    // Some clients send the conditions of a completion with every request of the upload.
    private static readonly string[] PutHeaders = [.. CreationHeaders, .. Conditions.Names];
    private static readonly string[] PartCopyHeaders = [.. Conditions.Names, .. Conditions.SourceNames, CopySource.RangeHeader];
    private static readonly string[] DeleteHeaders = [.. Conditions.Names, DeleteConditions.SizeHeader, DeleteConditions.TimeHeader];

    public static readonly S3Operation Preflight = new(nameof(Preflight), CorsHandler.PreflightAsync);
    public static readonly S3Operation PostObject = new(nameof(PostObject), FormHandler.PostAsync) { Headers = CreationHeaders };

    private static readonly S3Operation ListBuckets = new(nameof(ListBuckets), BucketHandler.ListAsync, "prefix", "max-buckets", "continuation-token");

    // The first matching row counts. A selector is a query parameter, and an empty one matches every request.
    private static readonly Row[] BucketRows =
    [
        new("GET", "list-type", new(
            "ListObjectsV2", ListingHandler.ListV2Async, [.. ListParameters, "list-type", "max-keys", "continuation-token", "start-after", "fetch-owner"])
        {
            PublicAction = S3Policy.ListBucket,
        }),
        new("GET", "versions", new(
            "ListObjectVersions", ListingHandler.ListVersionsAsync, [.. ListParameters, "versions", "max-keys", "key-marker", "version-id-marker"])),
        new("GET", "uploads", new(
            "ListMultipartUploads", UploadListing.ListUploadsAsync, [.. ListParameters, "uploads", "max-uploads", "key-marker", "upload-id-marker"])),
        new("GET", "location", new("GetBucketLocation", BucketHandler.GetLocationAsync, "location") { PublicAction = S3Policy.GetBucketLocation }),
        new("GET", "versioning", new("GetBucketVersioning", VersioningHandler.GetAsync, "versioning")),
        new("PUT", "versioning", new("PutBucketVersioning", VersioningHandler.PutAsync, "versioning")),
        new("GET", "object-lock", new("GetObjectLockConfiguration", VersioningHandler.GetLockAsync, "object-lock")),
        new("PUT", "object-lock", new("PutObjectLockConfiguration", VersioningHandler.PutLockAsync, "object-lock")),
        new("GET", "acl", new("GetBucketAcl", BucketHandler.GetAclAsync, "acl")),
        new("PUT", "acl", new("PutBucketAcl", BucketHandler.PutAclAsync, "acl") { Headers = [CannedAcl.Header] }),
        new("GET", "policy", new("GetBucketPolicy", PolicyHandler.GetAsync, "policy")),
        new("PUT", "policy", new("PutBucketPolicy", PolicyHandler.PutAsync, "policy")),
        new("DELETE", "policy", new("DeleteBucketPolicy", PolicyHandler.DeleteAsync, "policy")),
        .. RowsOf("cors", "BucketCors", XmlSetting.Cors),
        .. RowsOf("encryption", "BucketEncryption", XmlSetting.Encryption),
        .. RowsOf("lifecycle", "BucketLifecycle", new LifecycleSetting()),
        .. RowsOf("publicAccessBlock", "PublicAccessBlock", XmlSetting.AccessBlock),
        .. RowsOf("tagging", "BucketTagging", XmlSetting.Tagging),
        new("GET", "", new("ListObjects", ListingHandler.ListAsync, [.. ListParameters, "max-keys", "marker"]) { PublicAction = S3Policy.ListBucket }),
        new("HEAD", "", new("HeadBucket", BucketHandler.HeadAsync) { PublicAction = S3Policy.ListBucket }),
        new("PUT", "", new("CreateBucket", BucketHandler.CreateAsync) { Headers = [CannedAcl.Header, BucketHandler.LockHeader] }),
        new("DELETE", "", new("DeleteBucket", BucketHandler.DeleteAsync)),
        new("POST", "delete", new("DeleteObjects", DeleteHandler.DeleteManyAsync, "delete")),
        new("POST", "", PostObject),
    ];

    private static readonly Row[] ObjectRows =
    [
        new("GET", "uploadId", new("ListParts", UploadListing.ListPartsAsync, "uploadId", "max-parts", "part-number-marker")),
        new("GET", "tagging", new("GetObjectTagging", LabelHandler.GetTaggingAsync, "tagging", "versionId")),
        new("GET", "acl", new("GetObjectAcl", LabelHandler.GetAclAsync, "acl", "versionId")),
        new("GET", "retention", new("GetObjectRetention", ObjectLockHandler.GetRetentionAsync, "retention", "versionId")),
        new("PUT", "retention", new("PutObjectRetention", ObjectLockHandler.PutRetentionAsync, "retention", "versionId") { Headers = Conditions.Names }),
        new("GET", "legal-hold", new("GetObjectLegalHold", ObjectLockHandler.GetLegalHoldAsync, "legal-hold", "versionId")),
        new("PUT", "legal-hold", new("PutObjectLegalHold", ObjectLockHandler.PutLegalHoldAsync, "legal-hold", "versionId") { Headers = Conditions.Names }),
        new("GET", "attributes", new("GetObjectAttributes", DescriptionHandler.GetAttributesAsync, "attributes", "versionId")),
        new("GET", "", new("GetObject", ReadHandler.GetAsync, ReadParameters) { PublicAction = S3Policy.GetObject }),
        new("HEAD", "", new("HeadObject", ReadHandler.HeadAsync, ReadParameters) { PublicAction = S3Policy.GetObject }),
        new("PUT", "tagging", new("PutObjectTagging", LabelHandler.PutTaggingAsync, "tagging", "versionId") { Headers = Conditions.Names }),
        new("PUT", "acl", new("PutObjectAcl", LabelHandler.PutAclAsync, "acl", "versionId") { Headers = [CannedAcl.Header, .. Conditions.Names] }),
        new("PUT", "uploadId", new("UploadPartCopy", CopyHandler.CopyPartAsync, "uploadId", "partNumber") { Headers = PartCopyHeaders }, IsCopy: true),
        new("PUT", "uploadId", new("UploadPart", UploadHandler.PutPartAsync, "uploadId", "partNumber") { Headers = Conditions.Names }),
        new("PUT", "", new("CopyObject", CopyHandler.CopyAsync) { Headers = [.. PutHeaders, .. Conditions.SourceNames] }, IsCopy: true),
        new("PUT", "", new("PutObject", PutHandler.PutAsync) { Headers = PutHeaders }),
        new("POST", "uploads", new("CreateMultipartUpload", UploadHandler.CreateAsync, "uploads") { Headers = PutHeaders }),
        new("POST", "uploadId", new("CompleteMultipartUpload", UploadHandler.CompleteAsync, "uploadId") { Headers = Conditions.Names }),
        new("DELETE", "tagging", new("DeleteObjectTagging", LabelHandler.DeleteTaggingAsync, "tagging", "versionId") { Headers = Conditions.Names }),
        new("DELETE", "uploadId", new("AbortMultipartUpload", UploadHandler.AbortAsync, "uploadId")),
        new("DELETE", "", new("DeleteObject", DeleteHandler.DeleteAsync, "versionId") { Headers = DeleteHeaders }),
    ];

    /// <summary>Selects an operation. <see cref="UnsupportedFeatures"/> then refuses a request that has other subresources.</summary>
    public static S3Operation Find(HttpRequest request, S3Target target)
    {
        if (request.Method == "OPTIONS")
        {
            return Preflight;
        }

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

    private static Row[] RowsOf(string selector, string subject, XmlSetting setting) =>
    [
        new("GET", selector, new("Get" + subject, setting.GetAsync, selector)),
        new("PUT", selector, new("Put" + subject, setting.PutAsync, selector)),
        new("DELETE", selector, new("Delete" + subject, setting.DeleteAsync, selector)),
    ];

    private sealed record Row(string Method, string Selector, S3Operation Operation, bool IsCopy = false);
}
