using System.CommandLine;
using OrleansStore.Cli.Commands;
using OrleansStore.Cli.Options;
using OrleansStore.Cli.Sessions;

namespace OrleansStore.Cli.Access;

/// <summary><c>ostore access</c></summary>
internal sealed class AccessCommands : CommandGroup
{
    private readonly Argument<string> _role = new("role") { Description = "The name of the role." };
    private readonly RightOptions _rights = new();

    private readonly Argument<AccessMode?> _mode = ChoiceOf<AccessMode>.OptionalArgument("mode", "The new mode. Without it, the command shows the mode.");
    private readonly Option<bool> _reset = NewOption.Flag("--reset", "Then empty the lists, to see what would still be refused from now on.");

    public AccessCommands(CommandRunner runner)
        : base(
            runner,
            "access",
            "Manages access control: users, roles, tokens and the mode.\n"
                + "Users have roles, and roles have rights. All commands but root-token, whoami and can need the right admin, which the root token has.")
    {
        Subcommands.Add(new RootTokenCommand(runner));
        Subcommands.Add(new UserCommands(runner));
        Subcommands.Add(new RoleCommands(runner));
        Subcommands.Add(CredentialCommands.ForTokens(runner));
        Subcommands.Add(CredentialCommands.ForS3Keys(runner));
        Subcommands.Add(CredentialCommands.ForSubjects(runner));
        Add(
            "grant",
            "Adds rights to a role, and creates the role if necessary.",
            [_role, .. _rights.All],
            async (session, arguments, token) => AccessOutput.Write(session, await session.Connection.Access.GrantAsync(ReadRights(session, arguments), token)),
            "ostore access grant shop --read catalog/",
            "ostore access grant dashboards --right monitor");
        Add(
            "revoke",
            "Removes rights from a role.\nGive the keyspace, prefix and right exactly as they were granted. Otherwise it changes nothing and exits with 3.",
            [_role, .. _rights.All],
            async (session, arguments, token) =>
                AccessOutput.Write(session, await session.Connection.Access.RevokeAsync(ReadRights(session, arguments), token)),
            "ostore access revoke shop --read catalog/");
        Add(
            "mode",
            "Shows or sets whether the store refuses requests that no rule allows.\n"
                + "With off it serves them, with audit it serves them and lists them in `ostore access status`, and with on it refuses them.",
            [_mode],
            (session, arguments, token) => ModeReport.RunAsync(session, arguments.GetValue(_mode), token),
            "ostore access mode audit",
            "ostore access mode");
        Add(
            "status",
            "Shows the mode of each endpoint, and the requests that it would refuse.\n"
                + "Each process keeps its own list, so give the address of every process. When all lists stay empty in the mode audit, set the mode on.",
            [_reset],
            (session, arguments, token) => ModeReport.ShowStatusAsync(session, arguments.GetValue(_reset), token),
            "ostore access status");
        Add(
            "whoami",
            "Shows your user, its roles and its rights.",
            [],
            static async (session, _, token) => AccessOutput.Write(session, await session.Connection.Access.WhoAmIAsync(token)),
            "ostore access whoami");
        Subcommands.Add(new CanCommand(runner));
    }

    private AccessRole ReadRights(CliSession session, ParseResult arguments) =>
        _rights.Read(arguments.GetValue(_role)!, session, arguments) is var role && (role.Rights != StoreRights.None || !role.Rules.IsEmpty)
            ? role
            : throw new UsageException(
                "No right is given. Use --read, --write, --lock, --enqueue or --right. To change the roles of a user, use `ostore access user`.");
}
