using Grpc.Core;
using OrleansStore.Indexes;

namespace OrleansStore.Etcd.Protocol;

/// <summary>The errors of the protocol, and the one mapping from those of the store. Clients compare the texts, so they must not change.</summary>
internal static class EtcdErrors
{
    public const string NoLeaderText = "etcdserver: no leader";

    public static RpcException EmptyKey() => Invalid("etcdserver: key is not provided");

    public static RpcException KeyTooLong(int length) => Invalid($"etcdserver: the key has {length} bytes, but at most {StoreLimits.MaxKeyBytes} are allowed");

    public static RpcException KeyNotFound() => Invalid("etcdserver: key not found");

    public static RpcException ValueProvided() => Invalid("etcdserver: value is provided");

    public static RpcException LeaseProvided() => Invalid("etcdserver: lease is provided");

    public static RpcException TooManySteps() => Invalid("etcdserver: too many operations in txn request");

    public static RpcException DuplicateKey() => Invalid("etcdserver: duplicate key given in txn request");

    public static RpcException InvalidSort() => Invalid("etcdserver: invalid sort option");

    public static RpcException RequestTooLarge() => Invalid("etcdserver: request is too large");

    public static RpcException Compacted() => Of(StatusCode.OutOfRange, "etcdserver: mvcc: required revision has been compacted");

    public static RpcException FutureRevision() => Of(StatusCode.OutOfRange, "etcdserver: mvcc: required revision is a future revision");

    public static RpcException LeaseNotFound() => Of(StatusCode.NotFound, "etcdserver: requested lease not found");

    public static RpcException LeaseExists() => Of(StatusCode.FailedPrecondition, "etcdserver: lease already exists");

    public static RpcException LeaseTooLong() => Of(StatusCode.OutOfRange, "etcdserver: too large lease TTL");

    public static RpcException AuthenticationOff() => Of(StatusCode.FailedPrecondition, "etcdserver: authentication is not enabled");

    public static RpcException AuthenticationFailed() => Invalid("etcdserver: authentication failed, invalid user ID or password");

    public static RpcException NoLeader() => Of(StatusCode.Unavailable, NoLeaderText);

    public static RpcException Cancelled() => Of(StatusCode.Cancelled, "context canceled");

    public static RpcException Stopping() => Of(StatusCode.Unavailable, "etcdserver: server stopped");

    /// <param name="advice">The limit, and how to stay below it.</param>
    public static RpcException ResponseTooLarge(string advice) => Of(StatusCode.ResourceExhausted, $"etcdserver: the response is too large: {advice}");

    public static RpcException Unimplemented(string subject) => Of(StatusCode.Unimplemented, $"OrleansStore does not implement {subject}");

    public static RpcException Invalid(string text) => Of(StatusCode.InvalidArgument, text);

    public static RpcException Of(StatusCode code, string text) => new(new Status(code, text));

    /// <summary>Returns the error for a read that was not served.</summary>
    public static RpcException Of(ReadStatus status) => status switch
    {
        ReadStatus.Compacted => Compacted(),
        ReadStatus.NotReached => FutureRevision(),
        ReadStatus.Throttled => TooManyRequests(),
        _ => NoLeader(),
    };

    /// <summary>Returns the error for a write that was not applied, or may not have been.</summary>
    public static RpcException Of(WriteResult result) => result.Status switch
    {
        WriteStatus.DuplicateValue => Of(StatusCode.AlreadyExists, IndexRefusal.Describe(result)),
        WriteStatus.InvalidDocument => Invalid(IndexRefusal.Describe(result)),
        _ => Of(result.Status),
    };

    /// <inheritdoc cref="Of(WriteResult)"/>
    public static RpcException Of(WriteStatus status) => status switch
    {
        WriteStatus.Unavailable or WriteStatus.NotLeader or WriteStatus.NeverApplied or WriteStatus.KeyspaceDeleting => NoLeader(),
        WriteStatus.Throttled => TooManyRequests(),
        WriteStatus.DiskFull or WriteStatus.MemoryFull or WriteStatus.QuotaExceeded => NoSpace(),
        WriteStatus.LeaseEnded => LeaseNotFound(),
        WriteStatus.RangeTooLarge => Of(
            StatusCode.ResourceExhausted,
            "the range needs more than a quarter of the server's memory, " +
            $"or the request keeps more than {StoreLimits.MaxTransactionBytes} bytes of values with ignore_value. Nothing was changed"),
        WriteStatus.LeaseLimit => Of(StatusCode.ResourceExhausted, "etcdserver: too many leases, or too many keys of one lease"),
        WriteStatus.NotUpgraded => Of(StatusCode.Unavailable, "etcdserver: not capable"),
        _ => OutcomeUnknown(),
    };

    /// <summary>Returns the error for a refusal of the store.</summary>
    /// <param name="refusal">The refusal.</param>
    /// <param name="hasCredential">Whether the caller presented a token or a certificate.</param>
    /// <param name="namesLimit">Whether to add the cause to an overload. Clients recognize that of a write by its exact text.</param>
    public static RpcException Of(StoreException refusal, bool hasCredential, bool namesLimit = false) => refusal.Code switch
    {
        ErrorCode.Unauthenticated when hasCredential => Of(StatusCode.Unauthenticated, "etcdserver: invalid auth token"),
        ErrorCode.Unauthenticated => Invalid("etcdserver: user name is empty"),
        ErrorCode.Forbidden => Of(StatusCode.PermissionDenied, "etcdserver: permission denied"),
        ErrorCode.Throttled when namesLimit => Of(StatusCode.ResourceExhausted, $"etcdserver: too many requests: {refusal.Message}"),
        ErrorCode.Throttled => TooManyRequests(),
        ErrorCode.DiskFull or ErrorCode.MemoryFull or ErrorCode.QuotaExceeded => NoSpace(),
        ErrorCode.OutcomeUnknown => OutcomeUnknown(),
        ErrorCode.BadRequest or ErrorCode.KeyTooLarge or ErrorCode.ValueTooLarge => Invalid(refusal.Message),
        ErrorCode.KeyspaceDiffers or ErrorCode.NotUpgraded => Of(StatusCode.FailedPrecondition, refusal.Message),
        _ => Of(StatusCode.Unavailable, refusal.Message),
    };

    public static RpcException TooManyRequests() => Of(StatusCode.ResourceExhausted, "etcdserver: too many requests");

    // Clients retry a read only after the code 14. The Go client would translate etcd's exact text back to the code 8.
    public static RpcException TooManyReads(string? reason) => Of(StatusCode.Unavailable, $"etcdserver: too many requests: {reason ?? "Retry after a delay."}");

    private static RpcException NoSpace() => Of(StatusCode.ResourceExhausted, "etcdserver: mvcc: database space exceeded");

    // Some clients write again after the code 14, and also after etcd's own text for a timeout, which they translate to that code.
    private static RpcException OutcomeUnknown() => Of(StatusCode.DeadlineExceeded, "etcdserver: request timed out, and may or may not have been applied");
}
