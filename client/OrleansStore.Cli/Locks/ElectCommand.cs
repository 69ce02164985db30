using System.CommandLine;
using OrleansStore.Cli.Commands;
using OrleansStore.Cli.Keys;
using OrleansStore.Cli.Options;
using OrleansStore.Cli.Rendering;
using OrleansStore.Cli.Sessions;
using OrleansStore.Cli.Supervision;
using OrleansStore.Client;

namespace OrleansStore.Cli.Locks;

/// <summary><c>ostore elect</c></summary>
internal sealed class ElectCommand : CliCommand
{
    private static readonly TimeSpan ListenPause = TimeSpan.FromSeconds(1);

    private readonly LockArguments _lock;
    private readonly Option<bool> _listen = NewOption.Flag(
        "--listen", "Do not campaign. Print the current leader, then check once a second and print every new one.");

    public ElectCommand(CommandRunner runner)
        : base(
            runner,
            "elect",
            "Runs a command in only one process at a time, the elected leader.\n"
                + "Exits with the command's exit code. If the leadership is lost, it stops the command and campaigns again. "
                + "It keeps waiting while the store is unavailable.",
            "ostore elect scheduler --value \"$HOSTNAME\" -- ./scheduler",
            "ostore elect scheduler --listen")
    {
        _lock = new LockArguments(this, isCommandOptional: true);
        Options.Add(_listen);
    }

    public override int CountPassedThrough(ParseResult arguments) => _lock.CountPassedThrough(arguments);

    protected override async Task<ExitCode> RunAsync(CliSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var name = _lock.ReadName(arguments);
        var command = _lock.ReadCommand(session, arguments);
        if (arguments.GetValue(_listen) == (command is not null))
        {
            throw new UsageException("Give either a command to run or --listen.");
        }

        var outage = new OutageNotice(session);
        if (command is null)
        {
            arguments.Refuse("with --listen, which does not take part in the election", _lock.HolderOptions);
            return await ListenAsync(session, name, outage, cancellationToken);
        }

        var options = _lock.ReadOptions(arguments);
        while (true)
        {
            await using var supervisor = new SupervisorProcess();
            await using var held = await LeaderCampaign.ElectAsync(session.Store, name, options, outage.Begin, cancellationToken);
            outage.End();
            if (await command.RunAsync(supervisor, held, cancellationToken) is { } exit)
            {
                return exit;
            }

            cancellationToken.ThrowIfCancellationRequested();
            session.Notify("ostore: The leadership was lost or could not be renewed in time, so the command was stopped. Campaigning again.");
        }
    }

    private static async Task<ExitCode> ListenAsync(CliSession session, StoreKey name, OutageNotice outage, CancellationToken cancellationToken)
    {
        for (ulong? last = 0; ; await Task.Delay(ListenPause, session.Host.Time, cancellationToken))
        {
            try
            {
                var leader = await session.Store.FindLockAsync(name, cancellationToken);
                outage.End();
                if (leader?.FencingToken != last)
                {
                    last = leader?.FencingToken;
                    session.WriteResult(
                        new(KeyText.Encode(name), last, leader?.Value, leader?.Since),
                        LockJson.Default.LockOutput,
                        leader is null ? "nobody" : TerminalText.Plain(leader.Value.Length > 0 ? leader.Value : $"fence {last}"));
                    session.Flush();
                }
            }
            catch (StoreException e) when (e.IsTransient)
            {
                outage.Begin(e);
            }
        }
    }
}
