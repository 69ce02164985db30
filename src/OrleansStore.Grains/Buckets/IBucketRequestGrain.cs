using Orleans.Concurrency;

namespace OrleansStore.Grains.Buckets;

/// <summary>The way of requests to the replica that a <see cref="BucketGrain"/> owns. Only the grain's own silo calls it.</summary>
[Alias("orleansstore.bucket-requests")]
internal interface IBucketRequestGrain : IGrainWithIntegerKey
{
    /// <summary>Passes requests to the replica. Their replies go straight to the callers, so a long wait cannot delay a deactivation.</summary>
    [Alias("serve"), OneWay]
    ValueTask ServeAsync([Immutable] GatheredRequests requests);
}
