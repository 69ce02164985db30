using OrleansStore.Service.Pipeline;
using OrleansStore.Service.Routing.Access;
using OrleansStore.Service.Routing.Keyspaces;

namespace OrleansStore.Service.Requests;

/// <summary>Deletes or counts the records with a key prefix, for at most half of the timeout.</summary>
internal sealed class DeletePrefixRequest(PrefixDeletion deletion) : DataRequest<PrefixDeletionResult>
{
    public PrefixDeletion Deletion => deletion;

    public override string OperationName => "delete-prefix";

    protected override bool IsScan => true;

    public override ValueTask ValidateAsync(KeyspaceRouter router, RequestContext context, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(deletion);
        return base.ValidateAsync(router, context, cancellationToken);
    }

    public override void RequireAccess(AccessCheck access) =>
        access.Records(deletion.IsDryRun ? StoreAction.Scan : StoreAction.DeleteRange, deletion.Namespace, deletion.Prefix);

    public override ValueTask<PrefixDeletionResult> RouteAsync(KeyspaceRouter router, RequestContext context, CancellationToken cancellationToken) =>
        router.DeletePrefixAsync(deletion, context, cancellationToken);

    public override string StatusOf(PrefixDeletionResult result) => result.Status.ToString();

    protected override PrefixDeletionResult Throttled(KeyspaceRouter router) => new(WriteStatus.Throttled, 0) { RetryAfter = router.Options.ThrottleDelay };
}
