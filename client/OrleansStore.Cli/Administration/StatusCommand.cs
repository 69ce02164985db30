using System.CommandLine;
using OrleansStore.Cli.Commands;
using OrleansStore.Cli.Options;
using OrleansStore.Cli.Rendering;
using OrleansStore.Cli.Sessions;
using OrleansStore.Cli.Status;
using OrleansStore.Contract;
using Spectre.Console;

namespace OrleansStore.Cli.Administration;

/// <summary><c>ostore status</c></summary>
internal sealed class StatusCommand : CliCommand
{
    private readonly Option<bool> _buckets = NewOption.Flag(
        "--buckets", "Also list every bucket with its leader, term, commit index, and the applied index in each datacenter.");

    private readonly Option<bool> _workers = NewOption.Flag(
        "--workers", "List all background workers with their last success and error, and not only the failing ones.");

    private readonly Option<bool> _watch = NewOption.Flag("--watch", "Refresh until Ctrl-C. Without a terminal, print one line for each refresh.");
    private readonly DefaultedOption<TimeSpan> _interval = DurationOption.Create(
        "--interval", "With --watch: the time between refreshes.", TimeSpan.FromSeconds(1), TimeSpan.FromMilliseconds(50), TimeSpan.FromHours(1));

    private readonly Option<int?> _count = CountOption.CreateOptional("--count", "With --watch: stop after this many refreshes.", 1, int.MaxValue);

    public StatusCommand(CommandRunner runner)
        : base(
            runner,
            "status",
            "Shows the links, buckets and leaders as each datacenter sees them.\n"
                + "One endpoint is enough to see the warnings, encryption, access mode, certificate expiry, release and memory of all datacenters.\n"
                + "It also shows the age of the newest restorable backup in each target.\n"
                + "It does not wake idle buckets. Exits with 6 if no datacenter responds, or if the storage of most datacenters does not.\n"
                + "With --count, only the last refresh decides that.",
            "ostore status",
            "ostore status --buckets --output json",
            "ostore status --watch --interval 500ms") => this.AddAll(_buckets, _workers, _watch, _interval, _count);

    protected override async Task<ExitCode> RunAsync(CliSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        using var client = new StatusClient(session.Endpoints, session.Timeout, session.Host.Time, session.Security, session.Keyspace);
        var withBuckets = arguments.GetValue(_buckets);
        if (arguments.GetValue(_watch))
        {
            arguments.Refuse("with --watch", _workers);
            await WatchAsync(session, client, new Watch(_interval.Read(arguments), arguments.GetValue(_count), withBuckets), cancellationToken);
            return ExitCode.Ok;
        }

        arguments.Refuse("without --watch", _interval, _count);
        var found = await client.AskWithSilosAsync(cancellationToken);
        CheckAnswers(client, found);
        Write(session, found, withBuckets, arguments.GetValue(_workers));
        if (found.Select(endpoint => endpoint.Status?.StoreId).OfType<string>().Distinct().Count() > 1)
        {
            session.Notify("ostore: These endpoints belong to different stores.");
        }

        CheckStorage(found);
        return ExitCode.Ok;
    }

    private static async Task WatchAsync(CliSession session, StatusClient client, Watch watch, CancellationToken cancellationToken)
    {
        try
        {
            if (session.IsJson || !session.Host.IsOutputTerminal)
            {
                await RepeatAsync(session, client, watch, found => WriteLine(session, found, watch.WithBuckets), cancellationToken);
                return;
            }

            await Terminal.On(session.Output).Live(new Text("loading...")).StartAsync(live => RepeatAsync(
                session, client, watch,
                found => live.UpdateTarget(new Text(string.Join('\n', StatusText.Lines(found, watch.WithBuckets)))), cancellationToken));
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            // Ctrl-C is the normal way to end --watch.
        }
    }

    private static async Task RepeatAsync(
        CliSession session, StatusClient client, Watch watch, Action<IReadOnlyList<EndpointStatus>> show, CancellationToken cancellationToken)
    {
        for (var times = 1; ; times++)
        {
            var isOneLine = !session.IsJson && !session.Host.IsOutputTerminal && !watch.WithBuckets;
            var found = await (isOneLine ? client.AskAllAsync(cancellationToken) : client.AskWithSilosAsync(cancellationToken));
            show(found);
            if (times == watch.Count)
            {
                CheckAnswers(client, found);
                CheckStorage(found);
                return;
            }

            await Task.Delay(watch.Interval, session.Host.Time, cancellationToken);
        }
    }

    private static void CheckAnswers(StatusClient client, IReadOnlyList<EndpointStatus> found)
    {
        if (found.All(endpoint => endpoint.Status is null))
        {
            throw client.Refusal ?? new StoreException(ErrorCode.Unavailable, "No datacenter reports its status.");
        }
    }

    internal static void CheckStorage(IReadOnlyList<EndpointStatus> found)
    {
        // Hung disks can keep the reports of the silos from arriving, so the endpoints' own reasons count too.
        var own = found.Select(static each => each.Status).OfType<StatusAnswer>()
            .Select(static status => new SiloView(status.Datacenter, status.Silo, status.Reasons, Protection: null));
        var silos = SiloView.Collect(found).Concat(own).ToList();
        var stalls = silos.SelectMany(static silo => silo.Reasons, static (silo, reason) => (silo.Datacenter, Reason: reason))
            .Where(static each => each.Reason.Code == "storage-stalled").ToList();
        var stalled = stalls.Select(static each => each.Datacenter).Distinct().ToList();

        // A stalled silo stays ready only if no other one has healthy storage.
        if (stalls.Exists(static each => !each.Reason.Blocking) || 2 * stalled.Count > silos.DistinctBy(static silo => silo.Datacenter).Count())
        {
            throw new FailureException(
                ErrorCode.Unavailable,
                $"The storage of {TerminalText.Plain(string.Join(", ", stalled))} does not respond, and too few others are healthy to commit writes.",
                "Check the disks or the databases that the warnings name.");
        }
    }

    private static void Write(CliSession session, IReadOnlyList<EndpointStatus> found, bool withBuckets, bool withWorkers)
    {
        if (session.IsJson)
        {
            session.WriteJson(json => StatusReport.Write(json, found, withBuckets));
            return;
        }

        session.WriteLines(StatusText.Lines(found, withBuckets, withWorkers));
    }

    private static void WriteLine(CliSession session, IReadOnlyList<EndpointStatus> found, bool withBuckets)
    {
        var now = session.Host.Time.GetUtcNow().ToString("yyyy-MM-ddTHH:mm:ssZ", System.Globalization.CultureInfo.InvariantCulture);
        if (session.IsJson)
        {
            session.WriteJson(json =>
            {
                json.WriteString("time"u8, now);
                StatusReport.Write(json, found, withBuckets);
            });
            return;
        }

        session.Output.WriteLine($"{now} {StatusText.Line(found)}");
        if (withBuckets)
        {
            Write(session, found, withBuckets, withWorkers: false);
        }

        session.Output.Flush();
    }

    private sealed record Watch(TimeSpan Interval, int? Count, bool WithBuckets);
}
