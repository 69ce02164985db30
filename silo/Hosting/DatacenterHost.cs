using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using OrleansStore.Http;
using OrleansStore.Http.Hosting;
using OrleansStore.Http.Listening;
using OrleansStore.Service;
using OrleansStore.Service.Replicas;
using OrleansStore.Silo.Engines;
using OrleansStore.Silo.Limits;
using OrleansStore.Silo.Settings;

namespace OrleansStore.Silo.Hosting;

/// <summary>One datacenter of this process: its engine, and the web application in front of it.</summary>
internal sealed class DatacenterHost : IAsyncDisposable
{
    private readonly IDatacenterEngine _engine;
    private readonly WebApplication _application;
    private readonly ServerTls? _tls;
    private readonly CancellationTokenSource _stopping = new();
    private readonly Task _announcing;

    private DatacenterHost(IDatacenterEngine engine, WebApplication application, ServerTls? tls, DatacenterSettings settings, TimeProvider time)
    {
        _engine = engine;
        _application = application;
        _tls = tls;
        var address = AddressAnnouncement.Choose(settings.PublicHttp, settings.Http.Address, Address);
        _announcing = AddressAnnouncement.RunAsync(Store, address, time, _stopping.Token);
    }

    /// <summary>The name of the datacenter.</summary>
    public string Name => _engine.Name;

    /// <summary>The store, through this datacenter.</summary>
    public IStoreService Store => _engine.Store;

    /// <summary>The HTTP address. If port 0 was requested, it contains the assigned port.</summary>
    public string Address => _application.Urls.First();

    /// <summary>The activity of its buckets in this process.</summary>
    public BucketActivity Activity => _engine.Activity;

    /// <summary>Fails if the datacenter cannot continue.</summary>
    public Task Completion => _engine.Completion;

    /// <summary>Opens the data folder, the peer port and the HTTP port, in this order. The store forms in the background.</summary>
    /// <param name="settings">The settings of this datacenter.</param>
    /// <param name="shutdown">How long requests may take to finish once the application stops.</param>
    /// <param name="callers">The resource limits for clients; shared by all datacenters, not owned.</param>
    /// <param name="loggers">Shared by all; not owned.</param>
    /// <param name="time">The clocks.</param>
    /// <exception cref="Exception">Any exception that <see cref="Failure"/> classifies.</exception>
    public static async Task<DatacenterHost> StartAsync(
        DatacenterSettings settings, TimeSpan shutdown, CallerLimits callers, ILoggerFactory loggers, TimeProvider time)
    {
        // Unusable certificate files stop the start before it creates or opens any data.
        var tls = settings.Tls?.Load(settings.Datacenter, loggers, time);
        try
        {
            return await OpenAsync(settings, tls, shutdown, callers, loggers, time);
        }
        catch
        {
            tls?.Dispose();
            throw;
        }
    }

    private static async Task<DatacenterHost> OpenAsync(
        DatacenterSettings settings, ServerTls? tls, TimeSpan shutdown, CallerLimits callers, ILoggerFactory loggers, TimeProvider time)
    {
        var engine = await EngineStart.RunAsync(settings, callers, loggers, time);
        var application = Build(settings.Http, tls, shutdown, callers, loggers);
        try
        {
            application.MapOrleansStore(engine.Store, callers.Facade with { Engine = settings.EngineName }, time);
            await application.StartAsync();
            return new DatacenterHost(engine, application, tls, settings, time);
        }
        catch (Exception exception)
        {
            await application.DisposeAsync();
            await engine.DisposeAsync();
            if (exception is IOException or SocketException)
            {
                throw new IOException($"{settings.Datacenter} cannot listen for HTTP on {settings.Http}: {exception.Message}", exception);
            }

            throw;
        }
    }

    /// <summary>
    /// Closes the HTTP port and finishes the requests in flight. From now on, the datacenter does not report that another one is safe to stop.
    /// </summary>
    public async Task StopRequestsAsync()
    {
        await _stopping.CancelAsync();
        _engine.Store.PrepareToStop();
        await _application.StopAsync();
    }

    /// <summary>Stops the engine gracefully: transfers leadership to other datacenters and finishes their pending requests.</summary>
    /// <param name="timeout">How long to wait for requests in flight.</param>
    public Task StopEngineAsync(TimeSpan timeout) => _engine.StopAsync(timeout);

    /// <summary>Immediately stops everything that is still running.</summary>
    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        await _announcing;
        await _application.DisposeAsync();
        await _engine.DisposeAsync();
        _tls?.Dispose();
        _stopping.Dispose();
    }

    private static WebApplication Build(IPEndPoint http, ServerTls? tls, TimeSpan shutdown, CallerLimits callers, ILoggerFactory loggers)
    {
        var builder = StoreHttpServer.CreateBuilder(loggers);
        builder.WebHost.ConfigureKestrel(server =>
        {
            server.ConfigureOrleansStore(callers.Http);
            server.Listen(http, endpoint => tls?.Protect(endpoint));
        });

        // Kestrel tries the factory that was registered last first.
        builder.Services.AddSingleton<IConnectionListenerFactory>(services =>
            new BoundedListenerFactory(ActivatorUtilities.CreateInstance<SocketTransportFactory>(services), callers.Accepted));

        builder.Services.Configure<HostOptions>(host => host.ShutdownTimeout = shutdown);
        return builder.Build();
    }
}
