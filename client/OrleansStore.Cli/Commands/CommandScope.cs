using System.CommandLine;
using System.CommandLine.Parsing;
using OrleansStore.Cli.Sessions;

namespace OrleansStore.Cli.Commands;

/// <summary>Says how a command treats the selection of a keyspace or namespace. A command that cannot keep to a selection refuses it before it acts.</summary>
/// <param name="Keyspace">The treatment of <c>--keyspace</c>.</param>
/// <param name="Variable">The treatment of <c>OSTORE_KEYSPACE</c>.</param>
/// <param name="Namespace">The treatment of <c>--namespace</c>.</param>
internal sealed record CommandScope(CommandScope.Treatment Keyspace, CommandScope.Treatment Variable, CommandScope.Treatment Namespace)
{
    private static readonly CommandScope Keys = new(Treatment.Honoured, Treatment.Honoured, Treatment.Honoured);
    private static readonly CommandScope OneKeyspace = new(Treatment.Honoured, Treatment.Honoured, Treatment.Refused);
    private static readonly CommandScope NamedKeyspace = new(Treatment.MustMatch, Treatment.Unrelated, Treatment.Refused);
    private static readonly CommandScope AllKeyspaces = new(Treatment.Refused, Treatment.Refused, Treatment.Refused);

    // Machines, users and services belong to no keyspace, so a default keyspace selects none of them. A user who types the option expects that it does.
    private static readonly CommandScope NoKeyspace = new(Treatment.Refused, Treatment.Unrelated, Treatment.Refused);

    // These commands show no data and take nothing away, so wrapper scripts may pass them the options of all their other commands.
    private static readonly CommandScope Harmless = new(Treatment.Unrelated, Treatment.Unrelated, Treatment.Unrelated);

    // The longest match wins. A command without one gets AllKeyspaces, so a new command refuses every selection until it is listed here.
    private static readonly Dictionary<string, CommandScope> ByCommand = new (CommandScope Scope, string[] Commands)[]
    {
        (Keys, [
            "put", "get", "edit", "del", "undelete", "incr", "scan", "count", "watch", "txn", "outcome", "explain", "file", "lock", "locks", "elect", "lease",
            "document", "index", "query", "queue", "export", "import", "bench", "verify", "access grant", "access revoke", "access can",
            "access role create"]),
        (OneKeyspace, ["bucket", "file check", "lease list", "mirror", "restore", "backup export", "access s3-key create", "keyspace list", "top"]),
        (NamedKeyspace, ["keyspace"]),
        (NoKeyspace, [
            "access", "service", "datacenter", "silo", "disk", "upgrade", "encryption", "database", "backup list", "backup show", "backup verify",
            "backup operations", "backup cancel"]),
        (Harmless, [
            "init", "certificates", "completion", "schema", "access root-token", "access whoami", "datacenter list", "datacenter add",
            "datacenter ok-to-stop", "silo list", "silo ok-to-stop", "disk list", "upgrade status", "encryption status", "encryption new-key"]),
        (Keys with { Namespace = Treatment.Unrelated }, ["status"]),
    }.SelectMany(static row => row.Commands.Select(command => ($"ostore {command}", row.Scope))).ToDictionary();

    internal enum Treatment
    {
        /// <summary>The command stops before it acts.</summary>
        Refused = 1,

        /// <summary>The command keeps to the selection.</summary>
        Honoured = 2,

        /// <summary>The command's argument names the keyspace, and the option may only repeat it.</summary>
        MustMatch = 3,

        /// <summary>There is nothing that the selection could narrow.</summary>
        Unrelated = 4,
    }

    public static CommandScope Of(Command command) =>
        ByCommand.GetValueOrDefault(DocumentedCommand.PathOf(command)) ?? (command.Parents.FirstOrDefault() is Command group ? Of(group) : AllKeyspaces);

    /// <exception cref="UsageException">The command would do more than the selection allows.</exception>
    public void Check(CliSession session, ParseResult arguments)
    {
        var command = DocumentedCommand.PathOf(arguments.CommandResult.Command);
        if (arguments.GetResult("--keyspace") is OptionResult { Implicit: false })
        {
            var named = arguments.CommandResult.Children.OfType<ArgumentResult>().SelectMany(static argument => argument.Tokens).FirstOrDefault()?.Value;
            if (Keyspace == Treatment.MustMatch && named != session.Keyspace)
            {
                throw new UsageException($"The command names the keyspace {named}, but --keyspace names {session.Keyspace}. Nothing changed. Give only one.");
            }

            Apply(Keyspace, "--keyspace", "keyspace", "Leave out --keyspace");
        }
        else if (session.Keyspace is not null && Variable == Treatment.Refused)
        {
            Apply(Variable, GlobalOptions.KeyspaceVariable, "keyspace", $"Unset {GlobalOptions.KeyspaceVariable}");
        }

        if (session.Namespace is not null)
        {
            Apply(Namespace, "--namespace", "namespace", "Leave out --namespace");
        }

        void Apply(Treatment treatment, string source, string unit, string remedy)
        {
            if (treatment == Treatment.Refused)
            {
                var byPrefix = unit == "namespace" && arguments.CommandResult.Command.Options.Any(static option => option.Name == "--prefix")
                    ? $" The keys of the namespace have the prefix '~{session.Namespace!.Name}/', which --prefix can select."
                    : "";
                throw new UsageException(
                    $"`{command}` cannot keep to {source}, because it concerns not only a {unit}. Nothing changed. {remedy} if you mean all.{byPrefix}");
            }

            if (treatment == Treatment.Unrelated)
            {
                session.Notify($"ostore: {source} does not apply to `{command}`, which concerns no {unit}.");
            }
        }
    }
}
