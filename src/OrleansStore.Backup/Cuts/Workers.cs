using System.Runtime.ExceptionServices;

namespace OrleansStore.Backup.Cuts;

/// <summary>Processes a list with bounded concurrency. Unlike <c>Parallel.ForEachAsync</c>, it stays on the caller's scheduler.</summary>
internal static class Workers
{
    /// <summary>Returns when all work has ended. The first failure cancels the other items, and is thrown.</summary>
    public static async Task ForEachAsync<T>(IReadOnlyList<T> items, int count, Func<T, CancellationToken, Task> work, CancellationToken cancellationToken)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var taken = -1;
        ExceptionDispatchInfo? firstFailure = null;
        await Task.WhenAll(Enumerable.Range(0, count).Select(_ => WorkAsync()));
        firstFailure?.Throw();

        async Task WorkAsync()
        {
            try
            {
                while (Interlocked.Increment(ref taken) is var next && next < items.Count)
                {
                    stop.Token.ThrowIfCancellationRequested();
                    await work(items[next], stop.Token);
                }
            }
            catch (Exception failure)
            {
                Interlocked.CompareExchange(ref firstFailure, ExceptionDispatchInfo.Capture(failure), null);
                stop.Cancel();
            }
        }
    }
}
