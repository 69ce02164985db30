using System.CommandLine;
using System.CommandLine.Help;
using System.CommandLine.Invocation;
using System.Reflection;
using OrleansStore.Cli.Access;
using OrleansStore.Cli.Administration;
using OrleansStore.Cli.Backups;
using OrleansStore.Cli.Bench;
using OrleansStore.Cli.Certificates;
using OrleansStore.Cli.Commands;
using OrleansStore.Cli.Databases;
using OrleansStore.Cli.Disks;
using OrleansStore.Cli.Documents;
using OrleansStore.Cli.Encryption;
using OrleansStore.Cli.Explain;
using OrleansStore.Cli.Files;
using OrleansStore.Cli.Indexes;
using OrleansStore.Cli.Leases;
using OrleansStore.Cli.Locks;
using OrleansStore.Cli.Mirror;
using OrleansStore.Cli.Options;
using OrleansStore.Cli.Queues;
using OrleansStore.Cli.Records;
using OrleansStore.Cli.Services;
using OrleansStore.Cli.Sessions;
using OrleansStore.Cli.Setup;
using OrleansStore.Cli.Transfer;
using OrleansStore.Cli.Verify;
using OrleansStore.Storage.Postgres;

namespace OrleansStore.Cli;

/// <summary>The command line: parses arguments and runs the command they name.</summary>
internal static class CliApplication
{
    // Response files are disabled because a key may begin with @. Option bundling is disabled because a value may begin with a hyphen.
    private static readonly ParserConfiguration Parsing = new() { ResponseFileTokenReplacer = null, EnablePosixBundling = false };

    private static readonly string[] Examples =
    [
        "ostore put greeting 'hello, world'",
        "ostore get greeting",
        "ostore scan --prefix orders/ --output json",
        "ostore status --endpoints http://10.0.0.1:5101,http://10.0.1.1:5101",
    ];

    /// <summary>The version of this tool, including the commit it was built from if that is known.</summary>
    public static string Version { get; } =
        typeof(CliApplication).Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()?.InformationalVersion ?? "unknown";

    /// <summary>Runs a command.</summary>
    /// <param name="arguments">The command-line arguments, without the name of the tool.</param>
    /// <param name="host">Streams and environment.</param>
    /// <param name="cancellationToken">Ends the command as Ctrl-C does.</param>
    /// <returns>An <see cref="ExitCode"/> as a number.</returns>
    public static async Task<int> RunAsync(IReadOnlyList<string> arguments, CliHost host, CancellationToken cancellationToken)
    {
        try
        {
            return await InvokeAsync(arguments, host, cancellationToken);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // A broken pipe needs no message: a reader such as head closes the pipe when it has read enough.
            if (e.HResult != CliHost.BrokenPipe)
            {
                await host.Error.WriteLineAsync($"ostore: {e.Message}", CancellationToken.None);
            }

            return (int)ExitCode.Failed;
        }
    }

    private static async Task<int> InvokeAsync(IReadOnlyList<string> arguments, CliHost host, CancellationToken cancellationToken)
    {
        var root = CreateRoot(host);
        var parsed = root.Parse(Translate(root, arguments), Parsing);
        using var output = new StreamWriter(host.Output, leaveOpen: true);
        if (parsed is { CommandResult.Command: RootCommand, UnmatchedTokens.Count: 0, Errors.Count: 1, Action: ParseErrorAction })
        {
            // Without arguments, show what the tool does.
            parsed = root.Parse(["--help"], Parsing);
        }

        // The parser accepts anything beside --version, and an unknown command beside --help.
        if (parsed.Action is VersionAction && parsed.CommandResult.Command is not RootCommand)
        {
            await host.Error.WriteLineAsync(
                $"ostore: --version cannot be combined with a command, so {parsed.CommandResult.Command.Name} was not run.", cancellationToken);
            return (int)ExitCode.Usage;
        }

        // The completion directive takes the line to complete as an unmatched token.
        var isCompletion = arguments is [var first, ..] && first.StartsWith("[suggest", StringComparison.Ordinal);
        if (parsed.Action is ParseErrorAction || (!isCompletion && parsed is { CommandResult.Command: RootCommand, UnmatchedTokens.Count: > 0 }))
        {
            return await RefuseAsync(parsed, host);
        }

        var configuration = new InvocationConfiguration
        {
            Output = output,
            Error = host.Error,
            EnableDefaultExceptionHandler = false,
            ProcessTerminationTimeout = null,
        };
        return await parsed.InvokeAsync(configuration, cancellationToken);
    }

    /// <summary>Creates the root command with all commands and options.</summary>
    public static RootCommand CreateRoot(CliHost host)
    {
        var globals = new GlobalOptions();
        var runner = new CommandRunner(host, globals);
        var root = new RootCommand("The command-line tool of OrleansStore, a durable, linearizable key-value store that spans several datacenters.")
        {
            new PutCommand(runner),
            new GetCommand(runner),
            new EditCommand(runner),
            new DelCommand(runner),
            new UndeleteCommand(runner),
            new IncrCommand(runner),
            new ScanCommand(runner),
            new CountCommand(runner),
            new WatchCommand(runner),
            new TxnCommand(runner),
            new OutcomeCommand(runner),
            new ExplainCommands(runner),
            new DocumentCommands(runner),
            new IndexCommands(runner),
            new QueryCommand(runner),
            new QueueCommands(runner),
            new FileCommands(runner),
            new LockCommand(runner),
            new LocksCommand(runner),
            new ElectCommand(runner),
            new LeaseCommands(runner),
            new ServiceCommands(runner),
            new InitCommand(runner),
            new StatusCommand(runner),
            new TopCommand(runner),
            new AccessCommands(runner),
            new CertificatesCommand(runner),
            new DatacenterCommands(runner),
            new KeyspaceCommands(runner),
            new BucketCommands(runner),
            new SiloCommands(runner),
            new DiskCommands(runner),
            new BackupCommand(runner),
            new RestoreCommand(runner),
            new UpgradeCommands(runner),
            new EncryptionCommands(runner),
            new ExportCommand(runner),
            new ImportCommand(runner),
            new MirrorCommand(runner),
            new BenchCommand(runner),
            new VerifyCommand(runner),
            new SchemaCommands(runner),
            new DatabaseCommands(runner),
            new CompletionCommand(runner),
        };
        globals.AddTo(root);
        foreach (var option in root.Options)
        {
            if (option is HelpOption or VersionOption)
            {
                // -h, -? and /h must be usable as keys and values.
                option.Aliases.Clear();
            }

            option.Action = option switch
            {
                HelpOption { Action: HelpAction help } => new HelpWithExamples(help, Examples),
                VersionOption => new VersionAction(),
                _ => option.Action,
            };
        }

        return root;
    }

    /// <summary>
    /// Translates <c>help</c>, <c>help COMMAND</c>, <c>version</c>, a leading <c>-h</c> and <c>COMMAND -h</c> to the options they stand for. COMMAND may be
    /// a group with its subcommand. In any other position, -h is an ordinary key or value.
    /// </summary>
    private static IReadOnlyList<string> Translate(RootCommand root, IReadOnlyList<string> arguments) => arguments.ToArray() switch
    {
        ["help", .. var rest] => [.. rest, "--help"],
        ["version", .. var rest] => ["--version", .. rest],
        ["-h", .. var rest] => ["--help", .. rest],
        [var command, "-h"] => [command, "--help"],
        [.. var groups, var command, "-h"] when IsGroup(root, groups) => [.. groups, command, "--help"],
        _ => arguments,
    };

    private static bool IsGroup(Command root, string[] path) =>
        path.Aggregate((Command?)root, static (parent, name) => parent?.Subcommands.FirstOrDefault(each => each.Name == name)) is CommandGroup;

    private static async Task<int> RefuseAsync(ParseResult parsed, CliHost host)
    {
        // Read from the raw arguments, because the option itself may be wrong.
        var isJson = parsed.Tokens.Zip(parsed.Tokens.Skip(1)).Any(pair => pair is ({ Value: "--output" or "-o" }, { Value: "json" }));
        var message = PostgresConnectionText.HideSecrets(string.Join(isJson ? " " : "\nostore: ", Explain(parsed)), parsed.UnmatchedTokens);
        var hint = $"Try: {DocumentedCommand.PathOf(parsed.CommandResult.Command)} --help";
        return await new Failure(ExitCode.Usage, "usage", message, hint).ReportAsync(host, isJson);
    }

    private static IEnumerable<string> Explain(ParseResult parsed)
    {
        var command = parsed.CommandResult.Command;
        var list = $"Commands: {string.Join(' ', command.Subcommands.Select(each => each.Name))}.";
        var words = command.Subcommands.SelectMany(each => each.Aliases.Prepend(each.Name));
        return (command, parsed.UnmatchedTokens) switch
        {
            ({ Subcommands.Count: > 0 }, [var unknown, ..]) => [$"There is no command or option '{unknown}'.{Suggest(unknown, words)} {list}"],
            (CommandGroup, _) => [$"`{DocumentedCommand.PathOf(command)}` needs a command. {list}"],
            _ => parsed.Errors.Select(error => error.Message + SuggestOption(parsed, error.Message)),
        };
    }

    private static string Suggest(string typed, IEnumerable<string> words) =>
        Spelling.FindClosest(typed, words) is { } word && word != typed ? $" Did you mean {word}?" : "";

    private static string SuggestOption(ParseResult parsed, string message) =>
        parsed.Tokens.Select(token => token.Value)
            .FirstOrDefault(token => token.StartsWith("--", StringComparison.Ordinal) && message.Contains($"'{token}'", StringComparison.Ordinal))
            is { } option
            ? Suggest(option, parsed.CommandResult.Command.AllOptions().Where(known => !known.Hidden).Select(known => known.Name))
            : "";
}
