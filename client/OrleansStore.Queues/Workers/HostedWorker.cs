using Microsoft.Extensions.Hosting;

namespace OrleansStore.Queues.Workers;

/// <summary>Runs a worker for the lifetime of a host.</summary>
/// <param name="run">Runs the worker.</param>
/// <param name="lifetime">The lifetime of the host; null in a container without one.</param>
internal sealed class HostedWorker(Func<CancellationToken, Task> run, IHostApplicationLifetime? lifetime) : BackgroundService
{
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        // A host stops its services one after the other, and no worker should start jobs while another waits for its handlers.
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(stoppingToken, lifetime?.ApplicationStopping ?? CancellationToken.None);
        await run(stop.Token).ConfigureAwait(false);
    }
}
