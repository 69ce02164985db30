using System.CommandLine;
using System.Globalization;
using OrleansStore.Cli.Commands;
using OrleansStore.Cli.Keys;
using OrleansStore.Cli.Sessions;
using OrleansStore.Client;

namespace OrleansStore.Cli.Records;

/// <summary><c>ostore incr</c></summary>
internal sealed class IncrCommand : CliCommand
{
    private readonly KeyArgument _key;
    private readonly Option<long> _by = new("--by") { Description = "What to add; may be negative.", HelpName = "N", DefaultValueFactory = static _ => 1 };
    private readonly Option<long?> _min = new("--min") { Description = "Change nothing and end with 4 where less would come of it.", HelpName = "N" };
    private readonly Option<long?> _max = new("--max") { Description = "Change nothing and end with 4 where more would come of it.", HelpName = "N" };
    private readonly WriteIdOption _id;

    public IncrCommand(CommandRunner runner)
        : base(
            runner,
            "incr",
            "Adds to the number that a record holds, and writes the sum. A missing record counts as 0.",
            "ostore incr visits",
            "ostore incr stock/4711 --by -1 --min 0",
            "ostore incr visits --idempotency-key request-17")
    {
        _key = new KeyArgument(this);
        Options.Add(_by);
        Options.Add(_min);
        Options.Add(_max);
        _id = new WriteIdOption(this);
    }

    protected override async Task<ExitCode> RunAsync(CliSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var key = _key.Read(arguments);
        var (min, max) = (arguments.GetValue(_min) ?? long.MinValue, arguments.GetValue(_max) ?? long.MaxValue);
        if (min > max)
        {
            throw new UsageException("--min is above --max.");
        }

        var report = new WriteReport(session, json => json.WriteString("key"u8, KeyText.Encode(key)), key, _id.Read(arguments, session.Host.Time));
        var outcome = await report.RunAsync(
            options => session.Store.IncrementAsync(key, arguments.GetValue(_by), min, max, options, cancellationToken), cancellationToken);
        return outcome.Match(
            applied => TellSum(session, report, applied),
            failed => report.PreconditionFailed(failed, $"The number of {KeyText.Show(key)} would leave its bounds."),
            report.Unknown);
    }

    // The sum is printed alone on its line, so that scripts can read it.
    private static ExitCode TellSum(CliSession session, WriteReport report, WriteOutcome.Applied applied)
    {
        if (session.IsJson)
        {
            return report.Applied(applied, string.Empty, json => json.WriteNumber("value"u8, applied.Number!.Value));
        }

        session.Output.WriteLine(applied.Number!.Value.ToString(CultureInfo.InvariantCulture));
        return ExitCode.Ok;
    }
}
