using OrleansStore.Cli.Rendering;
using OrleansStore.Cli.Sessions;
using OrleansStore.Client;
using OrleansStore.Indexes;

namespace OrleansStore.Cli.Indexes;

/// <summary>Waits for the builds and drops of a collection, and reports those that fail.</summary>
internal static class IndexWait
{
    private static readonly TimeSpan FirstInterval = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan LongestInterval = TimeSpan.FromSeconds(1);

    /// <summary>Returns the status once no work is left.</summary>
    /// <exception cref="FailureException">The work has stalled.</exception>
    public static async Task<CollectionStatus> UntilSettledAsync(CliSession session, IStore store, CollectionStatus status, CancellationToken cancellationToken)
    {
        await new ProgressDisplay(session.Host).ShowPhasesAsync(
            () => ($"indexing {TerminalText.Plain(status.Name)}", status.Progress is (var visited, > 0 and var total) ? (double)visited / total : null),
            PollAsync());
        return status;

        async Task PollAsync()
        {
            for (var interval = FirstInterval; !status.IsSettled; interval = 2 * interval < LongestInterval ? 2 * interval : LongestInterval)
            {
                if (status.Stall is { } stall)
                {
                    throw new FailureException(new Failure(
                        ExitCode.Failed, "index-stalled", $"The work on the indexes of '{status.Name}' has stalled: {stall}",
                        "The store continues it once the cause is removed. `ostore index show` shows its state."));
                }

                await Task.Delay(interval, session.Host.Time, cancellationToken);
                status = await store.ChangeCollectionAsync(status.Name, new CollectionChange(), cancellationToken);
            }
        }
    }

    /// <summary>Explains each of the indexes that has failed, and returns the exit code.</summary>
    public static ExitCode ReportFailed(CliSession session, string collection, params IEnumerable<IndexInfo> indexes)
    {
        var failed = indexes.Where(static index => index.Phase == IndexPhase.Failed).ToList();
        foreach (var index in failed)
        {
            session.Notify($"ostore: The index '{index.Definition.Name}' of '{collection}' could not be built, because documents do not fit it.");
            IndexText.Problems(index).ToList().ForEach(session.Notify);
            session.Notify("Correct or delete those documents, and then run `ostore index rebuild`.");
        }

        return failed.Count == 0 ? ExitCode.Ok : ExitCode.Failed;
    }
}
