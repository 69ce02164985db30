using System.CommandLine;
using OrleansStore.Cli.Commands;
using OrleansStore.Cli.Keys;
using OrleansStore.Cli.Sessions;

namespace OrleansStore.Cli.Records;

/// <summary><c>ostore del</c></summary>
internal sealed class DelCommand : CliCommand
{
    private readonly KeyArgument _key;
    private readonly ConditionOptions _condition;
    private readonly WriteIdOption _id;
    private readonly PrefixDeletionOptions _prefix;

    public DelCommand(CommandRunner runner)
        : base(
            runner,
            "del",
            "Removes a record, or with --prefix all whose keys begin with it. Where there is no such record the exit code is 3; with a condition it is 4.",
            "ostore del greeting",
            "ostore del greeting --if-revision 7",
            "ostore del AAEC/w== --key-base64 --if-exists",
            "ostore del orders/17 --idempotency-key cancel-17",
            "ostore del --prefix bench/ --dry-run",
            "ostore del --prefix orders/2019/ --expect 137 --yes")
    {
        Aliases.Add("rm");
        _key = new KeyArgument(this, isOptional: true);
        _condition = new ConditionOptions(this, canBeAbsent: false);
        _id = new WriteIdOption(this);
        _prefix = new PrefixDeletionOptions(this);
    }

    protected override async Task<ExitCode> RunAsync(CliSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        if (_prefix.IsGiven(arguments))
        {
            return _key.IsGiven(arguments) || _condition.Read(arguments).IsGiven || _id.IsGiven(arguments)
                ? throw new UsageException("--prefix does not go with a key, a condition or an --idempotency-key.")
                : await _prefix.RunAsync(session, arguments, _key.IsBase64(arguments), cancellationToken);
        }

        var key = _key.Read(arguments);
        var condition = _condition.Read(arguments);
        var report = new WriteReport(session, json => json.WriteString("key"u8, KeyText.Encode(key)), key, _id.Read(arguments, session.Host.Time));
        var outcome = await report.RunAsync(options => session.Store.DeleteAsync(key, condition, options, cancellationToken), cancellationToken);
        var present = await report.FindPresentAsync(outcome, cancellationToken);
        return outcome.Match(
            applied => applied.HasChanged
                ? report.Applied(applied, $"deleted {KeyText.Show(key)}", json => json.WriteString("operation"u8, "deleted"u8))
                : report.NotFound(applied),
            failed => report.PreconditionFailed(failed, $"The condition on {KeyText.Show(key)} does not hold.", present),
            report.Unknown);
    }
}
