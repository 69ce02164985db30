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
    private readonly Option<bool> _descending = NewOption.Flag("--descending", "Begin with the highest key. --start remains the lower bound.");
    private readonly Option<bool> _values = NewOption.Flag("--values", "Also print the start of each value. JSON output has the whole value, in base64.");
    private readonly Option<bool> _keysOnly = NewOption.Flag("--keys-only", "Print only the keys, one per line. Unprintable bytes are percent-encoded.");
    private readonly Option<bool> _isBase64 = NewOption.Flag("--key-base64", "Read the prefix, --start and --end as base64 or base64url.");
    private readonly ReadStateOptions _state;

    public ScanCommand(CommandRunner runner)
        : base(
            runner,
            "scan",
            "Lists records in key order.",
            "ostore scan orders/",
            "ostore scan orders/ --descending --limit 10",
            "ostore scan --start a --end n --limit 20 --values",
            "ostore scan --keys-only --prefix photos/",
            "ostore scan --values --output json")
    {
        Aliases.Add("ls");
        _range = new RangeOptions(this, takesPrefix: true);
        this.AddAll(_limit, _descending, _values, _keysOnly, _isBase64);
        _state = new ReadStateOptions(this);
    }

    protected override async Task<ExitCode> RunAsync(CliSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var withValues = arguments.GetValue(_values);
        var keysOnly = arguments.GetValue(_keysOnly);
        if (withValues && keysOnly)
        {
            throw new UsageException("Give only one of --values and --keys-only.");
        }

        var range = _state.Read(arguments, _range.Read(arguments, arguments.GetValue(_isBase64))) with { Descending = arguments.GetValue(_descending) };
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
