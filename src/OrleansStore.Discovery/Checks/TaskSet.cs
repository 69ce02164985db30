namespace OrleansStore.Discovery.Checks;

/// <summary>Keeps one task running for each wanted key. Disposing of it stops them all. One loop owns it.</summary>
/// <param name="run">Runs the task of a key until its token is cancelled.</param>
internal sealed class TaskSet<TKey>(Func<TKey, CancellationToken, Task> run) : IAsyncDisposable
    where TKey : notnull
{
    private readonly Dictionary<TKey, (CancellationTokenSource Stop, Task Task)> _tasks = [];

    /// <summary>Stops the tasks of all other keys, and starts those that are missing. The exception of a failed task is thrown here.</summary>
    public async Task KeepAsync(IReadOnlySet<TKey> wanted)
    {
        var ended = _tasks.Where(pair => pair.Value.Task.IsCompleted || !wanted.Contains(pair.Key)).ToList();
        foreach (var (key, (stop, _)) in ended)
        {
            _tasks.Remove(key);
            await stop.CancelAsync();
        }

        await Task.WhenAll(ended.Select(static pair => FinishAsync(pair.Value.Stop, pair.Value.Task)));
        foreach (var key in wanted.Where(key => !_tasks.ContainsKey(key)))
        {
            var stop = new CancellationTokenSource();
            _tasks[key] = (stop, run(key, stop.Token));
        }
    }

    public async ValueTask DisposeAsync() => await KeepAsync(new HashSet<TKey>());

    private static async Task FinishAsync(CancellationTokenSource stop, Task task)
    {
        try
        {
            await task;
        }
        catch (OperationCanceledException)
        {
            // This is how a task ends.
        }
        finally
        {
            stop.Dispose();
        }
    }
}
