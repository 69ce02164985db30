using Microsoft.AspNetCore.Http;
using OrleansStore.Consul.Calls;
using OrleansStore.Service.Requests.Access;

namespace OrleansStore.Consul;

/// <summary>Serves <c>/v1/acl/token/self</c>, with which programs test their token when they start.</summary>
internal static class TokenHandler
{
    public static async Task GetSelfAsync(ConsulCall call)
    {
        // Clients recognize this answer, and then go on without a valid token.
        if (call.Exchange.Store.Access!.Mode != AccessMode.On && call.Context.Principal.Identity is not { IsAuthenticated: true })
        {
            throw new ConsulException(StatusCodes.Status401Unauthorized, "ACL support disabled");
        }

        var caller = await call.Exchange.Store.ExecuteAsync(new WhoAmIRequest(), call.Enter(isWrite: false), call.Aborted);
        call.SetIndex(1);
        await call.SendJsonAsync(new
        {
            AccessorID = caller.Credential?.Id ?? caller.User,
            SecretID = call.Query.Token ?? "",
            Description = caller.Credential?.Description ?? caller.User,
            Policies = Array.Empty<object>(),
            Roles = caller.Roles.Select(static role => new { ID = role, Name = role }),
            Local = false,
            CreateTime = (caller.Credential?.CreatedAt ?? WallTime.Zero).ToString(),
            ExpirationTime = caller.Credential?.ExpiresAt?.ToString(),
        });
    }
}
