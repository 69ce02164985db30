using System.Diagnostics;

namespace OrleansStore.Documents.Maintenance;

/// <summary>The index passes of this process: at most one for each collection, however often it is opened.</summary>
/// <remarks>The table is static, because collections are opened on views that live for one request. It holds only running and recently failed passes.</remarks>
internal static class BackgroundBuilds
{
    private const int MaxRunning = 16;
    private const int MaxRemembered = 1024;

    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1);
    private static readonly Dictionary<Guid, Task> Passes = [];

    /// <summary>Starts a pass unless one is running. If too many are, the next use of the collection tries again.</summary>
    /// <returns>The error that ended the previous pass; null if there is none.</returns>
    public static Exception? Start(StoredCollection collection, TimeProvider clock)
    {
        var id = collection.LastSchema.Id;
        lock (Passes)
        {
            var previous = Passes.GetValueOrDefault(id);
            var isFull = Passes.Count > MaxRemembered;
            foreach (var (other, _) in Passes.Where(pass => isFull ? pass.Value.IsCompleted : pass.Value.IsCompletedSuccessfully).ToList())
            {
                Passes.Remove(other);
            }

            if (previous is not { IsCompleted: false } && Passes.Values.Count(static pass => !pass.IsCompleted) < MaxRunning)
            {
                Passes[id] = RunDetachedAsync(collection, clock);
            }

            return previous?.Exception?.InnerException;
        }
    }

    /// <summary>Runs a pass to its end. It outlasts outages, and ends with any other error, such as that of a disposed client.</summary>
    public static async Task RunAsync(StoredCollection collection, TimeProvider clock, CancellationToken cancellationToken)
    {
        while (true)
        {
            try
            {
                await new IndexPass(collection, clock).RunAsync(cancellationToken).ConfigureAwait(false);
                return;
            }
            catch (StoreException error) when (error.IsTransient || error.Code == ErrorCode.OutcomeUnknown)
            {
                await Task.Delay(RetryDelay, clock, cancellationToken).ConfigureAwait(false);
            }
        }
    }

    // The pass outlives the request that starts it, so it leaves the scheduler and the trace of that request.
    private static async Task RunDetachedAsync(StoredCollection collection, TimeProvider clock)
    {
        await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        Activity.Current = null;
        await RunAsync(collection, clock, CancellationToken.None).ConfigureAwait(false);
    }
}
