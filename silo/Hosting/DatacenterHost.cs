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
using OrleansStore.Service;
using OrleansStore.Service.Replicas;
using OrleansStore.Silo.Engines;
using OrleansStore.Silo.Settings;

namespace OrleansStore.Silo.Hosting;

/// <summary>One datacenter of this process: its engine, and the web application in front of it.</summary>
internal sealed class DatacenterHost : IAsyncDisposable
{
    private readonly IDatacenterEngine _engine;
    private readonly WebApplication _application;
    private readonly CancellationTokenSource _stopping = new();
    private readonly Task _announcing;

    private DatacenterHost(IDatacenterEngine engine, WebApplication application, DatacenterSettings settings, TimeProvider time)
    {
        _engine = engine;
        _application = application;
        var address = AddressAnnouncement.Choose(settings.PublicHttp, settings.Http.Address, Address);
        _announcing = AddressAnnouncement.RunAsync(Store, address, time, _stopping.Token);
    }

    /// <summary>The name of the datacenter.</summary>
    public string Name => _engine.Name;

    /// <summary>The store, through this datacenter.</summary>
    public IStoreService Store => _engine.Store;

    /// <summary>Where it serves HTTP, with the port that was given to it where 0 was asked for.</summary>
    public string Address => _application.Urls.First();

    /// <summary>What its buckets in this process are doing.</summary>
    public BucketActivity Activity => _engine.Activity;

    /// <summary>Fails where the datacenter cannot go on.</summary>
    public Task Completion => _engine.Completion;

    /// <summary>Opens the data folder, the peer port and the HTTP port, in this order. The store forms in the background.</summary>
    /// <param name="settings">Of this datacenter.</param>
    /// <param name="shutdown">How long requests may take to finish once the application stops.</param>
    /// <param name="callers">What callers may take; shared by all, not owned.</param>
    /// <param name="loggers">Shared by all; not owned.</param>
    /// <param name="time">The clocks.</param>
    /// <exception cref="Exception">Whatever <see cref="Failure"/> tells apart.</exception>
    public static async Task<DatacenterHost> StartAsync(DatacenterSettings settings, TimeSpan shutdown, CallerLimits callers, ILoggerFactory loggers, TimeProvider time)
    {
        var engine = await EngineStart.RunAsync(settings, callers, loggers, time);
        var application = Build(settings.Http, shutdown, callers, loggers);
        try
        {
            application.MapOrleansStore(engine.Store, callers.Facade with { Engine = settings.EngineName }, time);
            await application.StartAsync();
            return new DatacenterHost(engine, application, settings, time);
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

    /// <summary>Ends the HTTP port: no new connections, requests under way are finished. Nobody is told any more that the others can do without one datacenter more.</summary>
    public async Task StopRequestsAsync()
    {
        await _stopping.CancelAsync();
        _engine.Store.PrepareToStop();
        await _application.StopAsync();
    }

    /// <summary>Ends the engine cleanly: leadership goes to other datacenters, and what they asked of this one is finished.</summary>
    /// <param name="patience">How long to wait for what is in flight.</param>
    public Task StopEngineAsync(TimeSpan patience) => _engine.StopAsync(patience);

    /// <summary>Ends at once whatever was not stopped.</summary>
    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        await _announcing;
        await _application.DisposeAsync();
        await _engine.DisposeAsync();
        _stopping.Dispose();
    }

    private static WebApplication Build(IPEndPoint http, TimeSpan shutdown, CallerLimits callers, ILoggerFactory loggers)
    {
        var builder = StoreHttpServer.CreateBuilder(loggers);
        builder.WebHost.ConfigureKestrel(server =>
        {
            server.ConfigureOrleansStore(callers.Http);
            server.Listen(http);
        });

        // The last one that is added is asked first.
        builder.Services.AddSingleton<IConnectionListenerFactory>(services =>
            new BoundedListenerFactory(ActivatorUtilities.CreateInstance<SocketTransportFactory>(services), callers.Accepted));

        builder.Services.Configure<HostOptions>(host => host.ShutdownTimeout = shutdown);
        return builder.Build();
    }
}
