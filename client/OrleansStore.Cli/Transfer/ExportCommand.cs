using System.CommandLine;
using OrleansStore.Cli.Commands;
using OrleansStore.Cli.Inputs;
using OrleansStore.Cli.Keys;
using OrleansStore.Cli.Records;
using OrleansStore.Cli.Rendering;
using OrleansStore.Cli.Sessions;
using OrleansStore.Cli.Status;

namespace OrleansStore.Cli.Transfer;

/// <summary><c>ostore export</c></summary>
internal sealed class ExportCommand : CliCommand
{
    private const string PartialSuffix = ".partial";

    private readonly Argument<string> _file = new("file")
    {
        Description = "The file to write; until it is complete it is called FILE.partial. Default: standard output.",
        DefaultValueFactory = _ => InputFile.Standard,
    };

    private readonly RangeOptions _range;
    private readonly Option<bool> _isBase64 = new("--key-base64")
    {
        Description = "Prefix, start and end are given in base64, and keys are written so, as keyBase64."
    };
    private readonly Option<bool> _overwrite = new("--overwrite") { Description = "Replace the file where there is one." };

    private readonly Option<bool> _fromSurvivor = new("--from-survivor")
    {
        Description = "Where a majority of datacenters is lost for good: take what the datacenter at hand holds, also writes of which it does not know whether they were committed.",
    };

    public ExportCommand(CommandRunner runner)
        : base(
            runner,
            "export",
            "Writes all keyspaces with their policies and records as lines of JSON; with --keyspace, only the records of that one. "
            + "An export is not a snapshot: a record that changes meanwhile is in it with its old or its new value.",
            "ostore export backup.ndjson",
            "ostore export orders.ndjson --keyspace orders",
            "ostore export --prefix orders/ | gzip > orders.ndjson.gz",
            "ostore export rest.ndjson --start orders/17%00 --overwrite",
            "ostore export rescued.ndjson --from-survivor --endpoints http://10.0.0.1:5101")
    {
        Arguments.Add(_file);
        _range = new RangeOptions(this);
        Options.Add(_isBase64);
        Options.Add(_overwrite);
        Options.Add(_fromSurvivor);
    }

    protected override async Task<ExitCode> RunAsync(CliSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var path = arguments.GetRequiredValue(_file);
        var asBase64 = arguments.GetValue(_isBase64);
        var fromSurvivor = arguments.GetValue(_fromSurvivor);
        var options = _range.Read(arguments, asBase64) with
        {
            Timeout = session.PageTimeout,
            PageSize = ScanRequest.MaxLimit,
            Consistency = fromSurvivor ? ReadConsistency.Uncommitted : ReadConsistency.Linearizable,
        };
        var run = new ExportRun(await ExportPlan.CreateAsync(session, options, cancellationToken), session.StoreIn, options, asBase64);
        if (path == InputFile.Standard)
        {
            await RunAsync(session, run, session.Host.Output, "standard output", asBase64, cancellationToken);

            // Records go to standard output, messages about them to standard error.
            session.Tell(Summary(run));
        }
        else if (ExportFile.TryOpenDevice(path) is { } device)
        {
            await using (device)
            {
                await RunAsync(session, run, device, path, asBase64, cancellationToken);
            }

            Report(session, run, path);
        }
        else
        {
            await ReplaceAsync(session, run, path, asBase64, arguments.GetValue(_overwrite), keepsOld: !fromSurvivor, cancellationToken);
        }

        TellLimits(session, run);
        return (fromSurvivor || !run.IsFromSurvivor) && run.LostBuckets.Count == 0 && !run.Plan.LacksKeyspaces ? ExitCode.Ok : ExitCode.Unavailable;
    }

    private static void TellLimits(CliSession session, ExportRun run)
    {
        if (run.LeasedRecords > 0)
        {
            session.Tell($"ostore: {run.LeasedRecords} records belong to leases. Leases are not exported, so an import restores these records only while "
                + "their lease still exists in the same keyspace.");
        }

        if (run.IsFromSurvivor)
        {
            session.Tell(
                "These are the records of a survivor, as its log has them: the last writes before the others were lost may be missing, "
                + "and writes that were never acknowledged may be among them. To go on, start a new store and `ostore import` them there.");
        }

        foreach (var (keyspace, buckets) in run.LostBuckets)
        {
            session.Tell($"ostore: {buckets} buckets are not in it: no datacenter that has these buckets of the keyspace {keyspace} can be reached.");
        }

        if (run.Plan.LacksKeyspaces)
        {
            session.Tell("ostore: No datacenter returned the list of keyspaces, so only the keyspace default was exported. Export others with --keyspace.");
        }
    }

    private static async Task ReplaceAsync(
        CliSession session, ExportRun run, string path, bool asBase64, bool overwrite, bool keepsOld, CancellationToken cancellationToken)
    {
        var target = ExportFile.Resolve(path);
        var isThere = File.Exists(target);
        if (isThere && !overwrite)
        {
            throw new UsageException($"{path} exists already; --overwrite replaces it.");
        }

        var partial = target + PartialSuffix;
        await using (var file = File.Create(partial))
        {
            await RunAsync(session, run, file, partial, asBase64, cancellationToken);
            file.Flush(flushToDisk: true);
        }

        if (isThere && keepsOld && (run.IsFromSurvivor || run.Plan.LacksKeyspaces))
        {
            // The user did not ask for a possibly incomplete export, and the existing file may be a better backup.
            Report(session, run, partial);
            session.Tell($"ostore: {path} stays as it was; what was exported is in {partial}.");
            return;
        }

        File.Move(partial, target, overwrite);
        Report(session, run, path);
    }

    private static async Task RunAsync(CliSession session, ExportRun run, Stream output, string name, bool asBase64, CancellationToken cancellationToken)
    {
        try
        {
            await ShowAsync(session, run, output, cancellationToken);
        }
        catch (StoreException e) when (e.Code == ErrorCode.Unavailable && !run.IsFromSurvivor)
        {
            if (await LostMajority.FindAsync(session, cancellationToken) is not { } lost)
            {
                TellWhereToGoOn(session, run, name, asBase64);
                throw;
            }

            session.Tell($"ostore: A majority of datacenters is lost: {lost}. Without it no record can be read as of now; what the survivor holds is exported instead, as with --from-survivor.");
            run.GoOnFromSurvivor();
            await RunAsync(session, run, output, name, asBase64, cancellationToken);
        }
        catch (Exception e) when (e is StoreException or OperationCanceledException)
        {
            TellWhereToGoOn(session, run, name, asBase64);
            throw;
        }
    }

    private static Task ShowAsync(CliSession session, ExportRun run, Stream output, CancellationToken cancellationToken) =>
        new ProgressDisplay(session.Host).ShowAsync("exporting records", total: null, () => run.Records, run.RunAsync(output, cancellationToken));

    private static void TellWhereToGoOn(CliSession session, ExportRun run, string name, bool asBase64)
    {
        session.Tell($"ostore: The export ended after {run.Records} records, which are in {name}.");
        if (run.Plan.HasFrame)
        {
            session.Tell($"It ended in the keyspace {run.Keyspace.Name}. Export again, or export each keyspace on its own with --keyspace.");
        }
        else if (run.LastKey is { } last)
        {
            var next = ExportRun.After(last);
            var start = asBase64 ? Convert.ToBase64String(next) : KeyText.Encode(next);
            session.Tell($"Go on in another file with the same options and --start {ShellText.Quote(start)}.");
        }
    }

    private static string Summary(ExportRun run) => $"exported {run.Records} records with {run.ValueBytes} bytes of values" + run.Plan.Keyspaces switch
    {
        [{ IsDefault: true }] => "",
        [var only] => $" from the keyspace {only.Name}",
        var all => $" from {all.Count} keyspaces",
    };

    private static void Report(CliSession session, ExportRun run, string name)
    {
        if (session.IsJson)
        {
            session.WriteJson(json =>
            {
                json.WriteString("file"u8, name);
                json.WriteNumber("records"u8, run.Records);
                json.WriteNumber("valueBytes"u8, run.ValueBytes);
                json.WriteBoolean("fromSurvivor"u8, run.IsFromSurvivor);
                json.WriteNumber("lostBuckets"u8, run.LostBuckets.Values.Sum());
                json.WriteNumber("leasedRecords"u8, run.LeasedRecords);
                json.WriteStartArray("keyspaces"u8);
                foreach (var keyspace in run.Plan.Keyspaces)
                {
                    json.WriteStringValue(keyspace.Name);
                }

                json.WriteEndArray();
            });
        }
        else
        {
            session.Output.WriteLine($"{Summary(run)} to {name}");
        }
    }
}
