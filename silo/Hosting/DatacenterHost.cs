using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using OrleansStore.Discovery;
using OrleansStore.Http;
using OrleansStore.Http.Hosting;
using OrleansStore.Http.Listening;
using OrleansStore.Service;
using OrleansStore.Service.Fronts;
using OrleansStore.Service.Replicas;
using OrleansStore.Service.Work;
using OrleansStore.Silo.Engines;
using OrleansStore.Silo.Limits;
using OrleansStore.Silo.Settings;

namespace OrleansStore.Silo.Hosting;

/// <summary>One datacenter of this process: its engine, and the web applications in front of it.</summary>
internal sealed class DatacenterHost : IAsyncDisposable
{
    private readonly IDatacenterEngine _engine;
    private readonly ServiceRegistry _registry;
    private readonly WebApplication _application;
    private readonly List<(Front Front, WebApplication Application)> _fronts;
    private readonly ServerTls? _tls;
    private readonly WorkGroup _announcing;

    private DatacenterHost(
        IDatacenterEngine engine,
        ServiceRegistry registry,
        WebApplication application,
        List<(Front Front, WebApplication Application)> fronts,
        ServerTls? tls,
        DatacenterSettings settings,
        TimeProvider time)
    {
        _engine = engine;
        _registry = registry;
        _application = application;
        _fronts = fronts;
        _tls = tls;
        var address = AddressAnnouncement.Choose(settings.PublicHttp, settings.Http.Address, Address);
        _announcing = AddressAnnouncement.CreateGroup(Store, time);
        AddressAnnouncement.Start(_announcing, Store, "http", address, Store.AnnounceAsync);
        fronts.ForEach(each => Announce(each, settings.PublicHttp));
    }

    /// <summary>The name of the silo. The first silo of a datacenter has the datacenter's name.</summary>
    public string Name => _engine.Name;

    /// <summary>The store, through this datacenter.</summary>
    public IStoreService Store => _engine.Store;

    /// <summary>The HTTP address. If port 0 was requested, it contains the assigned port.</summary>
    public string Address => _application.Urls.First();

    /// <summary>The addresses of its other fronts.</summary>
    public IEnumerable<(string Protocol, string Address)> FrontAddresses => _fronts.Select(static each =>
        (each.Front.Protocol, each.Front.IsHttp ? each.Application.Urls.First() : each.Application.Urls.First()["http://".Length..]));

    /// <summary>The activity of its buckets in this process.</summary>
    public BucketActivity Activity => _engine.Activity;

    /// <summary>Fails if the datacenter cannot continue.</summary>
    public Task Completion => _engine.Completion;

    /// <inheritdoc cref="IDatacenterEngine.CanRejoin"/>
    public bool CanRejoin => _engine.CanRejoin;

    /// <summary>Opens the data folder, the peer port, the ports of the fronts and the HTTP port, in this order. The store forms in the background.</summary>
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
        var engine = await StartEngineAsync(settings, callers, loggers, time);
        tls?.ReportTo(engine.Store);
        var application = Build(server => server.Listen(settings.Http, endpoint => tls?.Protect(endpoint)), shutdown, callers, servesOperators: true);
        var registry = new ServiceRegistry(engine.Store, new RegistryOptions { CheckNetworks = callers.Facade.CheckNetworks }, time, loggers);
        var facade = callers.Facade with { Engine = settings.EngineName, Registry = registry, Shared = new(callers.Facade, time, engine.Store) };
        List<(Front Front, WebApplication Application)> fronts = [];
        Front? opening = null;
        try
        {
            application.MapOrleansStore(engine.Store, facade with { AllowsMultiplexing = true }, time);
            foreach (var front in Fronts.Of(settings, engine.Store, tls, facade, time))
            {
                opening = front;
                var server = Build(front.Listen, shutdown, callers, servesOperators: false, front.AddServices);
                fronts.Add((front, server));
                front.Map(server);
                await server.StartAsync();
            }

            // This port reports readiness, after which clients expect the other ports to be open.
            opening = null;
            await application.StartAsync();
            return new DatacenterHost(engine, registry, application, fronts, tls, settings, time);
        }
        catch (Exception exception)
        {
            await DisposeAsync(fronts);
            await application.DisposeAsync();
            await registry.DisposeAsync();
            await engine.DisposeAsync();
            if (exception is IOException or SocketException)
            {
                var port = opening is not null ? $"{opening.Name} on {opening.Address}" : $"HTTP on {settings.Http}";
                throw WithPortAdvice($"{settings.Datacenter} cannot listen for {port}: {exception.Message}", opening?.Flag ?? settings.HttpFlag, exception);
            }

            throw;
        }
    }

    /// <summary>
    /// Closes the ports of clients and finishes the requests in flight. From now on, the datacenter does not report that another one is safe to stop.
    /// </summary>
    public async Task StopRequestsAsync()
    {
        _announcing.Cancel();
        _engine.Store.PrepareToStop();
        await Task.WhenAll([_application.StopAsync(), _registry.StopAsync(), .. _fronts.Select(static each => each.Application.StopAsync())]);
    }

    /// <summary>Stops the engine gracefully: transfers leadership to other datacenters and finishes their pending requests.</summary>
    /// <param name="timeout">How long to wait for requests in flight.</param>
    public Task StopEngineAsync(TimeSpan timeout) => _engine.StopAsync(timeout);

    /// <summary>Immediately stops everything that is still running.</summary>
    public async ValueTask DisposeAsync()
    {
        await _announcing.StopAsync();
        await DisposeAsync(_fronts);
        await _application.DisposeAsync();
        await _registry.DisposeAsync();
        await _engine.DisposeAsync();
        _tls?.Dispose();
    }

    private static async Task<IDatacenterEngine> StartEngineAsync(DatacenterSettings settings, CallerLimits callers, ILoggerFactory loggers, TimeProvider time)
    {
        try
        {
            return await EngineStart.RunAsync(settings, callers, loggers, time);
        }
        catch (IOException exception) when (IsPortTaken(exception))
        {
            throw WithPortAdvice(exception.Message, settings.EnginePortFlags, exception);
        }
    }

    // Windows denies access to a port that another program holds exclusively, or that Hyper-V has reserved.
    private static bool IsPortTaken(Exception exception) =>
        exception.GetBaseException() is SocketException { SocketErrorCode: SocketError.AddressAlreadyInUse or SocketError.AccessDenied };

    private static IOException WithPortAdvice(string failure, string flags, Exception cause) => new(
        IsPortTaken(cause)
            ? $"{failure.TrimEnd('.')}. Choose a free port with {flags}, or stop the store or other program that has this one."
            : $"{failure.TrimEnd('.')}. Choose another address with {flags}.",
        cause);

    private static async Task DisposeAsync(List<(Front Front, WebApplication Application)> fronts)
    {
        foreach (var (_, application) in fronts)
        {
            await application.DisposeAsync();
        }
    }

    /// <summary>Announces the address of a front. It has the host of the public HTTP address, if there is one, because certificates name that.</summary>
    private void Announce((Front Front, WebApplication Application) served, Uri? publicHttp)
    {
        var (front, bound) = (served.Front, served.Application.Urls.First());
        if (front.Keyspace is null)
        {
            return;
        }

        var named = publicHttp is null || IPAddress.IsLoopback(front.Address.Address) ? null : new UriBuilder(bound) { Host = publicHttp.Host }.Uri;
        var address = AddressAnnouncement.Choose(named, front.Address.Address, bound);
        AddressAnnouncement.Start(_announcing, Store, front.Protocol, address, new FrontAddresses(Store, front.Protocol, front.Keyspace).AnnounceAsync);
    }

    private static WebApplication Build(
        Action<KestrelServerOptions> listen, TimeSpan shutdown, CallerLimits callers, bool servesOperators, Action<IServiceCollection>? addServices = null)
    {
        var builder = callers.Http.CreateBuilder(servesOperators);
        addServices?.Invoke(builder.Services);
        builder.WebHost.ConfigureKestrel(listen);
        builder.Services.Configure<HostOptions>(host => host.ShutdownTimeout = shutdown);
        return builder.Build();
    }
}
