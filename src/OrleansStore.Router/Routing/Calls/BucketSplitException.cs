namespace OrleansStore.Service.Routing.Calls;

/// <summary>A bucket has split since a request was planned. The routes know that by now, so the caller plans again with their current map.</summary>
/// <remarks>The refused attempt had no effect. An earlier one whose answer was lost may have been applied before the split.</remarks>
internal sealed class BucketSplitException(BucketId bucket)
    : StoreException(ErrorCode.Unavailable, $"Bucket {bucket.Number} has just split. Repeat the request.", isTransient: true)
{
    public BucketId Bucket => bucket;
}
