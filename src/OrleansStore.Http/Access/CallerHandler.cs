using Microsoft.AspNetCore.Http;
using OrleansStore.Contract;
using OrleansStore.Http.Authentication;
using OrleansStore.Http.Bodies;
using OrleansStore.Http.Problems;
using OrleansStore.Http.Replies;
using OrleansStore.Service.Requests.Access;

namespace OrleansStore.Http.Access;

/// <summary>Describes the caller, and starts and ends its login.</summary>
internal static class CallerHandler
{
    public static async Task ReadAsync(Exchange exchange)
    {
        exchange.ReadQuery();
        await Reply.JsonAsync(exchange, CallerAnswer.Of(await exchange.AdministerAsync(new WhoAmIRequest())));
    }

    /// <summary>Puts the token of a new login into the cookie only, so that no script can read it.</summary>
    public static async Task LoginAsync(Exchange exchange)
    {
        exchange.ReadQuery();
        await UnreadBody.LeaveAsync(exchange, exchange.Facade.Options.DrainLimitBytes);
        var login = await exchange.AdministerAsync(new LoginRequest());
        LoginCookie.Set(exchange.Http, login.Token!, login.Credential.ExpiresAt!.Value - login.Credential.CreatedAt);
        await Reply.JsonAsync(exchange, CredentialAnswer.Of(login.Credential), StatusCodes.Status201Created);
    }

    public static async Task LogoutAsync(Exchange exchange)
    {
        exchange.ReadQuery();

        // Revoking needs a majority. Without one, the browser must still forget the cookie, which no script can delete.
        exchange.Http.Response.OnStarting(() =>
        {
            if (exchange.Http.Response.StatusCode is < StatusCodes.Status300MultipleChoices or >= StatusCodes.Status500InternalServerError)
            {
                LoginCookie.Remove(exchange.Http);
            }

            return Task.CompletedTask;
        });
        if (!await exchange.AdministerAsync(new LogoutRequest()))
        {
            throw ProblemException.BadRequest("The credential is not a login, and is still valid. An administrator can revoke it at /v1/access/credentials.");
        }

        await Reply.NoContentAsync(exchange);
    }
}
