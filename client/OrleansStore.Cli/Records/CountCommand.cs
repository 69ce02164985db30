using System.CommandLine;
using OrleansStore.Cli.Commands;
using OrleansStore.Cli.Options;
using OrleansStore.Cli.Sessions;
using OrleansStore.Client;

namespace OrleansStore.Cli.Records;

/// <summary><c>ostore count</c></summary>
internal sealed class CountCommand : CliCommand
{
    private readonly RangeOptions _range;
    private readonly ReadStateOptions _state;
    private readonly Option<bool> _isBase64 = NewOption.Flag("--key-base64", "Read the prefix, --start and --end as base64 or base64url.");

    public CountCommand(CommandRunner runner)
        : base(
            runner,
            "count",
            "Counts records without reading them.\nIf the keys share a bucket, the JSON output also has the revision of the count.",
            "ostore count orders/",
            "ostore count --start a --end n",
            "ostore count '{cart-7}/' --output json")
    {
        _range = new RangeOptions(this, takesPrefix: true);
        Options.Add(_isBase64);
        _state = new ReadStateOptions(this);
    }

    protected override async Task<ExitCode> RunAsync(CliSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var range = _state.Read(arguments, _range.Read(arguments, arguments.GetValue(_isBase64)));
        var (count, revision) = await session.Store.CountAsync(range, cancellationToken);
        session.WriteResult(new CountOutput(count, revision?.Value), RecordJson.Default.CountOutput, [$"{count}"]);
        return ExitCode.Ok;
    }
}
