using System.CommandLine;
using OrleansStore.Cli.Commands;
using OrleansStore.Cli.Options;
using OrleansStore.Cli.Sessions;

namespace OrleansStore.Cli.Records;

/// <summary><c>ostore scan</c></summary>
internal sealed class ScanCommand : CliCommand
{
    private readonly RangeOptions _range;
    private readonly Option<int?> _limit = CountOption.CreateOptional("--limit", "Stop after this many records. Default: no limit.", 1, int.MaxValue);
    private readonly Option<bool> _values = NewOption.Flag("--values", "Also print the start of each value. JSON output has the whole value, in base64.");
    private readonly Option<bool> _keysOnly = NewOption.Flag("--keys-only", "Print only the keys, one per line. Unprintable bytes are percent-encoded.");
    private readonly Option<bool> _isBase64 = NewOption.Flag("--key-base64", "Read the prefix, --start and --end as base64 or base64url.");
    private readonly Option<DateTimeOffset?> _at = TimeOption.Create("--at", "List the records as they were at this time. The history must reach back to it.");
    private readonly Option<TimeSpan?> _maxStale = FreshnessOptions.CreateMaxStale();
    private readonly DefaultedOption<ReadConsistency> _consistency = ChoiceOf<ReadConsistency>.Option(
        "--consistency",
        "How fresh the records must be. With eventual, the nearest datacenter serves the scan, even without a majority. "
            + "With uncommitted, it also includes writes that may never have been committed.",
        ReadConsistency.Linearizable);

    public ScanCommand(CommandRunner runner)
        : base(
            runner,
            "scan",
            "Lists records in key order.",
            "ostore scan orders/",
            "ostore scan --start a --end n --limit 20 --values",
            "ostore scan --keys-only --prefix photos/",
            "ostore scan --values --output json")
    {
        Aliases.Add("ls");
        _range = new RangeOptions(this, takesPrefix: true);
        this.AddAll(_limit, _values, _keysOnly, _isBase64, _at, _consistency, _maxStale);
    }

    protected override async Task<ExitCode> RunAsync(CliSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var withValues = arguments.GetValue(_values);
        var keysOnly = arguments.GetValue(_keysOnly);
        if (withValues && keysOnly)
        {
            throw new UsageException("Give only one of --values and --keys-only.");
        }

        var (consistency, maxStaleness) = (_consistency.Read(arguments), arguments.GetValue(_maxStale));
        if (maxStaleness is not null && arguments.Has(_consistency) && consistency != ReadConsistency.Bounded)
        {
            throw new UsageException("--max-stale can only be used with --consistency bounded.");
        }

        var range = _range.Read(arguments, arguments.GetValue(_isBase64)) with
        {
            Consistency = maxStaleness is null ? consistency : ReadConsistency.Bounded,
            MaxStaleness = maxStaleness,
            At = arguments.GetValue(_at),
        };
        var listing = new RecordListing(withValues, keysOnly, arguments.GetValue(_limit));
        await listing.WriteAsync(session, range, cancellationToken);
        if (listing.LostBuckets == 0)
        {
            return ExitCode.Ok;
        }

        session.Notify($"ostore: {listing.LostBuckets} buckets were skipped, because no datacenter that has them can be reached.");
        return ExitCode.Unavailable;
    }
}
