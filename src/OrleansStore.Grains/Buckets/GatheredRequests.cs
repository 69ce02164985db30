using OrleansStore.Service.Replicas.Turns;

namespace OrleansStore.Grains.Buckets;

/// <summary>Carries a batch of requests by reference. It has no serialized members, because the call never leaves its silo.</summary>
[GenerateSerializer(IncludePrimaryConstructorParameters = false), Immutable, Alias("orleansstore.gathered-requests")]
internal readonly struct GatheredRequests(RequestBatch batch)
{
    // Not public, because the call filters of an application may write the arguments of calls as JSON.
    [field: NonSerialized]
    internal RequestBatch? Batch { get; } = batch;
}
