using Microsoft.AspNetCore.Http;
using OrleansStore.Contract;
using OrleansStore.Http.Problems;
using OrleansStore.Http.Replies;
using OrleansStore.Service.Pipeline;
using OrleansStore.Service.Requests.Access;

namespace OrleansStore.Http.Access;

/// <summary>Lists, creates, changes and deletes roles.</summary>
internal static class RoleHandler
{
    public static async Task ListAsync(Exchange exchange)
    {
        exchange.ReadQuery();
        var roles = await exchange.AdministerAsync(new ListRolesRequest());
        await Reply.JsonAsync(exchange, new RolesAnswer([.. roles.Select(RoleAnswer.Of)]));
    }

    public static async Task ReadAsync(Exchange exchange)
    {
        exchange.ReadQuery();
        await Reply.JsonAsync(exchange, RoleAnswer.Of(await exchange.AdministerAsync(new GetRoleRequest(AccessInput.NameOf(exchange)))));
    }

    public static Task PutAsync(Exchange exchange) => AccessInput.PutAsync<RoleBody>(
        exchange, (body, mustBeNew) => ChangeAsync(exchange, new PutRoleRequest(body.ToRole(AccessInput.NameOf(exchange)), mustBeNew)));

    public static async Task GrantAsync(Exchange exchange) => await ChangeAsync(exchange, new GrantRightsRequest(await ReadRightsAsync(exchange)));

    public static async Task RevokeAsync(Exchange exchange) => await ChangeAsync(exchange, new RevokeRightsRequest(await ReadRightsAsync(exchange)));

    public static async Task DeleteAsync(Exchange exchange)
    {
        exchange.ReadQuery();
        await exchange.AdministerAsync(new DeleteRoleRequest(AccessInput.NameOf(exchange)));
        await Reply.NoContentAsync(exchange);
    }

    private static async ValueTask<AccessRole> ReadRoleAsync(Exchange exchange) =>
        (await AccessInput.ReadBodyAsync<RoleBody>(exchange)).ToRole(AccessInput.NameOf(exchange));

    // A revocation with a forgotten body must not look like a success.
    private static async ValueTask<AccessRole> ReadRightsAsync(Exchange exchange) =>
        await ReadRoleAsync(exchange) is var role && (role.Rights != StoreRights.None || !role.Rules.IsEmpty)
            ? role
            : throw ProblemException.BadRequest(
                """The body must name at least one right, such as {"rules":[{"prefix":"app/","rights":["read"]}]}. Nothing was changed.""");

    private static async Task ChangeAsync(Exchange exchange, StoreRequest<(AccessRole Role, bool IsNew)> request)
    {
        var (role, isNew) = await exchange.AdministerAsync(request);
        await Reply.JsonAsync(exchange, RoleAnswer.Of(role), isNew ? StatusCodes.Status201Created : StatusCodes.Status200OK);
    }
}
