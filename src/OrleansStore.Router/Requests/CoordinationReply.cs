namespace OrleansStore.Service.Requests;

/// <summary>The reply to a request for a lock or a lease.</summary>
/// <param name="Status">How the request ended.</param>
/// <param name="Bucket">The bucket of the lock or lease.</param>
/// <param name="RequestId">The id of the write; none if the request only read.</param>
internal sealed record CoordinationReply<T>(CoordinationStatus Status, BucketId Bucket, RequestId RequestId)
{
    /// <summary>The result, if the status is <see cref="CoordinationStatus.Ok"/> or <see cref="CoordinationStatus.Queued"/>.</summary>
    public T? Value { get; init; }

    /// <summary>The result of the deciding step if it was a write. Exactly one of this and <see cref="Read"/> is set.</summary>
    public WriteResult? Write { get; init; }

    /// <summary>The result of the deciding step if it was a read.</summary>
    public ReadResult? Read { get; init; }

    /// <summary>The revision of the bucket at the deciding step.</summary>
    public Revision Revision => Write?.Revision ?? Read?.Revision ?? Revision.None;

    /// <summary>The fencing token of the current holder, if the status is <see cref="CoordinationStatus.Busy"/> and it could be read in time.</summary>
    public Revision? Holder { get; init; }
}
