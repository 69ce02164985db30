using System.CommandLine;
using OrleansStore.Cli.Options;
using OrleansStore.Cli.Processes;
using OrleansStore.Cli.Sessions;

namespace OrleansStore.Cli.Commands;

/// <summary>A command that runs in a session of its own.</summary>
internal abstract class CliCommand : DocumentedCommand
{
    protected CliCommand(CommandRunner runner, string name, string help, params IReadOnlyList<string> examples)
        : base(name, help)
    {
        Examples = examples;
        SetAction((parsed, cancellationToken) => runner.RunAsync(parsed, CheckAndRunAsync, Connects, cancellationToken));
    }

    public override IEnumerable<string> Examples { get; }

    /// <summary>Whether the command may connect to a store.</summary>
    protected virtual bool Connects => true;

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
        CommandScope.Of(this).Check(session, arguments);
        return RunAsync(session, arguments, cancellationToken);
    }
}
