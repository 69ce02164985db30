using System.CommandLine;
using OrleansStore.Cli.Commands;
using OrleansStore.Cli.Keys;
using OrleansStore.Cli.Leases;
using OrleansStore.Cli.Options;
using OrleansStore.Cli.Sessions;

namespace OrleansStore.Cli.Records;

/// <summary><c>ostore put</c></summary>
internal sealed class PutCommand : CliCommand
{
    private readonly KeyArgument _key;
    private readonly ValueSource _value;
    private readonly Option<string?> _contentType = new("--content-type")
    {
        Description = "The content type kept with the value, printable ASCII.",
        HelpName = "TYPE"
    };
    private readonly Option<TimeSpan?> _timeToLive = new("--ttl")
    {
        Description = "How long the record stays, as 500ms, 30s, 10m, 24h or 7d, or never to keep it. Default: the keyspace's default time to live, or never.",
        HelpName = "TIME",
        CustomParser = static result =>
        {
            var text = result.Tokens[0].Value;
            if (DurationOption.TryParseTimeToLive(text, out var value))
            {
                return value;
            }

            result.AddError($"--ttl is '{text}'; it must be a time of at least 1ms, as 500ms, 30s, 10m, 24h or 7d; or never.");
            return null;
        },
    };

    private readonly LeaseOption _lease = new("--lease", "The lease that the record belongs to: it ends with it.");
    private readonly ConditionOptions _condition;
    private readonly WriteIdOption _id;

    public PutCommand(CommandRunner runner)
        : base(
            runner,
            "put",
            "Creates or replaces a record. Once it is told, it is on the disks of a majority of datacenters.",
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
        Options.Add(_contentType);
        Options.Add(_timeToLive);
        Options.Add(_lease);
        _condition = new ConditionOptions(this, canBeAbsent: true);
        _id = new WriteIdOption(this);
    }

    protected override async Task<ExitCode> RunAsync(CliSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var key = _key.Read(arguments);
        var condition = _condition.Read(arguments);
        var value = await _value.ReadAsync(session, arguments, cancellationToken);
        var timeToLive = arguments.GetValue(_timeToLive);
        var report = new WriteReport(session, json => json.WriteString("key"u8, KeyText.Encode(key)), key, _id.Read(arguments, session.Host.Time));
        var outcome = await report.RunAsync(
            options => session.Store.PutAsync(
                key, value, condition, arguments.GetValue(_contentType),
                options with { TimeToLive = timeToLive, Lease = arguments.GetValue(_lease) }, cancellationToken),
            cancellationToken);
        var present = await report.FindPresentAsync(outcome, cancellationToken);
        return outcome.Match(
            applied =>
            {
                var fate = applied.Operations is [OperationOutcome.Created] ? "created" : "replaced";
                return report.Applied(applied, $"{fate} {KeyText.Show(key)}", json => json.WriteString("operation"u8, fate));
            },
            failed => report.PreconditionFailed(failed, $"The condition on {KeyText.Show(key)} does not hold.", present),
            report.Unknown);
    }
}
