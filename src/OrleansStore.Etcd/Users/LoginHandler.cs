using Grpc.Core;
using OrleansStore.Etcd.Calls;
using OrleansStore.Etcd.Protocol;
using OrleansStore.Service.Access;
using OrleansStore.Service.Requests;
using OrleansStore.Service.Requests.Access;

namespace OrleansStore.Etcd.Users;

/// <summary>Serves logins and the access mode. A login returns a token that the store already knows, so it writes nothing and works everywhere.</summary>
internal static class LoginHandler
{
    public static async ValueTask<AuthenticateResponse> AuthenticateAsync(EtcdCall call, AuthenticateRequest request)
    {
        var (authenticator, user) = (call.Front.Authenticator, Names.StoredUser(request.Name));
        var (caller, token) = AccessTokens.IsToken(request.Password)
            ? (await authenticator.AuthenticateAsync(call.Http, request.Password), request.Password)
            : await authenticator.LogInAsync(call.Http, call.Front.Passwords, user, request.Password);
        if (caller.Rejection is null && caller.Name != request.Name && caller.Name != user)
        {
            caller = Caller.Rejected("The token belongs to another user than the one that was named.", caller.Credential);
        }

        // After this error a client goes on without a token. A valid login succeeds in every mode, because administrators always need one.
        if (caller.Rejection is not null && authenticator.Mode == AccessMode.Off)
        {
            throw EtcdErrors.AuthenticationOff();
        }

        try
        {
            // This writes a refusal to the audit log.
            await call.Store.RequireAuthenticatedAsync("Authenticate", call.Context with { Principal = caller }, call.Ended);
            return new AuthenticateResponse { Header = call.Header(Revision.None), Token = token };
        }
        catch (StoreException refusal) when (refusal.Code == ErrorCode.Unauthenticated || authenticator.Mode == AccessMode.Off)
        {
            throw authenticator.Mode == AccessMode.On ? EtcdErrors.AuthenticationFailed() : EtcdErrors.AuthenticationOff();
        }
    }

    public static ValueTask<AuthStatusResponse> StatusAsync(EtcdCall call, AuthStatusRequest _) =>
        new(new AuthStatusResponse { Header = call.Header(Revision.None), Enabled = call.Front.Authenticator.Mode == AccessMode.On });

    public static async ValueTask<AuthEnableResponse> EnableAsync(EtcdCall call, AuthEnableRequest _)
    {
        await call.AdministerAsync(new SetAccessModeRequest(AccessMode.On));
        return new AuthEnableResponse { Header = call.Header(Revision.None) };
    }

    public static async ValueTask<AuthDisableResponse> DisableAsync(EtcdCall call, AuthDisableRequest _)
    {
        if (call.Front.Store.Access!.Options.Mode == AccessMode.On)
        {
            await call.RequireAdministratorAsync();
            throw EtcdErrors.Of(StatusCode.FailedPrecondition, "This server was started with --access on. Remove that setting first. Nothing changed.");
        }

        await call.AdministerAsync(new SetAccessModeRequest(AccessMode.Off));
        return new AuthDisableResponse { Header = call.Header(Revision.None) };
    }
}
