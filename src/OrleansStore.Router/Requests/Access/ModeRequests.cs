using OrleansStore.Service.Access;
using OrleansStore.Service.Access.Modes;
using OrleansStore.Service.Pipeline;
using OrleansStore.Service.Routing.Access;
using OrleansStore.Service.Routing.Keyspaces;

namespace OrleansStore.Service.Requests.Access;

/// <summary>Reads or changes the access mode. Only administrators may do that, in every mode.</summary>
internal abstract class ModeRequest<TResult> : StoreRequest<TResult>
{
    public sealed override void RequireAccess(AccessCheck access) => access.Administer();

    protected static IAccessModeStore ModesOf(KeyspaceRouter router) => router.Access.Options.Modes ?? throw Unsupported();

    protected static StoreException Unsupported() => new(ErrorCode.Unavailable, "This engine does not store an access mode.");
}

/// <summary>Returns the access mode.</summary>
internal sealed class GetAccessModeRequest : ModeRequest<AccessModeStatus>
{
    public override string OperationName => "get-access-mode";

    public override ValueTask<AccessModeStatus> RouteAsync(KeyspaceRouter router, RequestContext context, CancellationToken cancellationToken) =>
        ModesOf(router).ReadAsync();
}

/// <summary>Changes the access mode of the store.</summary>
internal sealed class SetAccessModeRequest(AccessMode mode) : ModeRequest<AccessModeStatus>
{
    private readonly AccessMode _mode = Enum.IsDefined(mode) ? mode : throw new ArgumentOutOfRangeException(nameof(mode), mode, "There is no such mode.");

    public override string OperationName => "set-access-mode";

    public override string ChangeDescription => $"mode {AccessModeNames.Of(_mode)}";

    public override async ValueTask<AccessModeStatus> RouteAsync(KeyspaceRouter router, RequestContext context, CancellationToken cancellationToken)
    {
        var access = router.Access;
        if (context.Principal is not Caller { Kind: CallerKind.Root })
        {
            // A revoked administrator must not turn access control off. The root token needs no table, so it can do that when the table's bucket is lost.
            await access.GetCurrentTableAsync(cancellationToken);
            access.RequireAdministrator(context.Principal);
        }

        return await ModesOf(router).SetAsync(_mode, cancellationToken);
    }
}

/// <summary>Returns the state of access control in this process, with the requests that mode <see cref="AccessMode.On"/> would have refused.</summary>
/// <param name="resets">Whether to forget those requests afterwards.</param>
internal sealed class AccessStatusRequest(bool resets) : ModeRequest<AccessStatus>
{
    public override string OperationName => resets ? "reset-access-status" : "access-status";

    public override string? ChangeDescription => resets ? "the summary of refusals" : null;

    public override async ValueTask<AccessStatus> RouteAsync(KeyspaceRouter router, RequestContext context, CancellationToken cancellationToken)
    {
        var summary = router.Access.Options.Refusals ?? throw Unsupported();
        return new AccessStatus(await ModesOf(router).ReadAsync(), router.Access.TableAge, summary.Read(resets));
    }
}
