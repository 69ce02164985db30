using System.CommandLine;
using OrleansStore.Cli.Keys;
using OrleansStore.Cli.Options;
using OrleansStore.Cli.Rendering;
using OrleansStore.Cli.Sessions;
using OrleansStore.Client;

namespace OrleansStore.Cli.Records;

/// <summary>Runs a write and reports its outcome as text or JSON, and as an exit code.</summary>
/// <param name="session">The destination of the report.</param>
/// <param name="key">A key of the write.</param>
/// <param name="givenId">The value of <c>--idempotency-key</c>, or null to generate one.</param>
/// <param name="isTransaction">Whether the write may have other keys, so that the JSON output does not name one.</param>
internal sealed class WriteReport(CliSession session, StoreKey key, string? givenId, bool isTransaction = false)
{
    private readonly string _id = givenId ?? session.CreateIdempotencyKey();

    // No attempt with a generated id is older than this. An id that the user gave may have been used before.
    private readonly DateTimeOffset? _firstSent = givenId is null ? session.Host.Time.GetUtcNow() : null;
    private readonly StorePosition _seen = new();

    /// <summary>Creates the option <c>--idempotency-key</c>.</summary>
    public static Option<string?> CreateIdOption() => NewOption.Text(
        "--idempotency-key",
        "ID",
        "An id for the write, 1 to 64 printable ASCII characters. If you repeat the write with the same id, it is applied only once and returns its first "
            + "result. Default: a random id.");

    /// <summary>Waits for a write. Returns null if its outcome is unknown, or if the wait is cancelled, because it may still take effect.</summary>
    /// <param name="write">Starts the write with the given options.</param>
    /// <param name="cancellationToken">Ends the waiting.</param>
    public async Task<WriteOutcome?> RunAsync(Func<WriteOptions, ValueTask<WriteOutcome>> write, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        try
        {
            return await write(new WriteOptions { IdempotencyKey = _id, Seen = _seen });
        }
        catch (Exception e) when (e is OutcomeUnknownException || (e is OperationCanceledException && cancellationToken.IsCancellationRequested))
        {
            ExplainUnknown(isCancelled: e is OperationCanceledException);
            return null;
        }
    }

    /// <summary>Returns the text followed by the revision. A transaction over several buckets has none, because each bucket counts its own.</summary>
    public static string WithRevision(string text, WriteOutcome.Applied applied) =>
        applied.Revision == Revision.None ? text : $"{text} at revision {applied.Revision.Value}";

    /// <summary>Reports an applied write.</summary>
    /// <param name="applied">The outcome.</param>
    /// <param name="details">The JSON members that are specific to the command.</param>
    /// <param name="lines">The text output.</param>
    public ExitCode Applied(WriteOutcome.Applied applied, WriteOutput details, params IEnumerable<string> lines) =>
        Write(details with { Revision = applied.Revision.Value, Durability = applied.DurableCopies }, applied.RequestId, lines);

    /// <summary>Reports an applied put or delete. The operation is "created", "replaced" or "deleted".</summary>
    public ExitCode Changed(WriteOutcome.Applied applied, string operation, string? subject = null) =>
        Applied(applied, new(Operation: operation), WithRevision($"{operation} {TerminalText.Plain(subject ?? KeyText.Show(key))}", applied));

    /// <summary>Reports that there was no record to delete.</summary>
    public ExitCode NotFound(WriteOutcome.Applied applied, string? subject = null)
    {
        Write(new("not-found"), applied.RequestId);
        session.Notify($"ostore: There is no {subject ?? $"record {KeyText.Show(key)}"}.");
        return ExitCode.NotFound;
    }

    /// <summary>
    /// Reads the current record after a failed condition. Returns null for any other outcome, and if the record is missing or cannot be read.
    /// </summary>
    public async Task<StoreItem?> FindPresentAsync(WriteOutcome? outcome, CancellationToken cancellationToken)
    {
        try
        {
            return outcome is WriteOutcome.PreconditionFailed ? await session.Store.GetAsync(key, cancellationToken: cancellationToken) : null;
        }
        catch (StoreException)
        {
            // The record only adds detail to the message. The outcome is certain without it.
            return null;
        }
    }

    /// <summary>Reports that a condition did not hold.</summary>
    /// <param name="failed">The outcome.</param>
    /// <param name="condition">A sentence that names the condition.</param>
    /// <param name="present">The current record, or null if it is not known.</param>
    public ExitCode PreconditionFailed(WriteOutcome.PreconditionFailed failed, string condition, StoreItem? present = null)
    {
        Write(new("precondition-failed", FailedGuard: failed.FailedGuard, PresentRevision: present?.Revision.Value), failed.RequestId);
        session.Notify($"ostore: {condition}{(present is null ? "" : $" The record is at revision {present.Revision.Value}.")} Nothing changed.");
        return ExitCode.PreconditionFailed;
    }

    /// <summary>Reports that the outcome of the write is unknown.</summary>
    public ExitCode Unknown()
    {
        Write(new("outcome-unknown"), RequestId.ForKey(_id));
        return ExitCode.OutcomeUnknown;
    }

    private void ExplainUnknown(bool isCancelled)
    {
        session.Notify(isCancelled
            ? "ostore: Cancelled after the write was sent. It may or may not take effect."
            : "ostore: The store did not respond in time. The write may or may not take effect.");
        var store = session.TypedEndpoints is { } typed ? $" --endpoints {ShellText.Quote(typed)}" : "";
        var keyspace = session.Keyspace is { } name ? $" --keyspace {ShellText.Quote(name)}" : "";
        var space = session.Namespace is { } given ? $" --namespace {given.Name}" : "";
        var sent = _firstSent is { } time ? $" --first-sent {TimeOption.Show(time)}" : "";
        session.Notify($"Find out with: ostore outcome{store}{keyspace}{space} {ShellText.Quote(KeyText.Show(key))} {ShellText.Quote(_id)}{sent}");
        session.Notify($"Or send the same write again within 5 minutes, with --idempotency-key {ShellText.Quote(_id)}.");
    }

    private ExitCode Write(WriteOutput result, RequestId id, params IEnumerable<string> lines) => session.WriteResult(
        result with { Key = isTransaction ? null : KeyText.Encode(key), Position = FreshnessOptions.TokenOf(_seen), RequestId = id.ToString() },
        RecordJson.Default.WriteOutput,
        lines);
}
