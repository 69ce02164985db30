namespace OrleansStore.Datacenters.Encryption;

/// <summary>Starts tasks on a scheduler and tracks them, so that the scheduler and the storage are not closed under them. Safe for concurrent use.</summary>
internal sealed class BackgroundWork(TaskScheduler scheduler, CancellationToken stopping)
{
    private readonly Lock _gate = new();
    private readonly List<Task> _started = [];

    /// <summary>Cancelled when the datacenter stops. No task starts after that.</summary>
    public CancellationToken Stopping => stopping;

    public Task<T> Start<T>(Func<Task<T>> work)
    {
        lock (_gate)
        {
            if (stopping.IsCancellationRequested)
            {
                return Task.FromCanceled<T>(stopping);
            }

            var task = Task.Factory.StartNew(work, CancellationToken.None, TaskCreationOptions.DenyChildAttach, scheduler).Unwrap();
            _started.RemoveAll(static each => each.IsCompleted);
            _started.Add(task);
            return task;
        }
    }

    public Task Start(Func<Task> work) => Start(async () =>
    {
        await work();
        return true;
    });

    /// <summary>Waits for the running tasks after <see cref="Stopping"/> was cancelled. Their failures are reported to the callers that started them.</summary>
    public async Task DrainAsync()
    {
        Task all;
        lock (_gate)
        {
            all = Task.WhenAll(_started);
        }

        await Task.WhenAny(all);
    }
}
