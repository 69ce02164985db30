namespace OrleansStore.S3.Errors;

/// <summary>Ends a request with an error of S3. The client receives the message, so it must not contain a secret.</summary>
internal sealed class S3Exception(S3Error error, string message) : Exception(message)
{
    public S3Error Error { get; } = error;

    /// <summary>The delete marker that was found in place of an object, if any.</summary>
    public StoreFileInfo? DeleteMarker { get; init; }

    /// <summary>Translates a failure of the store. An unknown outcome never becomes a status below 500, which would promise that nothing changed.</summary>
    public static S3Exception Of(StoreException failure) => new(
        failure.Code switch
        {
            ErrorCode.BadRequest => S3Error.InvalidArgument,
            ErrorCode.KeyTooLarge => S3Error.KeyTooLong,
            ErrorCode.ValueTooLarge => S3Error.EntityTooLarge,
            ErrorCode.NotFound => S3Error.NoSuchKey,
            ErrorCode.UploadNotFound => S3Error.NoSuchUpload,
            ErrorCode.InvalidPart => S3Error.InvalidPart,
            ErrorCode.FileChanged => S3Error.ConditionalRequestConflict,
            ErrorCode.PreconditionFailed => S3Error.PreconditionFailed,
            ErrorCode.Forbidden or ErrorCode.Unauthenticated or ErrorCode.KeyspaceNotFound or ErrorCode.KeyspaceDeleting => S3Error.AccessDenied,
            ErrorCode.Throttled => S3Error.SlowDown,
            ErrorCode.Unavailable or ErrorCode.AccessStale or ErrorCode.NotUpgraded or ErrorCode.Closed => S3Error.ServiceUnavailable,
            ErrorCode.DiskFull or ErrorCode.MemoryFull or ErrorCode.QuotaExceeded => S3Error.InsufficientStorage,
            _ => S3Error.InternalError,
        },
        failure.Message);
}
