using System.Net.Sockets;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using OrleansStore.Http;
using OrleansStore.Http.Hosting;
using OrleansStore.Http.Listening;
using OrleansStore.S3;
using OrleansStore.Service;
using OrleansStore.Service.Replicas;
using OrleansStore.Silo.Engines;
using OrleansStore.Silo.Limits;
using OrleansStore.Silo.Settings;

namespace OrleansStore.Silo.Hosting;

/// <summary>One datacenter of this process: its engine, and the web applications in front of it.</summary>
internal sealed class DatacenterHost : IAsyncDisposable
{
    private readonly IDatacenterEngine _engine;
    private readonly WebApplication _application;
    private readonly WebApplication? _s3;
    private readonly ServerTls? _tls;
    private readonly CancellationTokenSource _stopping = new();
    private readonly Task _announcing;

    private DatacenterHost(
        IDatacenterEngine engine, WebApplication application, WebApplication? s3, ServerTls? tls, DatacenterSettings settings, TimeProvider time)
    {
        _engine = engine;
        _application = application;
        _s3 = s3;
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

    /// <summary>The address of the S3 front; null if there is none.</summary>
    public string? S3Address => _s3?.Urls.First();

    /// <summary>The activity of its buckets in this process.</summary>
    public BucketActivity Activity => _engine.Activity;

    /// <summary>Fails if the datacenter cannot continue.</summary>
    public Task Completion => _engine.Completion;

    /// <summary>Opens the data folder, the peer port, the HTTP port and the S3 port, in this order. The store forms in the background.</summary>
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
        var application = Build(server => server.Listen(settings.Http, endpoint => tls?.Protect(endpoint)), shutdown, callers, loggers);
        WebApplication? s3 = null;
        try
        {
            application.MapOrleansStore(engine.Store, callers.Facade with { Engine = settings.EngineName }, time);
            await application.StartAsync();
            if (settings.S3 is { } front)
            {
                s3 = Build(server => server.ListenForS3(front.Address, tls), shutdown, callers, loggers);
                s3.MapS3(engine.Store, new S3Options(front.RootKey, callers.Facade), time);
                await s3.StartAsync();
            }

            return new DatacenterHost(engine, application, s3, tls, settings, time);
        }
        catch (Exception exception)
        {
            await (s3?.DisposeAsync() ?? default);
            await application.DisposeAsync();
            await engine.DisposeAsync();
            if (exception is IOException or SocketException)
            {
                var port = s3 is null ? $"HTTP on {settings.Http}" : $"S3 on {settings.S3!.Address}";
                throw new IOException($"{settings.Datacenter} cannot listen for {port}: {exception.Message}", exception);
            }

            throw;
        }
    }

    /// <summary>
    /// Closes the HTTP and S3 ports and finishes the requests in flight. From now on, the datacenter does not report that another one is safe to stop.
    /// </summary>
    public async Task StopRequestsAsync()
    {
        await _stopping.CancelAsync();
        _engine.Store.PrepareToStop();
        await Task.WhenAll(_application.StopAsync(), _s3?.StopAsync() ?? Task.CompletedTask);
    }

    /// <summary>Stops the engine gracefully: transfers leadership to other datacenters and finishes their pending requests.</summary>
    /// <param name="timeout">How long to wait for requests in flight.</param>
    public Task StopEngineAsync(TimeSpan timeout) => _engine.StopAsync(timeout);

    /// <summary>Immediately stops everything that is still running.</summary>
    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        await _announcing;
        await (_s3?.DisposeAsync() ?? default);
        await _application.DisposeAsync();
        await _engine.DisposeAsync();
        _tls?.Dispose();
        _stopping.Dispose();
    }

    private static WebApplication Build(Action<KestrelServerOptions> listen, TimeSpan shutdown, CallerLimits callers, ILoggerFactory loggers)
    {
        var builder = StoreHttpServer.CreateBuilder(loggers);
        builder.WebHost.ConfigureKestrel(server =>
        {
            server.ConfigureOrleansStore(callers.Http);
            listen(server);
        });

        // Kestrel tries the factory that was registered last first.
        builder.Services.AddSingleton<IConnectionListenerFactory>(services =>
            new BoundedListenerFactory(ActivatorUtilities.CreateInstance<SocketTransportFactory>(services), callers.Accepted));

        builder.Services.Configure<HostOptions>(host => host.ShutdownTimeout = shutdown);
        return builder.Build();
    }
}
