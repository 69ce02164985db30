using OrleansStore.Cli.Rendering;
using OrleansStore.Cli.Sessions;
using OrleansStore.Client;
using OrleansStore.Contract;

namespace OrleansStore.Cli.Backups;

/// <summary>Waits for a long operation of the store, and shows its progress and its result.</summary>
internal sealed class OperationProgress(CliSession session, StoreOperation first) : IProgress<StoreOperation>
{
    private volatile StoreOperation _latest = first;

    /// <summary>Returns the operation when it has succeeded.</summary>
    /// <exception cref="FailureException">It failed.</exception>
    public static async Task<StoreOperation> FollowAsync(CliSession session, StoreOperation operation, CancellationToken cancellationToken)
    {
        var progress = new OperationProgress(session, operation);
        try
        {
            var waiting = session.Connection.Backups.WaitAsync(operation, progress, cancellationToken).AsTask();
            await new ProgressDisplay(session.Host).ShowPhasesAsync(progress.Describe, waiting);
            return await waiting;
        }
        catch (StoreException) when (progress._latest.Error is { } error)
        {
            // The store answered, so the usual search for unreachable endpoints would mislead.
            foreach (var note in progress._latest.Notes)
            {
                session.Notify(note);
            }

            throw new FailureException(error.Code, error.Message);
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            session.Notify($"ostore: The {operation.Kind} operation {operation.Id} goes on in the store. `ostore backup cancel {operation.Id}` ends it.");
            throw;
        }
    }

    /// <summary>Writes an operation as JSON, or else the given lines and then its notes.</summary>
    public static ExitCode Write(CliSession session, StoreOperation operation, params IEnumerable<string> lines) =>
        session.WriteResult(operation.Answer, ContractJson.TypeOf<OperationAnswer>(), lines.Concat(operation.Notes).Select(TerminalText.Plain));

    public void Report(StoreOperation value)
    {
        if (value.Retrying is { } failure && _latest.Retrying is null)
        {
            session.Notify(TerminalText.Plain($"ostore: The store is trying again. {failure}"));
        }

        _latest = value;
    }

    private static string TitleOf(StoreOperation operation) => $"{operation.Step ?? operation.Kind}{(operation.Retrying is null ? null : ", trying again")}";

    private (string Title, double? Share) Describe() => _latest is var latest && latest.TotalRecords is > 0 and var total
        ? (TitleOf(latest), (double)latest.Records / total)
        : ($"{TitleOf(latest)}: {latest.Records:N0} records", null);
}
