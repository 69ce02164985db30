using System.CommandLine;
using OrleansStore.Cli.Commands;
using OrleansStore.Cli.Keys;
using OrleansStore.Cli.Options;
using OrleansStore.Cli.Sessions;

namespace OrleansStore.Cli.Records;

/// <summary><c>ostore put</c></summary>
internal sealed class PutCommand : CliCommand
{
    private readonly KeyArgument _key;
    private readonly ValueSource _value;
    private readonly Option<string?> _contentType = NewOption.Text("--content-type", "TYPE", "The content type to store with the value, in printable ASCII.");
    private readonly Option<TimeSpan?> _timeToLive = DurationOption.CreateTimeToLive(
        "Delete the record after this time, such as 30s, 10m or 7d, or never. Default: the keyspace's default time to live, if it has one.");

    private readonly Option<LeaseId?> _lease = NewOption.Parsed<LeaseId?>(
        "--lease",
        "LEASE",
        "Attach the record to this lease. It is deleted when the lease ends.",
        "an id that `ostore lease grant` has printed",
        static text => LeaseId.TryParse(text, out var lease) ? lease : null);

    private readonly ConditionOptions _condition;
    private readonly Option<string?> _id = WriteReport.CreateIdOption();

    public PutCommand(CommandRunner runner)
        : base(
            runner,
            "put",
            "Creates or replaces a record.\nWhen the command succeeds, the record is on disk in a majority of datacenters.",
            "ostore put greeting 'hello, world'",
            "ostore put orders/17 --file order.json --content-type application/json",
            "ostore put greeting - --if-revision 7 < greeting.txt",
            "ostore put lock-holder me --if-absent",
            "ostore put sessions/4711 alice --ttl 30m",
            "ostore put services/api/1 10.0.0.7 --lease 5f1c0d2e9b7a4c3d8e6f1a2b3c4d5e6f",
            "ostore put orders/17 '1 piano' --idempotency-key order-17")
    {
        Aliases.Add("set");
        _key = new KeyArgument(this);
        _value = new ValueSource(this);
        _condition = new ConditionOptions(this, canBeAbsent: true);
        this.AddAll(_contentType, _timeToLive, _lease, _id);
    }

    protected override async Task<ExitCode> RunAsync(CliSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var key = _key.Read(arguments);
        var condition = _condition.Read(arguments);
        var value = await _value.ReadAsync(session, arguments, cancellationToken);
        var timeToLive = arguments.GetValue(_timeToLive);
        var report = new WriteReport(session, key, arguments.GetValue(_id));
        var outcome = await report.RunAsync(
            options => session.Store.PutAsync(
                key, value, condition, arguments.GetValue(_contentType),
                options with { TimeToLive = timeToLive, Lease = arguments.GetValue(_lease) }, cancellationToken),
            cancellationToken);
        var present = await report.FindPresentAsync(outcome, cancellationToken);
        return outcome?.Match(
            applied => report.Changed(applied, applied.Operations is [OperationOutcome.Created] ? "created" : "replaced"),
            failed => report.PreconditionFailed(failed, $"The condition on {KeyText.Show(key)} does not hold.", present)) ?? report.Unknown();
    }
}
