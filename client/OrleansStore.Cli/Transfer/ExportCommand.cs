using System.CommandLine;
using OrleansStore.Cli.Commands;
using OrleansStore.Cli.Inputs;
using OrleansStore.Cli.Keys;
using OrleansStore.Cli.Options;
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
        Description = "The file to write, or - for standard output. Until the export is complete, the file is named FILE.partial.",
        DefaultValueFactory = _ => InputFile.Standard,
    };

    private readonly RangeOptions _range;
    private readonly Option<bool> _isBase64 = NewOption.Flag(
        "--key-base64", "Read --prefix, --start and --end as base64, and write keys in base64, as \"keyBase64\".");

    private readonly Option<bool> _overwrite = NewOption.Flag("--overwrite", "Replace the file if it exists.");
    private readonly Option<bool> _fromSurvivor = NewOption.Flag(
        "--from-survivor",
        "Export from a surviving datacenter after the majority is permanently lost. This includes writes that may never have been committed.");

    public ExportCommand(CommandRunner runner)
        : base(
            runner,
            "export",
            "Exports keyspaces and records as lines of JSON.\n"
                + "By default it exports all keyspaces with their policies. With --keyspace, it exports only the records of that one. "
                + "Files are not exported. "
                + "An export is not a snapshot: a record that changes during the export appears with its old or its new value.",
            "ostore export backup.ndjson",
            "ostore export orders.ndjson --keyspace orders",
            "ostore export --prefix orders/ | gzip > orders.ndjson.gz",
            "ostore export rest.ndjson --start orders/17%00 --overwrite",
            "ostore export rescued.ndjson --from-survivor --endpoints http://10.0.0.1:5101")
    {
        _range = new RangeOptions(this);
        this.AddAll(_file, _isBase64, _overwrite, _fromSurvivor);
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
        var hasAllKeys = options is { Prefix.IsEmpty: true, Start.IsEmpty: true, End.IsEmpty: true };
        var run = new ExportRun(await ExportPlan.CreateAsync(session, options, cancellationToken), session.StoreIn, options, asBase64)
        {
            Fronts = hasAllKeys && session.Namespace is null ? new FrontRecordReader(session.Connection) : null,
        };
        if (path == InputFile.Standard)
        {
            await RunAsync(session, run, session.Host.Output, "standard output", asBase64, cancellationToken);

            // Records go to standard output, messages about them to standard error.
            session.Notify(Summary(run));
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

        WarnAboutGaps(session, run);
        if (hasAllKeys && !run.IsFromSurvivor)
        {
            await OmittedFiles.WarnAsync(session, run.Plan, cancellationToken);
        }

        return (fromSurvivor || !run.IsFromSurvivor) && run.LostBuckets.Count == 0 && !run.Plan.LacksKeyspaces ? ExitCode.Ok : ExitCode.Unavailable;
    }

    private static void WarnAboutGaps(CliSession session, ExportRun run)
    {
        if (run.LeasedRecords > 0)
        {
            session.Notify($"ostore: {run.LeasedRecords} records belong to leases. Leases are not exported, so an import restores these records only while "
                + "their lease still exists in the same keyspace.");
        }

        if (run.IsFromSurvivor)
        {
            session.Notify(
                "These records come from the log of a surviving datacenter. The last writes before the others were lost may be missing, and writes "
                + "that were never acknowledged may be included. To recover, start a new store and load them with `ostore import`.");
        }

        foreach (var (keyspace, buckets) in run.LostBuckets)
        {
            session.Notify($"ostore: {buckets} buckets of the keyspace {keyspace} were skipped, because no datacenter that has them can be reached.");
        }

        if (run.Plan.LacksKeyspaces)
        {
            session.Notify("ostore: No datacenter returned the list of keyspaces, so only the keyspace default was exported. Export others with --keyspace.");
        }
    }

    private static async Task ReplaceAsync(
        CliSession session, ExportRun run, string path, bool asBase64, bool overwrite, bool keepsOld, CancellationToken cancellationToken)
    {
        var target = ExportFile.Resolve(path);
        var exists = File.Exists(target);
        if (exists && !overwrite)
        {
            throw new UsageException($"{path} already exists. Add --overwrite to replace it.");
        }

        var partial = target + PartialSuffix;
        await using (var file = File.Create(partial))
        {
            await RunAsync(session, run, file, partial, asBase64, cancellationToken);
            file.Flush(flushToDisk: true);
        }

        if (exists && keepsOld && (run.IsFromSurvivor || run.Plan.LacksKeyspaces))
        {
            // The user did not ask for a possibly incomplete export, and the existing file may be a better backup.
            Report(session, run, partial);
            session.Notify($"ostore: {path} was not replaced. The exported records are in {partial}.");
            return;
        }

        File.Move(partial, target, overwrite);
        Report(session, run, path);
    }

    private static async Task RunAsync(CliSession session, ExportRun run, Stream output, string name, bool asBase64, CancellationToken cancellationToken)
    {
        try
        {
            await new ProgressDisplay(session.Host).ShowAsync("exporting records", total: null, () => run.Records, run.RunAsync(output, cancellationToken));
        }
        catch (StoreException e) when (e.Code == ErrorCode.Unavailable && !run.IsFromSurvivor)
        {
            if (await LostMajority.FindAsync(session, cancellationToken) is not { } lost)
            {
                ExplainHowToContinue(session, run, name, asBase64);
                throw;
            }

            session.Notify($"ostore: A majority of datacenters is lost: {lost}. Linearizable reads are not possible, "
                + "so the records of the survivor are exported instead, as with --from-survivor.");
            run.SwitchToSurvivor();
            await RunAsync(session, run, output, name, asBase64, cancellationToken);
        }
        catch (Exception e) when (e is StoreException or OperationCanceledException)
        {
            ExplainHowToContinue(session, run, name, asBase64);
            throw;
        }
    }

    private static void ExplainHowToContinue(CliSession session, ExportRun run, string name, bool asBase64)
    {
        session.Notify($"ostore: The export stopped after {run.Records} records, which are in {name}.");
        if (run.Plan.HasFrame)
        {
            session.Notify($"It stopped in the keyspace {run.Keyspace.Name}. Export again, or export each keyspace on its own with --keyspace.");
        }
        else if (run.LastKey is { } last)
        {
            var next = ExportRun.After(last);
            var start = asBase64 ? Convert.ToBase64String(next) : KeyText.Encode(next);
            session.Notify($"To continue, export to another file with the same options and --start {ShellText.Quote(start)}.");
        }
    }

    private static string Summary(ExportRun run) => $"exported {run.Records} records with {run.ValueBytes} bytes of values" + run.Plan.Keyspaces switch
    {
        [{ IsDefault: true }] => "",
        [var only] => $" from the keyspace {only.Name}",
        var all => $" from {all.Count} keyspaces",
    };

    private static void Report(CliSession session, ExportRun run, string name) => session.WriteResult(
        new(name, run.Records, run.ValueBytes, run.IsFromSurvivor, run.LostBuckets.Values.Sum(), run.LeasedRecords, run.Plan.Keyspaces.Select(k => k.Name)),
        TransferJson.Default.ExportOutput,
        $"{Summary(run)} to {name}");
}
