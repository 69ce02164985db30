using System.CommandLine;
using OrleansStore.Cli.Commands;
using OrleansStore.Cli.Keys;
using OrleansStore.Cli.Options;
using OrleansStore.Cli.Sessions;

namespace OrleansStore.Cli.Records;

/// <summary><c>ostore del</c></summary>
internal sealed class DelCommand : CliCommand
{
    private readonly KeyArgument _key;
    private readonly ConditionOptions _condition;
    private readonly Option<string?> _id = WriteReport.CreateIdOption();
    private readonly PrefixDeletionOptions _prefix;

    public DelCommand(CommandRunner runner)
        : base(
            runner,
            "del",
            "Deletes a record, or all records with a key prefix.\nExits with 3 if the record does not exist, or with 4 if a condition does not hold.",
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
        Options.Add(_id);
        _prefix = new PrefixDeletionOptions(this);
    }

    protected override async Task<ExitCode> RunAsync(CliSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        if (_prefix.IsGiven(arguments))
        {
            return _key.IsGiven(arguments) || _condition.Read(arguments).IsGiven || arguments.Has(_id)
                ? throw new UsageException("--prefix cannot be combined with a key, a condition or --idempotency-key.")
                : await _prefix.RunAsync(session, arguments, _key.IsBase64(arguments), cancellationToken);
        }

        var key = _key.Read(arguments);
        var condition = _condition.Read(arguments);
        var report = new WriteReport(session, key, arguments.GetValue(_id));
        var outcome = await report.RunAsync(options => session.Store.DeleteAsync(key, condition, options, cancellationToken), cancellationToken);
        var present = await report.FindPresentAsync(outcome, cancellationToken);
        return outcome?.Match(
            applied => applied.HasChanged ? report.Changed(applied, "deleted") : report.NotFound(applied),
            failed => report.PreconditionFailed(failed, $"The condition on {KeyText.Show(key)} does not hold.", present)) ?? report.Unknown();
    }
}
