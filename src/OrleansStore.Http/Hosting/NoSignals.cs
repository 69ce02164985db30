using Microsoft.Extensions.Hosting;

namespace OrleansStore.Http.Hosting;

/// <summary>
/// The lifetime of a web application inside another host. It leaves Ctrl-C and SIGTERM to that host, which decides the order of the shutdown.
/// </summary>
internal sealed class NoSignals : IHostLifetime
{
    public Task WaitForStartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
}
