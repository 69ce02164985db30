using System.Text.Json;
using OrleansStore.Cli.Keys;
using OrleansStore.Cli.Options;
using OrleansStore.Cli.Rendering;
using OrleansStore.Cli.Sessions;
using OrleansStore.Client;

namespace OrleansStore.Cli.Records;

/// <summary>Runs a write and reports its outcome as text or JSON, and as an exit code.</summary>
/// <param name="session">The destination of the report.</param>
/// <param name="subject">Writes the JSON members that identify the target of the write.</param>
/// <param name="key">A key of the write.</param>
/// <param name="id">The id of the write.</param>
internal sealed class WriteReport(CliSession session, Action<Utf8JsonWriter> subject, StoreKey key, WriteId id)
{
    private readonly StorePosition _seen = new();

    /// <summary>Waits for a write. If the wait is cancelled, the outcome is unknown, because the write may still take effect.</summary>
    /// <param name="write">Starts the write with the given options.</param>
    /// <param name="cancellationToken">Ends the waiting.</param>
    public async Task<WriteOutcome> RunAsync(Func<WriteOptions, ValueTask<WriteOutcome>> write, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        try
        {
            return await write(new WriteOptions { IdempotencyKey = id.Key, Seen = _seen });
        }
        catch (OperationCanceledException e) when (cancellationToken.IsCancellationRequested)
        {
            return new WriteOutcome.Unknown(RequestId.ForKey(id.Key), e);
        }
    }

    /// <summary>Reports an applied write.</summary>
    /// <param name="applied">The outcome.</param>
    /// <param name="words">The outcome as text, without the revision.</param>
    /// <param name="details">Writes additional JSON members.</param>
    public ExitCode Applied(WriteOutcome.Applied applied, string words, Action<Utf8JsonWriter> details)
    {
        if (session.IsJson)
        {
            WriteJson("applied", applied.RequestId, json =>
            {
                details(json);
                json.WriteNumber("revision"u8, applied.Revision.Value);
                json.WriteNumber("durability"u8, applied.DurableCopies);
            });
        }
        else
        {
            // A transaction over several buckets has no single revision, because each bucket counts its own.
            session.Output.WriteLine(applied.Revision == Revision.None ? words : $"{words} at revision {applied.Revision.Value}");
        }

        return ExitCode.Ok;
    }

    /// <summary>Reports that there was no record to delete.</summary>
    public ExitCode NotFound(WriteOutcome.Applied applied)
    {
        WriteJson("not-found", applied.RequestId);
        session.Tell($"ostore: There is no record {KeyText.Show(key)}.");
        return ExitCode.NotFound;
    }

    /// <summary>
    /// Reads the current record after a failed condition. Returns null for any other outcome, and if the record is missing or cannot be read.
    /// </summary>
    public async Task<StoreItem?> FindPresentAsync(WriteOutcome outcome, CancellationToken cancellationToken)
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
        WriteJson("precondition-failed", failed.RequestId, json =>
        {
            if (failed.FailedGuard is { } guard)
            {
                json.WriteNumber("failedGuard"u8, guard);
            }

            if (present is not null)
            {
                json.WriteNumber("presentRevision"u8, present.Revision.Value);
            }
        });
        session.Tell($"ostore: {condition}{(present is null ? "" : $" The record is at revision {present.Revision.Value}.")} Nothing changed.");
        return ExitCode.PreconditionFailed;
    }

    /// <summary>Reports that the outcome of the write is unknown, and how to find it out.</summary>
    public ExitCode Unknown(WriteOutcome.Unknown unknown)
    {
        WriteJson("outcome-unknown", unknown.RequestId);
        session.Tell(unknown.Cause is OperationCanceledException
            ? "ostore: Cancelled while the write was under way: it may or may not take effect."
            : "ostore: There was no answer in time: the write may or may not take effect.");
        var store = session.TypedEndpoints is { } typed ? $" --endpoints {ShellText.Quote(typed)}" : "";
        var keyspace = session.Keyspace is { } name ? $" --keyspace {ShellText.Quote(name)}" : "";
        var space = session.Namespace is { } given ? $" --namespace {given.Name}" : "";
        var sent = id.Made is { } made ? $" --first-sent {TimeOption.Show(made)}" : "";
        session.Tell($"Find out with: ostore outcome{store}{keyspace}{space} {ShellText.Quote(KeyText.Show(key))} {ShellText.Quote(id.Key)}{sent}");
        session.Tell($"Or send the same write again with --idempotency-key {ShellText.Quote(id.Key)}.");
        return ExitCode.OutcomeUnknown;
    }

    private void WriteJson(string status, RequestId id, Action<Utf8JsonWriter>? details = null)
    {
        if (session.IsJson)
        {
            session.WriteJson(json =>
            {
                json.WriteString("status"u8, status);
                subject(json);
                details?.Invoke(json);
                PositionOption.Write(json, _seen);
                json.WriteString("requestId"u8, id.ToString());
            });
        }
    }
}
