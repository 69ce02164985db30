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
    private readonly LifetimeOptions _lifetime = new();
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
        this.AddAll([_contentType, .. _lifetime.All, _id]);
    }

    protected override async Task<ExitCode> RunAsync(CliSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var key = _key.Read(arguments);
        var condition = _condition.Read(arguments);
        var value = await _value.ReadAsync(session, arguments, cancellationToken);
        var timeToLive = _lifetime.ReadTimeToLive(arguments);
        var report = new WriteReport(session, key, arguments.GetValue(_id));
        var outcome = await report.RunAsync(
            options => session.Store.PutAsync(
                key, value, condition, arguments.GetValue(_contentType),
                options with { TimeToLive = timeToLive, Lease = _lifetime.ReadLease(arguments) }, cancellationToken),
            cancellationToken);
        var present = await report.FindPresentAsync(outcome, cancellationToken);
        return outcome?.Match(
            applied => report.Changed(applied, applied.Operations is [OperationOutcome.Created] ? "created" : "replaced"),
            failed => report.PreconditionFailed(failed, $"The condition on {KeyText.Show(key)} does not hold.", present)) ?? report.Unknown();
    }
}
