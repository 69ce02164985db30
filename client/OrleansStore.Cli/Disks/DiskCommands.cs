using System.CommandLine;
using OrleansStore.Cli.Commands;
using OrleansStore.Cli.Options;
using OrleansStore.Cli.Sessions;
using OrleansStore.Contract;

namespace OrleansStore.Cli.Disks;

/// <summary><c>ostore disk</c>: lists and administers the disks that hold the blocks of files.</summary>
internal sealed class DiskCommands : CommandGroup
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);

    private readonly Argument<string> _id = new("id") { Description = "The id of the disk, from `ostore disk list`." };

    private readonly Option<TimeSpan?> _wait = DurationOption.CreateOptional(
        "--wait", "Wait up to this long until the disk is empty. Exit with 6 if it is not.", TimeSpan.Zero, TimeSpan.FromDays(30));

    public DiskCommands(CommandRunner runner)
        : base(runner, "disk", "Lists, drains and scrubs the disks that hold the blocks of files.\nThe store repairs and balances its blocks automatically.")
    {
        Add("list", "Lists the disks of all datacenters, and counts the blocks that lack copies.", [], ListAsync, "ostore disk list");
        Add(
            "drain",
            "Moves all blocks off a disk.\nThe disk can be taken out when its state is drained. If each datacenter needs a copy, add a disk there first.",
            [_id, _wait],
            DrainAsync,
            "ostore disk drain 5f0c2a9e41d7b386 --wait 1h");
        Add("resume", "Makes a draining or lost disk active again.", [_id], Change("resume"), "ostore disk resume 5f0c2a9e41d7b386");
        Add(
            "lost",
            "Declares a disk lost, so that its copies are made anew at once.\nIts folder may then become a new disk. "
            + "A disk that is active and answers is refused; drain it instead.",
            [_id],
            Change("lost"),
            "ostore disk lost 5f0c2a9e41d7b386");
        Add("scrub", "Has a disk read and verify all its copies now.", [_id], Change("scrub"), "ostore disk scrub 5f0c2a9e41d7b386");
    }

    private static async Task<ExitCode> ListAsync(CliSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var answer = await session.Connection.ListDisksAsync(cancellationToken);
        return session.WriteResult(answer, ContractJson.TypeOf<DisksAnswer>(), [DiskText.Summary(answer), "", .. DiskText.Table(answer.Disks)]);
    }

    private static ExitCode Write(CliSession session, DiskEntry disk) => session.WriteResult(disk, ContractJson.TypeOf<DiskEntry>(), DiskText.Table([disk]));

    private CommandRunner.Body Change(string action) => async (session, arguments, cancellationToken) =>
        Write(session, await session.Connection.ChangeDiskAsync(ReadId(arguments), action, cancellationToken));

    private async Task<ExitCode> DrainAsync(CliSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var (time, wait) = (session.Host.Time, arguments.GetValue(_wait));
        var (since, disk) = (time.GetTimestamp(), await session.Connection.ChangeDiskAsync(ReadId(arguments), "drain", cancellationToken));
        DisksAnswer? all = null;
        while (disk.State == DiskEntry.Draining && time.GetElapsedTime(since) < wait)
        {
            await Task.Delay(PollInterval, time, cancellationToken);
            all = await session.Connection.ListDisksAsync(cancellationToken);
            disk = all.Disks.FirstOrDefault(each => each.Id == disk.Id) ?? disk with { State = DiskEntry.Lost };
        }

        if (wait is null || disk.State == DiskEntry.Drained)
        {
            return Write(session, disk);
        }

        var hint = disk.State != DiskEntry.Draining ? "Its state was changed meanwhile. See `ostore disk list`."
            : !disk.Reachable ? $"It does not answer. If it is gone for good, run `ostore disk lost {disk.Id}`."
            : disk.Blocks > 0 && all?.Blocks?.Pending == 0 ? $"No other disk can take its blocks. Add a disk in {disk.Datacenter}."
            : "The drain goes on. Repeat the command to wait for longer.";
        throw new FailureException(ErrorCode.Unavailable, $"Disk {disk.Id} is not drained: it is {disk.State}, with {disk.Blocks} blocks.", hint);
    }

    private string ReadId(ParseResult arguments) => arguments.GetRequiredValue(_id) is { Length: 16 } id && id.All(char.IsAsciiHexDigit)
        ? id
        : throw new UsageException("The id of a disk has 16 hexadecimal digits. `ostore disk list` shows the ids.");
}
