using OrleansStore.Service.Admission;
using OrleansStore.Service.Pipeline;
using OrleansStore.Service.Routing.Access;
using OrleansStore.Service.Routing.Keyspaces;

namespace OrleansStore.Service.Requests;

/// <summary>Reads one record.</summary>
internal sealed class GetRequest(StoreKey key, ReadConsistency consistency) : DataRequest<StoreReply<ReadResult>>
{
    public StoreKey Key => key;

    public ReadConsistency Consistency => consistency;

    /// <inheritdoc cref="RequestContext.PrefersNearby"/>
    public bool PrefersNearby { get; init; }

    public override string OperationName => "read";

    protected override (WorkKind Kind, int Cost) Work => (
        key.Namespace == NamespaceId.System ? WorkKind.Renewal : key.Namespace == NamespaceId.Contents ? WorkKind.FileStep : WorkKind.Read, 1);

    public override ValueTask ValidateAsync(KeyspaceRouter router, RequestContext context, CancellationToken cancellationToken) =>
        key.IsDefault ? throw new ArgumentException("A read needs a key.")
        : !Enum.IsDefined(consistency) ? throw new ArgumentOutOfRangeException(null, consistency, "The consistency is unknown.")
        : base.ValidateAsync(router, context, cancellationToken);

    public override void RequireAccess(AccessCheck access) => access.At(consistency).Record(StoreAction.Read, key);

    public override ValueTask<StoreReply<ReadResult>> RouteAsync(KeyspaceRouter router, RequestContext context, CancellationToken cancellationToken) =>
        router.Reader.ReadAsync(key, consistency, PrefersNearby ? context with { PrefersNearby = true } : context, cancellationToken);

    public override string StatusOf(StoreReply<ReadResult> result) => Enum.GetName(result.Result.Status)!;

    public override int ReadBytesOf(StoreReply<ReadResult> result) => result.Result.Record?.Value.Length ?? 0;

    protected override bool TryTakeQuota(KeyspaceRouter router) => router.Quotas.TryTake(key.Namespace, consistency == ReadConsistency.Linearizable);

    protected override StoreReply<ReadResult> Throttled(KeyspaceRouter router) => new(
        router.BucketOf(key),
        RequestId.None,
        new ReadResult(ReadStatus.Throttled, null, Revision.None, LogIndex.None) { RetryAfter = router.Options.ThrottleDelay });
}
