using OrleansStore.Buckets.Indexes;
using OrleansStore.Indexes;
using OrleansStore.Service.Pipeline;
using OrleansStore.Service.Routing.Access;
using OrleansStore.Service.Routing.Indexes;
using OrleansStore.Service.Routing.Keyspaces;

namespace OrleansStore.Service.Requests.Collections;

/// <summary>A request for one collection. It is authorized as a whole, and its steps are admitted and metered one by one.</summary>
internal abstract class CollectionRequestBase<TResult>(string name) : StoreRequest<TResult>
{
    private MonotonicTime _started;

    public sealed override string? OperationName => null;

    public abstract override string AuditName { get; }

    public sealed override bool UsesRecords => true;

    protected string Name => name;

    protected ReadOnlyMemory<byte> NameBytes { get; private set; }

    protected KeyspaceRouter Router { get; private set; } = null!;

    /// <summary>The context of the caller, with the time that is left.</summary>
    protected RequestContext Callers { get => field.After(Router.Now - _started); private set; }

    /// <summary>The context of a step on the records of indexes.</summary>
    protected RequestContext Own { get => field.After(Router.Now - _started); private set; }

    public override void RequireEntry(AccessCheck access) => access.Client();

    public override ValueTask ValidateAsync(KeyspaceRouter router, RequestContext context, CancellationToken cancellationToken)
    {
        NameBytes = CollectionName.Encode(name);
        return default;
    }

    public sealed override ValueTask<TResult> RouteAsync(KeyspaceRouter router, RequestContext context, CancellationToken cancellationToken)
    {
        (Router, _started, Callers, Own) = (router, router.Now, context, context with { Principal = InternalPrincipal.OnBehalfOf(context.Principal) });
        return RunAsync(cancellationToken);
    }

    protected abstract ValueTask<TResult> RunAsync(CancellationToken cancellationToken);

    protected async ValueTask<CollectionState> ReadStateAsync(ReadConsistency consistency, CancellationToken cancellationToken) =>
        KeyspaceIndexes.StateOf(await Router.Service.ReadAsync(IndexKeys.Of(IndexRecord.State, NameBytes.Span), consistency, Own, cancellationToken));

    protected async ValueTask<StoreRecord?> ReadSchemaAsync(ReadConsistency consistency, CancellationToken cancellationToken) =>
        KeyspaceIndexes.RecordOf(await Router.Service.ReadAsync(CollectionName.SchemaOf(NameBytes.Span), consistency, Own, cancellationToken));

    /// <summary>Reads the build that is ready for an index now.</summary>
    /// <exception cref="StoreException">There is none.</exception>
    protected async ValueTask<ReadyIndex> LoadReadyAsync(string index, ReadConsistency consistency, CancellationToken cancellationToken)
    {
        var state = await ReadStateAsync(consistency, cancellationToken);
        _ = state.Exists ? state.ToSchema().Require(name, index) : throw Missing(await ReadSchemaAsync(consistency, cancellationToken));
        var build = state.Indexes.First(each => each.Name == index);

        // The index of versions is maintained from its declaration on, and its reader decides whether it needs the older documents.
        return build.Phase == IndexPhase.Ready || index == DocumentVersion.IndexName
            ? new ReadyIndex(build, state.Indexes.FirstOrDefault(static each => each.Name == DocumentVersion.IndexName))
            : throw CollectionSchema.NotReady(name, index, build.Phase);
    }

    /// <summary>Returns the error for a collection whose buckets enforce no schema.</summary>
    protected StoreException Missing(StoreRecord? schema) => schema is null
        ? new StoreException(ErrorCode.NotFound, $"The collection '{name}' does not exist.")
        : new StoreException(
            ErrorCode.IndexNotReady,
            $"The store has not adopted the collection '{name}' yet, which stops clients of release 0.8 from using it. "
            + "To adopt it, open it with a newer client, or put the collection or one of its indexes.");

    /// <summary>Waits before the request looks again.</summary>
    /// <exception cref="StoreException">No time would be left afterwards.</exception>
    protected Task PauseAsync(TimeSpan pause, CancellationToken cancellationToken) =>
        Own.Timeout > 2 * pause ? Task.Delay(pause, Router.Time, cancellationToken) : throw Router.Environment.CreateTimeout();
}
