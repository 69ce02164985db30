using System.CommandLine;
using OrleansStore.Cli.Commands;
using OrleansStore.Cli.Options;
using OrleansStore.Cli.Sessions;

namespace OrleansStore.Cli.Access;

/// <summary><c>ostore access user</c></summary>
internal sealed class UserCommands : CommandGroup
{
    private readonly Argument<string> _name = new("user") { Description = "The name of the user." };
    private readonly Option<string[]> _roles = NewOption.Texts("--role", "ROLE", "An existing role, such as the built-in admin.");
    private readonly Option<bool> _issuesToken = NewOption.Flag("--issue-token", "Also issue a token that does not expire, and print only that.");

    public UserCommands(CommandRunner runner)
        : base(runner, "user", "Creates, lists and deletes users, and changes their roles.\nCallers without a credential are the built-in user anonymous.")
    {
        Add(
            "create",
            "Creates a user with roles.\nExits with 4 if it exists.",
            [_name, _roles, _issuesToken],
            CreateAsync,
            "ostore access user create shop --role shop --issue-token");
        Add(
            "list",
            "Lists the users and their roles.",
            [],
            static async (session, _, token) => AccessOutput.Write(session, await session.Connection.Access.ListUsersAsync(token)),
            "ostore access user list");
        Add(
            "grant",
            "Adds roles to a user.",
            [_name, _roles],
            async (session, arguments, token) =>
                AccessOutput.Write(session, [await session.Connection.Access.GrantRolesAsync(arguments.GetValue(_name)!, RequireRoles(arguments), token)]),
            "ostore access user grant shop --role dashboards");
        Add(
            "revoke",
            "Removes roles from a user.",
            [_name, _roles],
            async (session, arguments, token) =>
                AccessOutput.Write(session, [await session.Connection.Access.RevokeRolesAsync(arguments.GetValue(_name)!, RequireRoles(arguments), token)]),
            "ostore access user revoke shop --role dashboards");
        Add(
            "delete",
            "Deletes a user and revokes all its credentials.",
            [_name],
            (session, arguments, token) =>
                AccessOutput.DeleteAsync(session, "user", arguments.GetValue(_name)!, session.Connection.Access.DeleteUserAsync, token),
            "ostore access user delete shop");
    }

    private string[] ReadRoles(ParseResult arguments) => [.. (arguments.GetValue(_roles) ?? []).SelectMany(static text => text.Split(','))];

    private string[] RequireRoles(ParseResult arguments) =>
        ReadRoles(arguments) is { Length: > 0 } roles ? roles : throw new UsageException("No role is given. Use --role ROLE.");

    private async Task<ExitCode> CreateAsync(CliSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var access = session.Connection.Access;
        var user = await access.CreateUserAsync(arguments.GetValue(_name)!, ReadRoles(arguments), cancellationToken);
        if (!arguments.GetValue(_issuesToken))
        {
            return AccessOutput.Write(session, [user]);
        }

        try
        {
            return AccessOutput.Write(session, await access.CreateCredentialAsync(user.Name, cancellationToken: cancellationToken));
        }
        catch (StoreException e)
        {
            throw new FailureException(
                e.Code, $"The user {user.Name} was created, but no token was received: {e.Message}", $"Run: ostore access token create {user.Name}");
        }
    }
}
