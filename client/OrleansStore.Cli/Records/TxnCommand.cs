using System.CommandLine;
using OrleansStore.Cli.Commands;
using OrleansStore.Cli.Inputs;
using OrleansStore.Cli.Keys;
using OrleansStore.Cli.Rendering;
using OrleansStore.Cli.Sessions;
using OrleansStore.Cli.Transactions;
using OrleansStore.Client;
using WireNames = OrleansStore.Contract.WireNames;

namespace OrleansStore.Cli.Records;

/// <summary><c>ostore txn</c></summary>
internal sealed class TxnCommand : CliCommand
{
    // The size limit of the JSON text. It allows for values in base64 and for escaped keys.
    private const int MaxJsonBytes = 2 * StoreLimits.MaxTransactionBytes;

    private const string Help = """
        Changes several keys atomically if all conditions hold.
        Give the transaction as options or as a JSON file. Exits with 4 if a condition does not hold; then nothing changes.
        It may use any keys. It is faster if they contain the same {partition key}, because they then share a bucket.
        The file has this form, with percent-encoded keys and base64 values:
          {"if": [{"key": "a", "revision": 4}], "then": [{"put": {"key": "a", "text": "new"}}, {"delete": {"key": "b"}}]}
        A condition tests "revision", "exists" or "value". A put has "value" or "text", and optionally "contentType" and either "ttl" or "expires".
        The file can also use "else", gets, increments and ranges with "start" and "end", as in the HTTP API.
        """;

    private readonly Argument<string?> _file = new("file")
    {
        Description = "A JSON file with the transaction, or - for standard input.",
        Arity = ArgumentArity.ZeroOrOne,
    };

    private readonly TransactionOptions _options;
    private readonly Option<string?> _id = WriteReport.CreateIdOption();

    public TxnCommand(CommandRunner runner)
        : base(
            runner,
            "txn",
            Help,
            "ostore txn --if-absent '{alice}sent' --put '{alice}sent=1' --put '{alice}last=bob'",
            "ostore txn --if-value alice=100 --if-value bob=20 --put alice=90 --put bob=30",
            "ostore txn --if-revision '{alice}sent=4' --put '{alice}sent=2' --delete '{alice}draft'",
            "ostore txn --delete-prefix '{cart-7}/' --put '{cart-7}/piano=1'",
            "ostore txn transaction.json --idempotency-key move-17",
            "ostore txn - --output json < transaction.json")
    {
        Arguments.Add(_file);
        _options = new TransactionOptions(this);
        Options.Add(_id);
    }

    protected override async Task<ExitCode> RunAsync(CliSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var parsed = await ReadAsync(session, arguments, cancellationToken);
        var report = new WriteReport(session, parsed.Key, arguments.GetValue(_id), isTransaction: true);
        var outcome = await report.RunAsync(options => session.Store.CommitAsync(parsed.Transaction, options, cancellationToken), cancellationToken);
        return outcome?.Match(
            applied => ReportApplied(session, report, parsed.Transaction, applied),
            failed => report.PreconditionFailed(failed, parsed.Describe(failed.FailedGuard))) ?? report.Unknown();
    }

    private async Task<ParsedTransaction> ReadAsync(CliSession session, ParseResult arguments, CancellationToken cancellationToken) =>
        (arguments.GetValue(_file), _options.AreGiven(arguments)) switch
        {
            (null, true) => _options.Read(arguments),
            ({ } path, false) => TransactionJson.Read(await InputFile.ReadTextAsync(session, path, MaxJsonBytes, "transaction", cancellationToken)),
            (null, false) => throw new UsageException("The transaction is missing. Give a file, - for standard input, or options such as --put KEY=TEXT."),
            _ => throw new UsageException("The transaction is given twice, in a file and in options. Give only one."),
        };

    private static ExitCode ReportApplied(CliSession session, WriteReport report, Transaction transaction, WriteOutcome.Applied applied)
    {
        var steps = (applied.Succeeded ? transaction.Operations : transaction.Otherwise)
            .Select((operation, i) => new Step(operation, WireNames.Of(applied.Operations[i]), applied.Results.IsEmpty ? default : applied.Results[i]))
            .ToList();
        foreach (var (operation, _, result) in steps.Where(static step => step.Result.HasMore || step.Result.IsCompacted))
        {
            session.Notify(result.HasMore
                ? $"ostore: The get of {NameOf(operation)} is incomplete: it stopped after {result.Items.Length} records. Raise its limit, or use scan."
                : $"ostore: The result of the get of {NameOf(operation)} is missing: the transaction was repeated, and the store no longer has it.");
        }

        var summary = !applied.Succeeded ? "a guard does not hold: committed the else branch" : steps.Count > 0 ? "committed" : "all guards hold";
        var details = new WriteOutput(Succeeded: transaction.HasOtherwise ? applied.Succeeded : null, Operations: steps.Select(static step => step.ToOutput()));
        return report.Applied(applied, details, steps.SelectMany(static step => step.ToLines()).Append(WriteReport.WithRevision(summary, applied)));
    }

    private static string NameOf(Operation operation) => ParsedTransaction.Show(operation.Key, operation.Range);

    private sealed record Step(Operation Operation, string Outcome, Client.StepOutcome Result)
    {
        public IEnumerable<string> ToLines() => Result.Items.Select(static item => $"  {KeyText.Show(item.Key)} = {TerminalText.Plain(item.GetText())}")
            .Prepend($"{Outcome} {NameOf(Operation)}{(Result.Number is { } number ? $": {number}" : "")}");

        public StepOutput ToOutput() => new(
            KeyText.Encode(Operation.Key),
            Outcome,
            Result.Number,
            Result.HasMore ? true : null,
            Result.IsCompacted ? true : null,
            Result.Items.IsEmpty ? null : Result.Items.Select(static item => new ItemOutput(KeyText.Encode(item.Key), item.Revision.Value, Value: item.Value)));
    }
}
