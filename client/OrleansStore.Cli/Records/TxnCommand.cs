using System.CommandLine;
using System.Text.Json;
using OrleansStore.Cli.Commands;
using OrleansStore.Cli.Inputs;
using OrleansStore.Cli.Keys;
using OrleansStore.Cli.Options;
using OrleansStore.Cli.Rendering;
using OrleansStore.Cli.Sessions;
using OrleansStore.Cli.Transactions;
using OrleansStore.Client;

namespace OrleansStore.Cli.Records;

/// <summary><c>ostore txn</c></summary>
internal sealed class TxnCommand : CliCommand
{
    // The size limit of the JSON text. It allows for values in base64 and for escaped keys.
    private const int MaxJsonBytes = 2 * StoreLimits.MaxTransactionBytes;

    private readonly Argument<string?> _file = new("file")
    {
        Description = """A file with {"guards":[{"key","revision"?,"exists"?,"value"?}],"then":[{"put":{"key","value" or "text","contentType"?,"ttl"? or "expires"?}},{"delete":{"key"}}]}, keys percent-encoded and values in base64; with "if", "else", gets and increments as the HTTP interface takes them; - for standard input.""",
        Arity = ArgumentArity.ZeroOrOne,
    };

    private readonly TransactionOptions _options;
    private readonly WriteIdOption _id;

    public TxnCommand(CommandRunner runner)
        : base(
            runner,
            "txn",
            "Does several things at once if all guards hold, else nothing. Any keys; those with the same {part} in them share a bucket, which is cheaper.",
            "ostore txn --if-absent '{alice}sent' --put '{alice}sent=1' --put '{alice}last=bob'",
            "ostore txn --if-value alice=100 --if-value bob=20 --put alice=90 --put bob=30",
            "ostore txn --if-revision '{alice}sent=4' --put '{alice}sent=2' --delete '{alice}draft'",
            "ostore txn transaction.json --idempotency-key move-17",
            "ostore txn - --output json < transaction.json")
    {
        Arguments.Add(_file);
        _options = new TransactionOptions(this);
        _id = new WriteIdOption(this);
    }

    protected override async Task<ExitCode> RunAsync(CliSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var parsed = await ReadAsync(session, arguments, cancellationToken);
        var report = new WriteReport(session, _ => { }, parsed.Key, _id.Read(arguments, session.Host.Time));
        var outcome = await report.RunAsync(options => session.Store.CommitAsync(parsed.Transaction, options, cancellationToken), cancellationToken);
        return outcome.Match(
            applied => TellApplied(session, report, parsed.Transaction, applied),
            failed => report.PreconditionFailed(failed, parsed.Describe(failed.FailedGuard)),
            report.Unknown);
    }

    private async Task<ParsedTransaction> ReadAsync(CliSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        switch (arguments.GetValue(_file), _options.AreGiven(arguments))
        {
            case (null, false):
                throw new UsageException("The transaction is missing: name a file, - for standard input, or give options as --put KEY=TEXT.");
            case (not null, true):
                throw new UsageException("The transaction is given twice, in a file and in options; give only one.");
            case (null, true):
                return _options.Read(arguments);
            case ({ } path, false):
                return TransactionJson.Read(await InputFile.ReadTextAsync(session, path, MaxJsonBytes, "transaction", cancellationToken));
        }
    }

    private static ExitCode TellApplied(CliSession session, WriteReport report, Transaction transaction, WriteOutcome.Applied applied)
    {
        var operations = applied.Succeeded ? transaction.Operations : transaction.Otherwise;
        var fates = operations
            .Select((operation, i) =>
                (operation.Key, Fate: ChoiceOf<OperationOutcome>.WordOf(applied.Operations[i]), Result: applied.Results.IsEmpty ? default : applied.Results[i]))
            .ToList();
        if (!session.IsJson)
        {
            foreach (var (key, fate, result) in fates)
            {
                session.Output.WriteLine($"{fate} {KeyText.Show(key)}{(result.Number is { } number ? $": {number}" : "")}");
                foreach (var item in result.Items)
                {
                    session.Output.WriteLine($"  {KeyText.Show(item.Key)} = {TerminalText.Plain(item.GetText())}");
                }
            }
        }

        foreach (var (key, _, result) in fates.Where(static step => step.Result.HasMore || step.Result.IsCompacted))
        {
            session.Tell(result.HasMore
                ? $"ostore: The get of {KeyText.Show(key)} is incomplete: it stopped after {result.Items.Length} records. Raise its limit, or use scan."
                : $"ostore: The result of the get of {KeyText.Show(key)} is missing: the transaction was repeated, and the store no longer has it.");
        }

        var words = !applied.Succeeded ? "a guard does not hold: committed the else" : fates.Count > 0 ? "committed" : "all guards hold";
        return report.Applied(applied, words, json =>
        {
            if (transaction.HasOtherwise)
            {
                json.WriteBoolean("succeeded"u8, applied.Succeeded);
            }

            WriteFates(json, fates);
        });
    }

    private static void WriteFates(Utf8JsonWriter json, IEnumerable<(StoreKey Key, string Fate, StepOutcome Result)> fates)
    {
        json.WriteStartArray("operations"u8);
        foreach (var (key, fate, result) in fates)
        {
            json.WriteStartObject();
            json.WriteString("key"u8, KeyText.Encode(key));
            json.WriteString("operation"u8, fate);
            WriteResult(json, result);
            json.WriteEndObject();
        }

        json.WriteEndArray();
    }

    private static void WriteResult(Utf8JsonWriter json, StepOutcome result)
    {
        if (result.Number is { } number)
        {
            json.WriteNumber("number"u8, number);
        }

        if (result.HasMore)
        {
            json.WriteBoolean("more"u8, true);
        }

        if (result.IsCompacted)
        {
            json.WriteBoolean("compacted"u8, true);
        }

        if (result.Items.IsEmpty)
        {
            return;
        }

        json.WriteStartArray("items"u8);
        foreach (var item in result.Items)
        {
            json.WriteStartObject();
            json.WriteString("key"u8, KeyText.Encode(item.Key));
            json.WriteNumber("revision"u8, item.Revision.Value);
            json.WriteBase64String("value"u8, item.Value.Span);
            json.WriteEndObject();
        }

        json.WriteEndArray();
    }
}
