using System.CommandLine;
using OrleansStore.Cli.Commands;
using OrleansStore.Cli.Documents;
using OrleansStore.Cli.GrainState;
using OrleansStore.Cli.Inputs;
using OrleansStore.Cli.Options;
using OrleansStore.Cli.Rendering;
using OrleansStore.Cli.Sessions;

namespace OrleansStore.Cli.Transfer;

/// <summary><c>ostore import</c></summary>
internal sealed class ImportCommand : CliCommand
{
    private const int MaxCallers = 1024;

    private readonly AdoNetOptions _adoNet = new();
    private readonly Argument<string?> _file = new("file") { Description = "The file to read, or - for standard input.", Arity = ArgumentArity.ZeroOrOne };
    private readonly Option<string?> _collection = NewOption.Text(
        "--collection", "NAME", "Import the file as documents of this collection. It has JSON Lines, or a JSON array of objects.");

    private readonly Option<string?> _id = NewOption.Text(
        "--id", "MEMBER", "With --collection: the member that has the id of each document, as a string or a number. Dots lead into nested objects.");

    private readonly Option<int?> _skip = CountOption.CreateOptional(
        "--skip", "Skip this many lines at the start, to continue a failed import. The failed import reports the number.", 0, int.MaxValue);

    private readonly Option<bool> _ifAbsent = NewOption.Flag("--if-absent", "Do not overwrite existing records.");
    private readonly Option<bool> _withJobs = NewOption.Flag(
        "--with-jobs", "Import jobs and schedules even with --if-absent, or into the keyspace that they came from. Completed jobs run again.");

    private readonly Option<int?> _expect = CountOption.CreateOptional(
        "--expect", "Exit with 1 unless the file contains exactly this many records. The export reports the number.", 0, int.MaxValue);

    private readonly DefaultedOption<int> _callers = CountOption.Create("--callers", "The number of concurrent batches of writes.", 16, 1, MaxCallers);
    private readonly DefaultedOption<ImportFormat> _format = ChoiceOf<ImportFormat>.Option(
        "--format",
        "The file format: ndjson (ostore export), ndjson-text (values are plain text), consul (consul kv export) or etcd (etcdctl get -w json).",
        ImportFormat.Auto);

    private readonly Option<string?> _from = NewOption.Text(
        "--from", "NAME", "Import only this keyspace of an export, or this namespace of a Consul export. Use --keyspace to choose the destination.");

    private readonly Option<bool> _allowPartial = NewOption.Flag("--allow-partial", "Accept a file that contains only part of an export.");
    private readonly Option<TimeSpan?> _leaseTtl = DurationOption.CreateOptional(
        "--lease-ttl", "The time to live of keys that had a lease in etcd or a session in Consul.", TimeSpan.FromSeconds(1), StoreLimits.MaxTimeToLive);
    private readonly Option<bool> _defaultPlacement = NewOption.Flag(
        "--default-placement", "Ignore the datacenters that the file names for its keyspaces, and let the store choose.");

    private readonly Option<bool> _noAdvance = NewOption.Flag(
        "--no-advance-revisions", "Do not advance revisions and fencing tokens above those of the exported store.");

    public ImportCommand(CommandRunner runner)
        : base(
            runner,
            "import",
            "Imports an export of ostore, Consul or etcd, JSON documents, or the grain state of Orleans.\n"
                + "Missing keyspaces are created. If the import fails, it reports the line and how to continue. It waits for the indexes of imported "
                + "collections. If a collection refuses documents, it lists them, imports the rest and exits with 1.",
            "ostore import backup.ndjson",
            "ostore import backup.ndjson --skip 120000 --expect 500000",
            "ostore import backup.ndjson --from orders --keyspace orders-copy",
            "ostore import - --if-absent < backup.ndjson",
            "ostore import users.jsonl --collection users --id email",
            "ostore import consul.json --format consul",
            "ostore import --from-adonet 'Host=127.0.0.1;Database=orleans;Username=postgres' --provider Default") =>
        this.AddAll(
        [
            _file, _collection, _id, _skip, _ifAbsent, _withJobs, _expect, _callers, _format, _from, _allowPartial, _leaseTtl, _defaultPlacement, _noAdvance,
            .. _adoNet.All,
        ]);

    protected override async Task<ExitCode> RunAsync(CliSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var options = ReadOptions(arguments, session.Host.Time.GetUtcNow());
        if (_adoNet.Read(arguments, sharedOption: _callers) is { } source)
        {
            return await new AdoNetImport(session, source, options.Callers).RunAsync(cancellationToken);
        }

        var path = arguments.GetValue(_file) ?? throw new UsageException("The file is missing. Give its path, or - to read standard input.");

        // This rejects a wrong keyspace name or lock token as a usage error, before the file is read.
        _ = session.Store;
        var documents = ReadDocumentOptions(arguments);
        await using var file = InputFile.Open(session, path);
        return documents is null
            ? await ImportAsync(session, file, options, arguments.GetValue(_expect), cancellationToken)
            : await new DocumentImport(session, documents).RunAsync(file, cancellationToken);
    }

    /// <summary>Imports a file, and reports the result.</summary>
    public static async Task<ExitCode> ImportAsync(CliSession session, Stream file, ImportOptions options, int? expected, CancellationToken cancellationToken)
    {
        var input = await OpenAsync(file, options, cancellationToken);
        var targets = new ImportTargets(session, options);
        using var run = new ImportRun(
            targets, options, session.Host.Time, refusal => session.Notify($"not imported: {input.Unit} {refusal.Line}: {refusal.Error.Message}"));
        try
        {
            var work = run.RunAsync(input, cancellationToken);
            await new ProgressDisplay(session.Host).ShowAsync("importing records", total: null, () => run.Done, work);
            var tally = await work;
            var report = new ImportReport(session, tally, input, targets);
            report.Write();
            if (tally.Failure is { } failure)
            {
                return await report.ExplainAsync(failure);
            }

            var exit = Check(session, tally, options, expected);
            return await targets.AwaitIndexesAsync(cancellationToken) ? exit : ExitCode.Failed;
        }
        finally
        {
            await targets.Keyspaces.SetQuotasAsync();
        }
    }

    private static async Task<ImportSource> OpenAsync(Stream file, ImportOptions options, CancellationToken cancellationToken)
    {
        try
        {
            return await ImportSource.OpenAsync(file, options, cancellationToken);
        }
        catch (ImportFileException e)
        {
            throw new FailureException(new Failure(ExitCode.Failed, "bad-file", e.Message, "Nothing was imported."));
        }
    }

    private static ExitCode Check(CliSession session, ImportTally tally, ImportOptions options, int? expected)
    {
        var problem = !tally.IsComplete ? $"Some of the {tally.Records} records are not accounted for. This is a bug in ostore."
            : expected is { } count && count != tally.Records ? $"The file holds {tally.Records} records, not the {count} that were expected."
            : options.From is { } from && tally.Records > 0 && tally[ImportOutcome.NotSelected] == tally.Records ? $"The file has no records of {from}."
            : tally[ImportOutcome.Refused] is > 0 and var refused ? $"{refused} documents were not imported, because their collection refused them."
            : null;
        if (problem is not null)
        {
            session.Notify($"ostore: {problem}");
        }

        return problem is null ? ExitCode.Ok : ExitCode.Failed;
    }

    private DocumentImportOptions? ReadDocumentOptions(ParseResult arguments)
    {
        if (arguments.GetValue(_collection) is not { } collection)
        {
            arguments.Refuse("without --collection", _id);
            return null;
        }

        arguments.Refuse("with --collection", _skip, _withJobs, _callers, _format, _from, _allowPartial, _leaseTtl, _defaultPlacement, _noAdvance);
        return arguments.GetValue(_id) is { Length: > 0 } member
            ? new(collection, member, arguments.GetValue(_ifAbsent), arguments.GetValue(_expect))
            : throw new UsageException("--collection needs --id, the member that has the id of each document.");
    }

    private ImportOptions ReadOptions(ParseResult arguments, DateTimeOffset now) => new()
    {
        Format = _format.Read(arguments),
        Callers = _callers.Read(arguments),
        Skip = arguments.GetValue(_skip) ?? 0,
        OnlyIfAbsent = arguments.GetValue(_ifAbsent),
        WithJobs = arguments.GetValue(_withJobs),
        From = arguments.GetValue(_from),
        AllowsPartial = arguments.GetValue(_allowPartial),
        LeasesEnd = arguments.GetValue(_leaseTtl) is { } timeToLive ? new WallTime((now + timeToLive).ToUnixTimeMilliseconds()) : null,
        UsesDefaultPlacement = arguments.GetValue(_defaultPlacement),
        AdvancesRevisions = !arguments.GetValue(_noAdvance),
    };
}
