using System.CommandLine;
using OrleansStore.Cli.Commands;
using OrleansStore.Cli.Sessions;

namespace OrleansStore.Cli.Access;

/// <summary><c>ostore access role</c></summary>
internal sealed class RoleCommands : CommandGroup
{
    private readonly Argument<string> _name = new("role") { Description = "The name of the role." };
    private readonly RightOptions _rights = new();

    public RoleCommands(CommandRunner runner)
        : base(runner, "role", "Creates, lists and deletes roles.\nTo change the rights of a role, use `ostore access grant` and `ostore access revoke`.")
    {
        Add(
            "create",
            "Creates a role with rights.\nA prefix is compared byte by byte, so app also covers apple. Exits with 4 if the role exists.",
            [_name, .. _rights.All],
            async (session, arguments, token) => AccessOutput.Write(
                session, await session.Connection.Access.CreateRoleAsync(_rights.Read(arguments.GetValue(_name)!, session, arguments), token)),
            "ostore access role create shop --write orders/ --lock orders/",
            "ostore access role create auditors --keyspace '*' --read ''");
        Add(
            "list",
            "Lists the roles and their rights.",
            [],
            static async (session, _, token) => AccessOutput.Write(session, await session.Connection.Access.ListRolesAsync(token)),
            "ostore access role list");
        Add(
            "delete",
            "Deletes a role that no user has.\nExits with 4 if it is still in use.",
            [_name],
            (session, arguments, token) =>
                AccessOutput.DeleteAsync(session, "role", arguments.GetValue(_name)!, session.Connection.Access.DeleteRoleAsync, token),
            "ostore access role delete shop");
    }
}
