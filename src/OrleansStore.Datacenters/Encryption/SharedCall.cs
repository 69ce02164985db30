using OrleansStore.Service.Work;

namespace OrleansStore.Datacenters.Encryption;

/// <summary>Runs one call at a time in the background. Callers that arrive during a call share its result. Safe for concurrent use.</summary>
internal sealed class SharedCall<T>(Func<Task<T>> call, WorkGroup work)
{
    private readonly Lock _gate = new();
    private Task<T>? _running;

    public Task<T> RunAsync()
    {
        lock (_gate)
        {
            return _running is { IsCompleted: false } running ? running : _running = work.CallBlockingAsync(call);
        }
    }
}
