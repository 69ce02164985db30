using OrleansStore.Etcd.Calls;
using OrleansStore.Etcd.Protocol;
using OrleansStore.Service.Access;
using OrleansStore.Service.Requests;

namespace OrleansStore.Etcd.Members;

/// <summary>Serves logins. The password is a token of the store, and the client sends that same token afterwards, so it is valid in every datacenter.</summary>
internal static class LoginHandler
{
    public static async ValueTask<AuthenticateResponse> AuthenticateAsync(EtcdCall call, AuthenticateRequest request)
    {
        var authenticator = call.Front.Authenticator;
        if (authenticator.Mode == AccessMode.Off)
        {
            throw EtcdErrors.AuthenticationOff();
        }

        // Without a token, the authenticator would take the client certificate.
        var caller = request.Password.Length == 0
            ? Caller.Rejected("The password is empty.")
            : await authenticator.AuthenticateAsync(call.Http, request.Password);
        if (caller.Rejection is null && caller.Name != request.Name)
        {
            caller = Caller.Rejected("The token belongs to another user than the one that was named.", caller.Credential);
        }

        try
        {
            // This writes a refusal to the audit log.
            await call.Store.RequireAuthenticatedAsync("Authenticate", call.Context with { Principal = caller }, call.Ended);
            return new AuthenticateResponse { Header = call.Header(Revision.None), Token = request.Password };
        }
        catch (StoreException refusal) when (refusal.Code == ErrorCode.Unauthenticated)
        {
            // The mode audit serves every caller. After this error a client goes on without a token.
            throw authenticator.Mode == AccessMode.On ? EtcdErrors.AuthenticationFailed() : EtcdErrors.AuthenticationOff();
        }
    }

    public static ValueTask<AuthStatusResponse> StatusAsync(EtcdCall call, AuthStatusRequest _) =>
        new(new AuthStatusResponse { Header = call.Header(Revision.None), Enabled = call.Front.Authenticator.Mode == AccessMode.On });
}
