using System.CommandLine;
using System.CommandLine.Parsing;
using OrleansStore.Cli.Options;
using OrleansStore.Cli.Processes;
using OrleansStore.Cli.Sessions;

namespace OrleansStore.Cli.Commands;

/// <summary>A command with examples, run in a session of its own.</summary>
internal abstract class CliCommand : Command
{
    protected CliCommand(CommandRunner runner, string name, string description, params IReadOnlyList<string> examples)
        : base(name, description)
    {
        Examples = examples;
        SetAction((parsed, cancellationToken) => runner.RunAsync(parsed, CheckAndRunAsync, cancellationToken));
    }

    /// <summary>Example command lines for the help. Each must parse.</summary>
    public IReadOnlyList<string> Examples { get; }

    /// <summary>The global options that cannot affect this command. Wrapper scripts pass them to every command, so they only cause a notice.</summary>
    protected virtual IEnumerable<string> UnusedGlobalOptions => [];

    /// <summary>Counts the last arguments that this command passes on to another program as bytes. They need not be UTF-8.</summary>
    public virtual int CountPassedThrough(ParseResult arguments) => 0;

    /// <summary>Runs the command. <see cref="CommandRunner"/> reports any exception that it throws.</summary>
    protected abstract Task<ExitCode> RunAsync(CliSession session, ParseResult arguments, CancellationToken cancellationToken);

    private Task<ExitCode> CheckAndRunAsync(CliSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        if (ProcessText.FindInvalidArgument(session.Host.RawArguments?.SkipLast(CountPassedThrough(arguments)) ?? []) is { } invalid)
        {
            throw new UsageException($"{invalid} Percent-encode such bytes in a key, and pass such a value with --file or on standard input.");
        }

        MisspeltOptions.Refuse(arguments);
        foreach (var name in UnusedGlobalOptions.Where(name => arguments.GetResult(name) is OptionResult { Implicit: false }))
        {
            session.Tell($"ostore: {name} does not apply to `ostore {Name}` and is not used.");
        }

        return RunAsync(session, arguments, cancellationToken);
    }
}
