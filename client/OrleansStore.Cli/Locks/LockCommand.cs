using System.CommandLine;
using OrleansStore.Cli.Commands;
using OrleansStore.Cli.Options;
using OrleansStore.Cli.Sessions;
using OrleansStore.Cli.Supervision;
using OrleansStore.Client;

namespace OrleansStore.Cli.Locks;

/// <summary><c>ostore lock</c></summary>
internal sealed class LockCommand : CliCommand
{
    private readonly LockArguments _lock;
    private readonly Option<int> _permits = new("--permits")
    {
        Description = "How many may hold the lock at a time; all callers name the same number.",
        HelpName = "N",
        DefaultValueFactory = static _ => 1
    };
    private readonly Option<TimeSpan?> _wait = new("--wait")
    {
        Description = "How long to wait while others hold the lock, as 0s, 5s or 10m; without it for as long as it takes. Past it the exit code is 4.",
        HelpName = "TIME",
        CustomParser = static result =>
        {
            var text = result.Tokens[0].Value;
            if (DurationOption.TryParse(text, out var value))
            {
                return value;
            }

            result.AddError($"--wait is '{text}'; it must be a time, as 500ms, 5s or 10m.");
            return null;
        },
    };

    public LockCommand(CommandRunner runner)
        : base(
            runner,
            "lock",
            "Runs a command while holding a lock, and exits with the command's exit code. The code is 4 if the lock was not obtained or was lost. "
                + "The command and its descendants are stopped before the lock ends. "
                + $"The store refuses their ostore writes after that ({GlobalOptions.LockVariable}).",
            "ostore lock '{order-17}' -- ./ship-order 17",
            "ostore lock nightly --wait 0s -- ./report",
            "ostore lock '{order-17}' --wait 5s -- ostore put '{order-17}/state' shipped",
            "ostore lock downloads --permits 3 -- ./download")
    {
        _lock = new LockArguments(this, isCommandOptional: false);
        Options.Add(_wait);
        Options.Add(_permits);
    }

    public override int CountPassedThrough(ParseResult arguments) => _lock.CountPassedThrough(arguments);

    protected override async Task<ExitCode> RunAsync(CliSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var name = _lock.ReadName(arguments);
        var options = _lock.ReadOptions(arguments) with { Wait = arguments.GetValue(_wait), Permits = arguments.GetValue(_permits) };
        var command = _lock.ReadCommand(session, arguments)!;
        await using var supervisor = new SupervisorProcess();
        await using var held = options.Wait is null
            ? await session.Store.AcquireLockAsync(name, options, cancellationToken)
            : await session.Store.TryAcquireLockAsync(name, options, cancellationToken)
                ?? throw Refused("lock-held", "Others hold the lock.", "Wait for it with a longer --wait.");
        return await command.RunAsync(supervisor, held, cancellationToken)
            ?? throw Refused("lock-lost", "The lock was lost or could not be renewed in time, so the command was stopped.");
    }

    private static FailureException Refused(string code, string message, string? hint = null) =>
        new(new Failure(ExitCode.PreconditionFailed, code, message, hint));
}
