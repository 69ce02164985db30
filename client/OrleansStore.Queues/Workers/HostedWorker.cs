using Microsoft.Extensions.Hosting;

namespace OrleansStore.Queues.Workers;

/// <summary>Runs a worker for the lifetime of a host.</summary>
internal sealed class HostedWorker(Func<CancellationToken, Task> run) : BackgroundService
{
    protected override Task ExecuteAsync(CancellationToken stoppingToken) => run(stoppingToken);
}
