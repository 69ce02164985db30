using System.CommandLine;
using OrleansStore.Cli.Commands;
using OrleansStore.Cli.Keys;
using OrleansStore.Cli.Options;
using OrleansStore.Cli.Sessions;
using OrleansStore.Client;

namespace OrleansStore.Cli.Records;

/// <summary><c>ostore outcome</c></summary>
internal sealed class OutcomeCommand : CliCommand
{
    private readonly KeyArgument _key;
    private readonly Argument<string> _id = new("id") { Description = "The --idempotency-key of the write, or its request id (s:... or k:...)." };
    private readonly Option<DateTimeOffset?> _firstSent = TimeOption.Create(
        "--first-sent",
        "When the write was first sent. The store forgets an id 10 minutes after its write, and uses this time to distinguish a forgotten id from one that "
            + "never arrived. Without it, such an id may be reported as expired.");

    public OutcomeCommand(CommandRunner runner)
        : base(
            runner,
            "outcome",
            "Finds out whether a write with an unknown outcome was applied.\n"
                + "The result is applied, rejected or never-applied. After never-applied, the write can no longer take effect. "
                + "Exits with 5 if the id has expired, because the store no longer knows the outcome.",
            "ostore outcome orders/17 order-17",
            "ostore outcome orders/17 k:order-17 --output json",
            "ostore outcome orders/18 never-sent --first-sent 2026-01-31T12:00:00Z")
    {
        _key = new KeyArgument(this);
        this.AddAll(_id, _firstSent);
    }

    protected override async Task<ExitCode> RunAsync(CliSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var key = _key.Read(arguments);
        var text = arguments.GetRequiredValue(_id);
        var id = RequestId.TryParse(text, out var parsed) ? parsed
            : text.StartsWith("s:", StringComparison.Ordinal) || text.StartsWith("k:", StringComparison.Ordinal)
                ? throw new UsageException($"'{text}' is not a request id. Copy the whole id that the write reported.")
            : RequestId.ForKey(text);
        var found = await session.Store.GetOutcomeAsync(key, id, new OutcomeOptions { FirstSent = arguments.GetValue(_firstSent) }, cancellationToken);
        var outcome = ChoiceOf<OutcomeStatus>.WordOf(found.Status);
        var status = found.Result is { } result ? ChoiceOf<WriteStatus>.WordOf(result.Status) : null;
        var line = found.Status switch
        {
            OutcomeStatus.Applied => $"applied at revision {found.Result!.Revision.Value}",
            OutcomeStatus.Rejected => "rejected: " + found.Result!.Status switch
            {
                WriteStatus.NotFound => "there was no record",
                WriteStatus.DuplicateValue => "another document has the unique value",
                WriteStatus.InvalidDocument => "a document does not fit its collection",
                _ => "a condition did not hold",
            },
            OutcomeStatus.NeverApplied => "never-applied: the write was not applied, and can no longer take effect",
            _ => $"{outcome}: the store no longer knows the outcome",
        };
        session.WriteResult(new(outcome, KeyText.Encode(key), found.Result?.Revision.Value, status, id.ToString()), RecordJson.Default.OutcomeOutput, line);
        return found.Status is OutcomeStatus.Applied or OutcomeStatus.Rejected or OutcomeStatus.NeverApplied ? ExitCode.Ok : ExitCode.OutcomeUnknown;
    }
}
