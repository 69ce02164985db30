using OrleansStore.Files.Contents;
using OrleansStore.Service;
using OrleansStore.Service.Pipeline;
using OrleansStore.Service.Routing.Access;
using OrleansStore.Service.Routing.Keyspaces;

namespace OrleansStore.Files.Requests;

/// <summary>A request to the file system. It is authorized once, by its paths; its reads and writes of records use the store's own principal.</summary>
/// <remarks>The timeout of the context limits each of these steps, not the whole transfer. Every failure is a <see cref="StoreException"/>.</remarks>
internal abstract class FileRequest<TResult> : SupervisedRequest<TResult>
{
    public sealed override bool UsesRecords => true;

    public override void RequireEntry(AccessCheck access) => access.Client();

    public sealed override ValueTask ValidateAsync(KeyspaceRouter router, RequestContext context, CancellationToken cancellationToken)
    {
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(context.Timeout, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(context.Timeout, router.Options.MaxTimeout);
        return ValidateAsync(new FileScope(router, context), cancellationToken);
    }

    public sealed override ValueTask<TResult> RouteAsync(KeyspaceRouter router, RequestContext context, CancellationToken cancellationToken) =>
        RunAsync(new FileScope(router, context) { Supervision = Supervision }, cancellationToken);

    /// <summary>Checks the arguments, and resolves what they refer to. It changes nothing in the store.</summary>
    protected abstract ValueTask ValidateAsync(FileScope scope, CancellationToken cancellationToken);

    /// <summary>Performs the request.</summary>
    protected abstract ValueTask<TResult> RunAsync(FileScope scope, CancellationToken cancellationToken);
}
