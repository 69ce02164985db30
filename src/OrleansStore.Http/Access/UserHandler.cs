using System.Collections.Immutable;
using Microsoft.AspNetCore.Http;
using OrleansStore.Contract;
using OrleansStore.Http.Problems;
using OrleansStore.Http.Replies;
using OrleansStore.Service.Pipeline;
using OrleansStore.Service.Requests.Access;

namespace OrleansStore.Http.Access;

/// <summary>Lists, creates, changes and deletes users.</summary>
internal static class UserHandler
{
    public static async Task ListAsync(Exchange exchange)
    {
        exchange.ReadQuery();
        var users = await exchange.AdministerAsync(new ListUsersRequest());
        await Reply.JsonAsync(exchange, new UsersAnswer([.. users.Select(UserAnswer.Of)]));
    }

    public static async Task ReadAsync(Exchange exchange)
    {
        exchange.ReadQuery();
        await Reply.JsonAsync(exchange, UserAnswer.Of(await exchange.AdministerAsync(new GetUserRequest(AccessInput.NameOf(exchange)))));
    }

    public static Task PutAsync(Exchange exchange) => AccessInput.PutAsync<UserBody>(
        exchange, (body, mustBeNew) => ChangeAsync(exchange, new PutUserRequest(AccessInput.NameOf(exchange), [.. body.Roles ?? []], mustBeNew)));

    public static async Task GrantAsync(Exchange exchange)
    {
        var body = await AccessInput.ReadBodyAsync<GrantBody>(exchange);
        await ChangeRolesAsync(exchange, [.. body.Roles ?? []], [.. body.Revoke ?? []]);
    }

    public static async Task RevokeAsync(Exchange exchange) =>
        await ChangeRolesAsync(exchange, [], [.. (await AccessInput.ReadBodyAsync<UserBody>(exchange)).Roles ?? []]);

    public static async Task DeleteAsync(Exchange exchange)
    {
        exchange.ReadQuery();
        await exchange.AdministerAsync(new DeleteUserRequest(AccessInput.NameOf(exchange)));
        await Reply.NoContentAsync(exchange);
    }

    // A revocation with a forgotten body must not look like a success.
    private static Task ChangeRolesAsync(Exchange exchange, ImmutableArray<string> added, ImmutableArray<string> removed) =>
        added.Length + removed.Length > 0
            ? ChangeAsync(exchange, new ChangeUserRolesRequest(AccessInput.NameOf(exchange), added, removed))
            : throw ProblemException.BadRequest("""The body must name at least one role, such as {"roles":["readers"]}. Nothing was changed.""");

    private static async Task ChangeAsync(Exchange exchange, StoreRequest<(AccessUser User, bool IsNew)> request)
    {
        var (user, isNew) = await exchange.AdministerAsync(request);
        await Reply.JsonAsync(exchange, UserAnswer.Of(user), isNew ? StatusCodes.Status201Created : StatusCodes.Status200OK);
    }
}
