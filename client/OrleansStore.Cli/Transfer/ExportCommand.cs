using System.CommandLine;
using OrleansStore.Cli.Commands;
using OrleansStore.Cli.Inputs;
using OrleansStore.Cli.Options;
using OrleansStore.Cli.Records;
using OrleansStore.Cli.Rendering;
using OrleansStore.Cli.Sessions;
using OrleansStore.Cli.Status;
using OrleansStore.Client;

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
    private readonly Option<bool> _recordsOnly = OmittedFiles.CreateOption();
    private readonly Option<bool> _fromSurvivor = NewOption.Flag(
        "--from-survivor",
        "Export from a surviving datacenter after the majority is permanently lost. This includes writes that may never have been committed.");

    public ExportCommand(CommandRunner runner)
        : base(
            runner,
            "export",
            "Exports keyspaces and records as of one instant, as lines of JSON.\n"
                + "By default it exports all keyspaces with their policies. With --keyspace, it exports only the records of that one. "
                + "It refuses a keyspace with files, which only a backup can hold.",
            "ostore export backup.ndjson",
            "ostore export orders.ndjson --keyspace orders",
            "ostore export --prefix orders/ | gzip > orders.ndjson.gz",
            "ostore export rescued.ndjson --from-survivor --endpoints http://10.0.0.1:5101")
    {
        _range = new RangeOptions(this);
        this.AddAll(_file, _isBase64, _overwrite, _recordsOnly, _fromSurvivor);
    }

    protected override async Task<ExitCode> RunAsync(CliSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var (path, asBase64, fromSurvivor) = (arguments.GetRequiredValue(_file), arguments.GetValue(_isBase64), arguments.GetValue(_fromSurvivor));
        var range = _range.Read(arguments, asBase64);

        // This rejects a wrong keyspace name as a usage error.
        _ = session.Store;
        await using var device = path == InputFile.Standard ? null : ExportFile.TryOpenDevice(path);
        var target = path == InputFile.Standard || device is not null ? null : ExportFile.Resolve(path);
        if (File.Exists(target) && !arguments.GetValue(_overwrite))
        {
            throw new UsageException($"{path} already exists. Add --overwrite to replace it.");
        }

        await using var snapshot = fromSurvivor ? null : await OpenSnapshotAsync(session, range, cancellationToken);
        var survivor = snapshot is null ? new SurvivorSource(session, range) : null;
        var source = snapshot ?? (IExportSource)survivor!;
        var plan = await ExportPlan.CreateAsync(session, source, range, cancellationToken);
        OmittedFiles.RequireConsent(plan.WithFiles, arguments.GetValue(_recordsOnly));

        // The export of a survivor is for a new store, so it needs no id.
        var writer = new ExportWriter(plan.Describe(fromSurvivor ? null : await StoreIdentity.ReadAsync(session, cancellationToken)), asBase64);
        var records = plan.Keyspaces.ToAsyncEnumerable()
            .SelectMany(keyspace => source.ReadAsync(keyspace, cancellationToken).Select(record => record with { Source = keyspace.Name }));
        await using (var partial = target is null ? null : ExportFile.CreatePrivate(target + PartialSuffix))
        {
            var writing = writer.WriteAsync(records, partial ?? device ?? session.Host.Output);
            await new ProgressDisplay(session.Host).ShowAsync("exporting records", total: null, () => writer.Records, writing);
            partial?.Flush(flushToDisk: true);
        }

        if (target is not null)
        {
            File.Move(target + PartialSuffix, target, arguments.GetValue(_overwrite));
        }

        Report(session, plan, writer, survivor, path);
        return survivor?.LostBuckets.Count is null or 0 && !plan.LacksKeyspaces ? ExitCode.Ok : ExitCode.Unavailable;
    }

    private static async Task<SnapshotSource> OpenSnapshotAsync(CliSession session, ScanOptions range, CancellationToken cancellationToken)
    {
        try
        {
            return await SnapshotSource.OpenAsync(session, range, cancellationToken);
        }
        catch (StoreException e) when (e.Code == ErrorCode.NotUpgraded || (e.Code == ErrorCode.NotFound && session.Keyspace is null))
        {
            const string Hint = "Upgrade the store, or use the ostore of its release. --from-survivor also reads it, but not as of one instant.";
            throw new FailureException(e.Code, $"The store cannot provide a consistent export. {e.Message}", Hint);
        }
        catch (StoreException e) when (e.Code == ErrorCode.Unavailable)
        {
            if (await LostMajority.FindAsync(session, cancellationToken) is not { } lost)
            {
                throw;
            }

            throw new FailureException(
                e.Code,
                $"Nothing was exported, because a majority of datacenters is lost: {lost}.",
                "If they cannot return, run `ostore backup rescue`, or add --from-survivor. Both may lack the last writes, and include uncommitted ones.");
        }
    }

    private static void Report(CliSession session, ExportPlan plan, ExportWriter writer, SurvivorSource? survivor, string path)
    {
        var summary = $"exported {writer.Records} records with {writer.ValueBytes} bytes of values" + plan.Keyspaces switch
        {
            [{ IsDefault: true }] => "",
            [var only] => $" from the keyspace {only.Name}",
            var all => $" from {all.Count} keyspaces",
        };
        if (path == InputFile.Standard)
        {
            // Records go to standard output, messages about them to standard error.
            session.Notify(summary);
        }
        else
        {
            var (lostBuckets, names) = (survivor?.LostBuckets.Values.Sum() ?? 0, plan.Keyspaces.Select(static keyspace => keyspace.Name));
            session.WriteResult(
                new(path, writer.Records, writer.ValueBytes, survivor is not null, lostBuckets, writer.LeasedRecords, names),
                TransferJson.Default.ExportOutput,
                $"{summary} to {path}");
        }

        if (survivor is not null)
        {
            WarnAboutGaps(session, plan, writer, survivor);
        }
    }

    private static void WarnAboutGaps(CliSession session, ExportPlan plan, ExportWriter writer, SurvivorSource survivor)
    {
        session.Notify(
            "These records come from the log of a surviving datacenter. The last writes before the others were lost may be missing, and writes "
            + "that were never acknowledged may be included. To recover, start a new store and load them with `ostore import`. "
            + $"It gets no files{(writer.LeasedRecords > 0 ? $", and none of the {writer.LeasedRecords} records with a lease" : "")}. "
            + "`ostore backup rescue` saves those too.");
        foreach (var (keyspace, buckets) in survivor.LostBuckets)
        {
            session.Notify($"ostore: {buckets} buckets of the keyspace {keyspace} were skipped, because no datacenter that has them can be reached.");
        }

        if (plan.LacksKeyspaces)
        {
            session.Notify("ostore: No datacenter returned the list of keyspaces, so only the keyspace default was exported. Export others with --keyspace.");
        }
    }
}
