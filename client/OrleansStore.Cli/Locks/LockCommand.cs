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
    private readonly Option<int?> _permits = NewOption.Number<int>(
        "--permits", "N", "How many processes can hold the lock at the same time. All of them must give the same number. Default: 1.");

    private readonly Option<TimeSpan?> _wait = DurationOption.CreateOptional(
        "--wait", "Exit with 4 if the lock is not free within this time, such as 0s, 5s or 10m. Default: no limit.", TimeSpan.Zero, TimeSpan.MaxValue);

    public LockCommand(CommandRunner runner)
        : base(
            runner,
            "lock",
            "Runs a command while holding a lock.\n"
                + "Exits with the command's exit code, or with 4 if the lock was not obtained or was lost. "
                + "The command and its child processes are stopped before the lock ends. "
                + $"Their ostore writes carry the lock's token ({GlobalOptions.LockVariable}), so the store refuses them after that.",
            "ostore lock '{order-17}' -- ./ship-order 17",
            "ostore lock nightly --wait 0s -- ./report",
            "ostore lock '{order-17}' --wait 5s -- ostore put '{order-17}/state' shipped",
            "ostore lock downloads --permits 3 -- ./download")
    {
        _lock = new LockArguments(this, isCommandOptional: false);
        this.AddAll(_wait, _permits);
    }

    public override int CountPassedThrough(ParseResult arguments) => _lock.CountPassedThrough(arguments);

    protected override async Task<ExitCode> RunAsync(CliSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var name = _lock.ReadName(arguments);
        var options = _lock.ReadOptions(arguments) with { Wait = arguments.GetValue(_wait), Permits = arguments.GetValue(_permits) ?? 1 };
        var command = _lock.ReadCommand(session, arguments)!;
        await using var supervisor = new SupervisorProcess();
        await using var held = options.Wait is null
            ? await session.Store.AcquireLockAsync(name, options, cancellationToken)
            : await session.Store.TryAcquireLockAsync(name, options, cancellationToken)
                ?? throw new FailureException(ErrorCode.LockHeld, "Another process holds the lock.", "Use a longer --wait to wait for it.");
        return await command.RunAsync(supervisor, held, cancellationToken)
            ?? throw new FailureException(
                ErrorCode.LockLost, "The lock was lost or could not be renewed in time, so the command was stopped.", held.Refusal?.Message);
    }
}
