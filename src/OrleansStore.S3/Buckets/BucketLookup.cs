using OrleansStore.Files.Requests;
using OrleansStore.S3.Errors;
using OrleansStore.S3.Exchanges;
using OrleansStore.S3.Targets;

namespace OrleansStore.S3.Buckets;

/// <summary>Checks that a bucket exists. A request that finds a file in the bucket has proved that, and needs no check.</summary>
internal static class BucketLookup
{
    /// <param name="exchange">The request.</param>
    /// <param name="name">The bucket, and a key or prefix in it that the caller may read.</param>
    /// <param name="acceptsRecentMarker">Whether a nearby replica may answer. It still sees every DeleteBucket that was acknowledged.</param>
    public static async Task RequireBucketAsync(this S3Exchange exchange, ObjectName name, bool acceptsRecentMarker = false)
    {
        var request = new DirectoryExistsRequest(name.Directory, name.Key) { IsPublic = exchange.IsPublic, AcceptsRecentMarker = acceptsRecentMarker };
        if (!await exchange.ExecuteAsync(request))
        {
            throw Missing(name);
        }
    }

    /// <summary>Returns how a bucket keeps versions, for a decision of the front; null if it keeps none. It needs no round trip.</summary>
    public static ValueTask<VersionRule?> FindVersionRuleAsync(this S3Exchange exchange, ObjectName name) =>
        exchange.ExecuteAsync(new GetVersionRuleRequest(name.Directory) { IsPublic = true });

    public static S3Exception Missing(ObjectName name) => S3Error.NoSuchBucket.With($"The bucket '{name.Bucket}' does not exist.");
}
