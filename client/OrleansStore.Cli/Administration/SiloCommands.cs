using System.CommandLine;
using OrleansStore.Cli.Commands;
using OrleansStore.Cli.Options;
using OrleansStore.Cli.Sessions;
using OrleansStore.Contract;

namespace OrleansStore.Cli.Administration;

/// <summary><c>ostore silo</c>: lists and administers the silos of the datacenters.</summary>
internal sealed class SiloCommands : CommandGroup
{
    private readonly Argument<string> _name = new("name") { Description = "The name of the silo, from `ostore silo list`." };
    private readonly Option<bool> _dryRun = NewOption.Flag("--dry-run", "Check the change, report what would move, and change nothing.");
    private readonly Option<TimeSpan?> _wait = DurationOption.CreateOptional(
        "--wait", "Drain the silo first, and wait up to this long for its replicas and blocks to move.", TimeSpan.Zero, TimeSpan.FromDays(30));

    public SiloCommands(CommandRunner runner)
        : base(runner, "silo", "Lists, drains and removes the silos of the datacenters.\nTo add a silo, start ostore-server with --seed.")
    {
        Add("list", "Lists the silos with their replicas, bytes and load, and shows why a move waits.", [], ListAsync, "ostore silo list");
        Add(
            "drain",
            "Moves the replicas and blocks of a silo to the other silos of its datacenter.",
            [_name, _dryRun],
            Change("drain", "is draining"),
            "ostore silo drain dc1-2 --dry-run");
        Add("resume", "Undoes a drain, so that the silo gets its share again.", [_name], Change("resume", "takes replicas again"), "ostore silo resume dc1-2");
        Add("remove", "Removes a drained or lost silo from the store.", [_name, _wait], RemoveAsync, "ostore silo remove dc1-2 --wait 1h");
        Add(
            "lost",
            "Declares a silo lost, so that its replicas and blocks are rebuilt at once.\nIt is refused if the silo has the last copy of a bucket.",
            [_name, _dryRun],
            Change("lost", "is lost; remove it when its replicas are rebuilt"),
            "ostore silo lost dc1-2");
        Add(
            "ok-to-stop",
            "Checks whether a silo can be stopped now.\nAny endpoint can answer. Exits with 0 if it is safe, and with 1 if it is not.",
            [_name],
            (session, arguments, token) => StopCheck.RunForSiloAsync(session, ReadName(arguments), token),
            "ostore silo ok-to-stop dc1-2");
    }

    private static async Task<ExitCode> ListAsync(CliSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var answer = await session.Connection.ListSilosAsync(cancellationToken);
        return Write(session, answer, SiloText.Summary(answer.Silos));
    }

    private static ExitCode Write(CliSession session, SiloTopologyAnswer answer, string headline) =>
        session.WriteResult(answer, ContractJson.TypeOf<SiloTopologyAnswer>(), SiloText.Lines(headline, answer.Silos));

    private CommandRunner.Body Change(string action, string outcome) => async (session, arguments, cancellationToken) =>
    {
        var (name, isDryRun) = (ReadName(arguments), arguments.GetValue(_dryRun));
        var answer = await session.Connection.ChangeSiloAsync(name, action, isDryRun, cancellationToken);
        return Write(session, answer, isDryRun ? "nothing was changed; this would be the result" : $"{name} {outcome}");
    };

    private async Task<ExitCode> RemoveAsync(CliSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var name = ReadName(arguments);
        var answer = await new SiloRemoval(session, name, arguments.GetValue(_wait)).RunAsync(cancellationToken);
        return Write(session, answer, $"{name} is removed; stop its process and delete its data");
    }

    private string ReadName(ParseResult arguments) => arguments.GetRequiredValue(_name) is not ("" or "." or "..") and var name
        ? name
        : throw new UsageException("That is not the name of a silo. `ostore silo list` shows the names.");
}
