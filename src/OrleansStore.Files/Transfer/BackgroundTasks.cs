using Microsoft.Extensions.Logging;
using OrleansStore.Files.Channels;

namespace OrleansStore.Files.Transfer;

/// <summary>Runs the work that no caller waits for, and ends it when the process stops. Safe for concurrent use.</summary>
internal sealed partial class BackgroundTasks(TransferEnvironment environment) : IAsyncDisposable
{
    // It has no timer, so it holds no resources. It is not disposed of, because late callers may still read its token.
    private readonly CancellationTokenSource _stop = new();
    private readonly Signal _idle = new(environment.Time);
    private readonly ILogger _logger = environment.Logger;
    private int _running;

    public CancellationToken Stopping => _stop.Token;

    /// <summary>Starts work. It also starts after the stop, so that it can release what it owns.</summary>
    public void Run(Func<Task> work)
    {
        Interlocked.Increment(ref _running);

        // The work may outlive the request that starts it, and must not carry that request's context into grain calls.
        using var flow = ExecutionContext.SuppressFlow();
        _ = Task.Factory.StartNew(() => GuardAsync(work), CancellationToken.None, TaskCreationOptions.DenyChildAttach, environment.Scheduler);
    }

    /// <summary>Cancels all work and waits for its end.</summary>
    public async ValueTask DisposeAsync()
    {
        CancelHere();
        for (var next = _idle.Next; Volatile.Read(ref _running) > 0; next = _idle.Next)
        {
            await next;
        }
    }

    // CancelAsync would run the callbacks on the thread pool, outside a simulated run.
    private void CancelHere() => _stop.Cancel();

    private async Task GuardAsync(Func<Task> work)
    {
        try
        {
            await work();
        }
        catch (OperationCanceledException) when (_stop.IsCancellationRequested)
        {
            // This is how the work ends during a stop.
        }
        catch (Exception reason)
        {
            // This is the top level of a driver task.
            LogDefect(environment.Local.Name, reason);
        }
        finally
        {
            if (Interlocked.Decrement(ref _running) == 0)
            {
                _idle.Set();
            }
        }
    }

    [LoggerMessage(9200, LogLevel.Error, "A transfer of blocks in {Datacenter} failed unexpectedly")]
    private partial void LogDefect(string datacenter, Exception reason);
}
