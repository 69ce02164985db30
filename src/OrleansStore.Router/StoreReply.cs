namespace OrleansStore.Service;

/// <summary>A result with the bucket and id of its request.</summary>
/// <typeparam name="T">The answer's type.</typeparam>
/// <param name="Bucket">The bucket of the request's keys.</param>
/// <param name="RequestId">The id of the request. For a write, use it to query the outcome.</param>
/// <param name="Result">The answer.</param>
public readonly record struct StoreReply<T>(BucketId Bucket, RequestId RequestId, T Result);
