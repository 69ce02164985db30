using System.CommandLine;
using OrleansStore.Cli.Commands;
using OrleansStore.Cli.Options;
using OrleansStore.Cli.Sessions;

namespace OrleansStore.Cli.Records;

/// <summary><c>ostore scan</c></summary>
internal sealed class ScanCommand : CliCommand
{
    private readonly RangeOptions _range;
    private readonly Option<int?> _limit = CountOption.CreateOptional("--limit", "End after this many records. Default: all.", 1, int.MaxValue);
    private readonly Option<bool> _values = new("--values") { Description = "With values: their beginning as text, or all of them in base64 in JSON." };
    private readonly Option<bool> _keysOnly = new("--keys-only") { Description = "One key a line, percent-encoded where it cannot be seen, and nothing else." };
    private readonly Option<bool> _isBase64 = new("--key-base64") { Description = "Prefix, start and end are given in base64 (or base64url)." };

    private readonly Option<DateTimeOffset?> _at = TimeOption.Create("--at", "The records as they were at this time, as far as the history reaches back.");

    private readonly DefaultedOption<ReadConsistency> _consistency = ChoiceOf<ReadConsistency>.Option(
        "--consistency",
        "What the scan may miss. eventual and uncommitted take what the datacenter at hand has, also without a majority; uncommitted also what may never have been committed.",
        ReadConsistency.Linearizable);

    private readonly StalenessOption _staleness;

    public ScanCommand(CommandRunner runner)
        : base(
            runner,
            "scan",
            "Lists records in the order of their keys, as they come.",
            "ostore scan orders/",
            "ostore scan --start a --end n --limit 20 --values",
            "ostore scan --keys-only --prefix photos/",
            "ostore scan --values --output json")
    {
        Aliases.Add("ls");
        _range = new RangeOptions(this, takesPrefix: true);
        Options.Add(_limit);
        Options.Add(_values);
        Options.Add(_keysOnly);
        Options.Add(_isBase64);
        Options.Add(_at);
        Options.Add(_consistency);
        _staleness = new StalenessOption(this);
    }

    protected override async Task<ExitCode> RunAsync(CliSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var withValues = arguments.GetValue(_values);
        var keysOnly = arguments.GetValue(_keysOnly);
        if (withValues && keysOnly)
        {
            throw new UsageException("Give only one of --values and --keys-only.");
        }

        var (consistency, maxStaleness) = (_consistency.Read(arguments), _staleness.Read(arguments));
        if (maxStaleness is not null && _consistency.IsGiven(arguments) && consistency != ReadConsistency.Bounded)
        {
            throw new UsageException("--max-stale goes with --consistency bounded only.");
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

        session.Tell($"ostore: {listing.LostBuckets} buckets are not in it: no datacenter that has them can be reached.");
        return ExitCode.Unavailable;
    }
}
