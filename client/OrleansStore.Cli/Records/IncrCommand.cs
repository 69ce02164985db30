using System.CommandLine;
using OrleansStore.Cli.Commands;
using OrleansStore.Cli.Keys;
using OrleansStore.Cli.Options;
using OrleansStore.Cli.Sessions;
using OrleansStore.Client;

namespace OrleansStore.Cli.Records;

/// <summary><c>ostore incr</c></summary>
internal sealed class IncrCommand : CliCommand
{
    private readonly KeyArgument _key;
    private readonly Option<long?> _by = NewOption.Number<long>("--by", "N", "The amount to add. It may be negative. Default: 1.");
    private readonly Option<long?> _min = NewOption.Number<long>("--min", "N", "If the result would be below this, change nothing and exit with 4.");
    private readonly Option<long?> _max = NewOption.Number<long>("--max", "N", "If the result would be above this, change nothing and exit with 4.");
    private readonly Option<TimeSpan?> _timeToLive = DurationOption.CreateTimeToLive(
        "If the record does not exist yet, delete it after this time. An existing record keeps its expiry.");
    private readonly Option<string?> _id = WriteReport.CreateIdOption();

    public IncrCommand(CommandRunner runner)
        : base(
            runner,
            "incr",
            "Atomically adds to the number in a record, and prints the new value.\nA missing record counts as 0.",
            "ostore incr visits",
            "ostore incr stock/4711 --by -1 --min 0",
            "ostore incr requests/alice --max 100 --ttl 1m",
            "ostore incr visits --idempotency-key request-17")
    {
        _key = new KeyArgument(this);
        this.AddAll(_by, _min, _max, _timeToLive, _id);
    }

    protected override async Task<ExitCode> RunAsync(CliSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var key = _key.Read(arguments);
        var (min, max) = (arguments.GetValue(_min) ?? long.MinValue, arguments.GetValue(_max) ?? long.MaxValue);
        if (min > max)
        {
            throw new UsageException($"--min is {min}, which is above --max {max}.");
        }

        var report = new WriteReport(session, key, arguments.GetValue(_id));
        var outcome = await report.RunAsync(
            options => session.Store.IncrementAsync(
                key, arguments.GetValue(_by) ?? 1, min, max, options with { TimeToLive = arguments.GetValue(_timeToLive) }, cancellationToken),
            cancellationToken);

        // The new value is printed alone on its line, so that scripts can read it.
        return outcome?.Match(
            applied => report.Applied(applied, new(Value: applied.Number), $"{applied.Number}"),
            failed => report.PreconditionFailed(failed, $"The new value of {KeyText.Show(key)} would be outside its bounds.")) ?? report.Unknown();
    }
}
