using OrleansStore.Service.Admission;
using OrleansStore.Service.Pipeline;
using OrleansStore.Service.Routing.Access;
using OrleansStore.Service.Routing.Keyspaces;

namespace OrleansStore.Service.Requests;

/// <summary>Deletes or counts the records with a key prefix, for at most half of the timeout.</summary>
internal sealed class DeletePrefixRequest(PrefixDeletion deletion) : DataRequest<PrefixDeletionResult>
{
    private readonly List<(KeyspaceRouter Router, StoreKey Name)> _locks = [];

    public PrefixDeletion Deletion => deletion;

    public override string OperationName => "delete-prefix";

    protected override (WorkKind Kind, int Cost) Work => (WorkKind.Deletion, 1);

    public override void RequireEntry(AccessCheck access)
    {
        base.RequireEntry(access);
        foreach (var token in deletion?.Locks ?? [])
        {
            access.LockOfOtherKeyspace(token);
        }
    }

    public override async ValueTask ValidateAsync(KeyspaceRouter router, RequestContext context, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(deletion);
        await base.ValidateAsync(router, context, cancellationToken);
        foreach (var token in deletion.Locks)
        {
            // Finding the keyspace of a lock can cost a request, which mode off does not need.
            var keyspace = router.Access.Mode == AccessMode.Off ? null : await router.Locks.FindKeyspaceAsync(token, cancellationToken);
            _locks.Add((keyspace is null ? router : router.Directory.Find(keyspace) ?? router, token.Name));
        }
    }

    public override void RequireAccess(AccessCheck access)
    {
        if (deletion.Id is not null || deletion.From is not null)
        {
            access.OwnId();
        }

        if (deletion.Namespace.BelongsToFiles)
        {
            access.FileRecords();
        }
        else if (deletion.Namespace == NamespaceId.Indexes)
        {
            access.IndexRecords();
        }

        access.Range(KeyRights.Write, deletion.Prefix);
        foreach (var (router, name) in _locks)
        {
            access.In(router.CheckedKeyspace).Key(KeyRights.Lock, name);
        }
    }

    public override ValueTask<PrefixDeletionResult> RouteAsync(KeyspaceRouter router, RequestContext context, CancellationToken cancellationToken)
    {
        router.Schemas.Clear();
        return router.Deleter.DeleteAsync(deletion, context, cancellationToken);
    }

    public override string StatusOf(PrefixDeletionResult result) => result.Status.ToString();

    protected override PrefixDeletionResult Throttled(KeyspaceRouter router) => new(WriteStatus.Throttled, 0) { RetryAfter = router.Options.ThrottleDelay };
}
