namespace OrleansStore.Service.Pipeline;

/// <summary>The placement facts with which a front groups requests, or directs a client to a leader.</summary>
/// <param name="BucketCount">The number of buckets of the keyspace.</param>
/// <param name="Local">This silo.</param>
/// <param name="Leader">The last known leader of the bucket; <see cref="DatacenterId.None"/> if there is none.</param>
internal readonly record struct RouteHint(int BucketCount, DatacenterId Local, DatacenterId Leader);
