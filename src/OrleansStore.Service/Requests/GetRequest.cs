using OrleansStore.Service.Pipeline;
using OrleansStore.Service.Routing.Access;
using OrleansStore.Service.Routing.Keyspaces;

namespace OrleansStore.Service.Requests;

/// <summary>Reads one record.</summary>
internal sealed class GetRequest(StoreKey key, ReadConsistency consistency) : DataRequest<StoreReply<ReadResult>>
{
    public StoreKey Key => key;

    public ReadConsistency Consistency => consistency;

    public override string OperationName => "read";

    public override ValueTask ValidateAsync(KeyspaceRouter router, RequestContext context, CancellationToken cancellationToken) =>
        key.IsDefault ? throw new ArgumentException("A read needs a key.")
        : !Enum.IsDefined(consistency) ? throw new ArgumentOutOfRangeException(null, consistency, "The consistency is unknown.")
        : key.Namespace.BelongsToFiles ? ValidateFileAsync(router, context, cancellationToken)
        : base.ValidateAsync(router, context, cancellationToken);

    public override void RequireAccess(AccessCheck access) => access.At(consistency).Record(StoreAction.Read, key);

    public override ValueTask<StoreReply<ReadResult>> RouteAsync(KeyspaceRouter router, RequestContext context, CancellationToken cancellationToken) =>
        router.Reader.ReadAsync(key, consistency, context, cancellationToken);

    public override string StatusOf(StoreReply<ReadResult> result) => Enum.GetName(result.Result.Status)!;

    protected override bool TryTakeQuota(KeyspaceRouter router) => router.Quotas.TryTake(key.Namespace, consistency == ReadConsistency.Linearizable);

    protected override StoreReply<ReadResult> Throttled(KeyspaceRouter router) => new(
        router.BucketOf(key),
        RequestId.None,
        new ReadResult(ReadStatus.Throttled, null, Revision.None, LogIndex.None) { RetryAfter = router.Options.ThrottleDelay });

    private async ValueTask ValidateFileAsync(KeyspaceRouter router, RequestContext context, CancellationToken cancellationToken)
    {
        await base.ValidateAsync(router, context, cancellationToken);
        await router.RequireFilesAsync(cancellationToken);
    }
}
