using System.CommandLine;
using OrleansStore.Cli.Commands;
using OrleansStore.Cli.Keys;
using OrleansStore.Cli.Options;
using OrleansStore.Cli.Rendering;
using OrleansStore.Cli.Sessions;
using OrleansStore.Client;
using OrleansStore.Contract;

namespace OrleansStore.Cli.Access;

/// <summary><c>ostore access can</c></summary>
internal sealed class CanCommand : CliCommand
{
    private readonly Argument<string> _right =
        new("right") { Description = $"read, write, lock or enqueue with a key, or one of {RightOptions.StoreRightNames}." };
    private readonly Argument<string?> _key = new("key") { Description = "A key, lock name or prefix.", Arity = ArgumentArity.ZeroOrOne };
    private readonly Option<string?> _user = NewOption.Text("--as", "USER", "Check this user instead of your own. It needs the right admin.");

    public CanCommand(CommandRunner runner)
        : base(
            runner,
            "can",
            "Checks whether the roles of a user grant a right.\nExits with 0 if they do and with 8 if not, whatever the mode is.",
            "ostore access can write orders/17",
            "ostore access can monitor --as shop") => this.AddAll(_right, _key, _user);

    protected override async Task<ExitCode> RunAsync(CliSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var (name, text) = (arguments.GetValue(_right)!, arguments.GetValue(_key));
        var (keyRight, storeRight) = (AccessNames.ParseKeyRights([name], pointer: null), AccessNames.ParseStoreRights([name], pointer: null));
        if (text is null ? storeRight == StoreRights.None : keyRight == KeyRights.None)
        {
            throw new UsageException($"Give read, write, lock or enqueue with a key or prefix, or one of {RightOptions.StoreRightNames} alone.");
        }

        var (keyspace, key) = (session.Keyspace ?? StoreKeyspace.DefaultName, RightOptions.ReadPrefix(session, text ?? ""));
        var caller = await FindCallerAsync(session.Connection.Access, arguments.GetValue(_user), cancellationToken);
        var isAllowed = text is null ? Has(caller, storeRight) : Covers(caller, keyRight, keyspace, key);
        var subject = text is null ? $"the right {name}" : $"the right {name} on '{KeyText.Show(key)}' in the keyspace {keyspace}";
        session.WriteResult(
            new CanOutput(caller.User, isAllowed, AccessNames.Of(caller.Mode)),
            AccessJson.Default.CanOutput,
            TerminalText.Plain(isAllowed ? $"yes: {caller.User} has {subject}" : $"no: {caller.User} lacks {subject}"));
        if (!isAllowed && caller.Mode != AccessMode.On)
        {
            session.Notify($"ostore: The mode is {AccessNames.Of(caller.Mode)}, so the store enforces only the right admin.");
        }

        return isAllowed ? ExitCode.Ok : ExitCode.Forbidden;
    }

    private static async Task<CallerInfo> FindCallerAsync(StoreAccess access, string? name, CancellationToken cancellationToken)
    {
        var own = await access.WhoAmIAsync(cancellationToken);
        if (name is null)
        {
            return own;
        }

        var user = await access.GetUserAsync(name, cancellationToken);
        var roles = (await access.ListRolesAsync(cancellationToken)).Where(role => user.Roles.Contains(role.Name)).ToList();
        return new CallerInfo(user.Name, own.Mode)
        {
            Rights = roles.Aggregate(StoreRights.None, static (all, role) => all | role.Rights),
            Rules = [.. roles.SelectMany(static role => role.Rules)],
        };
    }

    private static bool Has(CallerInfo caller, StoreRights right) =>
        (caller.Rights & (right | StoreRights.Admin | (right == StoreRights.Monitor ? StoreRights.Operate | StoreRights.Backup : StoreRights.None))) != 0;

    private static bool Covers(CallerInfo caller, KeyRights right, string keyspace, byte[] key)
    {
        var (sufficient, everywhere) = right switch
        {
            KeyRights.Read => (KeyRights.Read | KeyRights.Write, StoreRights.Backup),
            KeyRights.Enqueue => (KeyRights.Enqueue | KeyRights.Write, StoreRights.Admin),
            _ => (right, StoreRights.Admin),
        };

        // A queue is named as in its other commands, and the rule must cover its keys.
        key = right == KeyRights.Enqueue && key is not ([] or [.., (byte)'/']) ? [.. key, .. "/@queue/"u8] : key;
        return Has(caller, everywhere) || caller.Rules.Any(rule =>
            (rule.Rights & sufficient) != 0 && (rule.Keyspace == keyspace || rule.Keyspace == AccessRule.AnyKeyspace)
            && key.AsSpan().StartsWith(rule.Prefix.Span));
    }
}
