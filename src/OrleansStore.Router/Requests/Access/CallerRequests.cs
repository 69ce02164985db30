using OrleansStore.Service.Access;
using OrleansStore.Service.Access.Changes;
using OrleansStore.Service.Pipeline;
using OrleansStore.Service.Routing.Access;
using OrleansStore.Service.Routing.Keyspaces;

namespace OrleansStore.Service.Requests.Access;

/// <summary>Returns the identity and rights of the caller. A caller without a credential is the anonymous user.</summary>
internal sealed class WhoAmIRequest : StoreRequest<CallerInfo>
{
    public override string OperationName => "whoami";

    public override void RequireAccess(AccessCheck access) => access.Identify();

    public override async ValueTask<CallerInfo> RouteAsync(KeyspaceRouter router, RequestContext context, CancellationToken cancellationToken)
    {
        var access = router.Access;
        if (context.Principal is not Caller { Kind: CallerKind.Root })
        {
            // If the refresh fails, the table at hand is also the one by which this datacenter decides.
            await access.RefreshAsync().WaitAsync(cancellationToken);
        }

        var caller = router.Access.RequireAccepted(context.Principal);
        return new CallerInfo(caller.Name!, access.Mode)
        {
            Credential = caller.Credential,
            Roles = caller.Table?.FindUser(caller.Name!)?.Roles ?? [],
            Rights = caller.Grants.Rights,
            Rules = [.. caller.Grants.Rules.Distinct()],
        };
    }
}

/// <summary>Exchanges the caller's credential for a token that ends with it, or after <see cref="AccessLimits.LoginDuration"/>.</summary>
internal sealed class LoginRequest : StoreRequest<IssuedCredential>
{
    public override string OperationName => "login";

    public override string ChangeDescription => "login";

    public override void RequireAccess(AccessCheck access) => access.Authenticate();

    public override async ValueTask<IssuedCredential> RouteAsync(KeyspaceRouter router, RequestContext context, CancellationToken cancellationToken)
    {
        var access = router.Access;
        var caller = Authenticate();
        if (IsLogin(caller) || caller.Impersonator is not null)
        {
            throw new StoreException(ErrorCode.Forbidden, "A login cannot be extended. Log in with the original credential.");
        }

        if (caller.Kind == CallerKind.User)
        {
            // Any user may log in, so the refresh that is limited in rate comes first.
            await access.RefreshAsync().WaitAsync(cancellationToken);
            return await TableWriter.CommitAsync(
                access, table => CredentialChanges.Login(table, Authenticate(), access.Wall()), context.Timeout, cancellationToken);
        }

        var (token, now) = (AccessTokens.Create(), access.Wall());
        var end = now + AccessLimits.LoginDuration;
        access.RootLogins.Add(caller, TokenHash.Of(token), end);
        return new(new(RandomIds.NewCredentialId(), AccessUser.RootName, CredentialKind.Token) { CreatedAt = now, ExpiresAt = end }, token);

        Caller Authenticate() => router.Access.RequireAuthenticated(context.Principal);
    }

    /// <summary>Whether the caller presented the token of a login.</summary>
    public static bool IsLogin(Caller caller) => caller.Kind == CallerKind.Root ? caller.ExpiresAt is not null : caller.Credential?.ParentId is not null;
}

/// <summary>Ends the login whose token the caller presented. The result is false if its credential is not a login.</summary>
internal sealed class LogoutRequest : StoreRequest<bool>
{
    public override string OperationName => "logout";

    public override string ChangeDescription => "logout";

    public override void RequireAccess(AccessCheck access) => access.Authenticate();

    public override async ValueTask<bool> RouteAsync(KeyspaceRouter router, RequestContext context, CancellationToken cancellationToken)
    {
        var caller = router.Access.RequireAuthenticated(context.Principal);
        if (!LoginRequest.IsLogin(caller))
        {
            return false;
        }

        if (caller.Credential is not { Id: var id })
        {
            router.Access.RootLogins.Remove(caller.RootHash);
            return true;
        }

        return await TableWriter.CommitAsync(
            router.Access,
            table => table.FindCredential(id) is null ? new TableChange<bool>(true, []) : CredentialChanges.Delete(table, id),
            context.Timeout,
            cancellationToken);
    }
}
