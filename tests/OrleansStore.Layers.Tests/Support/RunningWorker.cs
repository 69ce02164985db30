namespace OrleansStore.Layers.Tests.Support;

/// <summary>A worker that runs until it is disposed of.</summary>
internal sealed class RunningWorker(Func<CancellationToken, Task> run) : IAsyncDisposable
{
    private readonly CancellationTokenSource _stop = new();
    private Task _running = Task.CompletedTask;

    public static RunningWorker Start<T>(JobQueue<T> queue, Func<Job<T>, CancellationToken, Task> handler, WorkerOptions? options = null) =>
        new RunningWorker(stop => queue.ProcessAsync(handler, options, stop)).Start();

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _running;
        _stop.Dispose();
    }

    private RunningWorker Start()
    {
        _running = run(_stop.Token);
        return this;
    }
}
