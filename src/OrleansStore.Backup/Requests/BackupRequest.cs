using OrleansStore.Backup.Hosting;
using OrleansStore.Service;
using OrleansStore.Service.Pipeline;
using OrleansStore.Service.Routing.Access;
using OrleansStore.Service.Routing.Keyspaces;

namespace OrleansStore.Backup.Requests;

/// <summary>A request about backups. Only administrators may make it, because a backup has all records and users.</summary>
internal abstract class BackupRequest<TResult> : StoreRequest<TResult>
{
    /// <summary>The router of the keyspace, which is the default one except in an export. It is set when <see cref="RunAsync"/> is called.</summary>
    protected KeyspaceRouter Router { get; private set; } = null!;

    /// <summary>For how long the request repeats a call to a target. It leaves time to answer with the target's own error.</summary>
    protected TimeSpan RetryTime { get; private set; }

    protected virtual string TimeoutMessage => "The backup target did not answer within the timeout of the request.";

    public override void RequireAccess(AccessCheck access) => access.Admin();

    public sealed override async ValueTask<TResult> RouteAsync(KeyspaceRouter router, RequestContext context, CancellationToken cancellationToken)
    {
        // A target can hang, for example on a network volume. The caller must get an answer before its deadline.
        using var timeout = new CancellationTokenSource(context.Timeout > TimeSpan.Zero ? context.Timeout * 0.9 : context.Timeout, router.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        (Router, RetryTime) = (router, context.Timeout / 2);
        try
        {
            return await RunAsync(BackupService.Of(router), context, either.Token).WaitAsync(either.Token);
        }
        catch (OperationCanceledException) when (timeout.IsCancellationRequested && !cancellationToken.IsCancellationRequested)
        {
            throw new StoreException(ErrorCode.Unavailable, TimeoutMessage, isTransient: true);
        }
    }

    /// <summary>Names a target for the audit log, which must not get arbitrary text.</summary>
    protected static string Describe(string? target) =>
        target is null ? "the only target" : Placement.Keyspace.IsName(target) ? $"target {target}" : "a target with an invalid name";

    protected abstract Task<TResult> RunAsync(BackupService service, RequestContext context, CancellationToken cancellationToken);
}
