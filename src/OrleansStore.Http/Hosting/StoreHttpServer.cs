using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using OrleansStore.Http.Authentication;
using OrleansStore.Http.Listening;
using OrleansStore.Service;
using OrleansStore.Service.Access;
using OrleansStore.Service.Work;

namespace OrleansStore.Http.Hosting;

/// <summary>The web server of a store that runs inside the user's application.</summary>
/// <remarks>It starts after all hosted services and stops before them, so the store is running whichever of the two was registered first.</remarks>
internal sealed class StoreHttpServer(IOptions<StoreHttpOptions> options, IServiceProvider services, ILoggerFactory loggers)
    : IHostedLifecycleService, IAsyncDisposable, IDisposable
{
    private WebApplication? _application;
    private IStoreService? _store;
    private ServerTls? _tls;
    private WebServerLimits? _limits;
    private WorkGroup? _announcing;

    /// <summary>Returns a builder that no configuration file, environment variable or signal can reach.</summary>
    /// <param name="loggers">Where the server logs. The application does not dispose of it.</param>
    public static WebApplicationBuilder CreateBuilder(ILoggerFactory loggers) => CreateBuilder(loggers, MemoryPlan.OfProcess(configuredBytes: null));

    public static WebApplicationBuilder CreateBuilder(ILoggerFactory loggers, MemoryPlan memory)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions
        {
            ApplicationName = typeof(StoreHttpServer).Assembly.GetName().Name,
            ContentRootPath = AppContext.BaseDirectory,
            EnvironmentName = Environments.Production,
        });

        // No budget covers what the server reads ahead of a waiting request. By default that is a megabyte for each connection.
        builder.WebHost.UseKestrelCore()
            .UseSockets(sockets => (sockets.MaxReadBufferSize, sockets.MaxWriteBufferSize) = (memory.InputBufferBytes, memory.OutputBufferBytes));
        builder.Services.AddSingleton<IMemoryPoolFactory<byte>>(new ConnectionBuffers(maxFreeBytes: 256 * memory.OutputBufferBytes));
        builder.Services.AddSingleton<IStartupFilter>(new Http2RequestFilter());
        builder.Services.AddSingleton(loggers);
        builder.Services.AddSingleton<IHostLifetime, NoSignals>();
        return builder;
    }

    public async Task StartedAsync(CancellationToken cancellationToken)
    {
        var settings = options.Value;
        _store = services.GetService<IStoreService>()
            ?? throw new InvalidOperationException("AddOrleansStoreHttp needs a store in this process. Call AddOrleansStore on the silo builder.");
        RequireProtection(settings, _store.Access);
        _tls = settings.Tls?.Load(_store.Datacenter, loggers, services.GetService<TimeProvider>() ?? TimeProvider.System);
        _tls?.ReportTo(_store);
        _limits = new WebServerLimits(settings.Memory, settings.Descriptors, loggers, TimeProvider.System);
        var builder = _limits.CreateBuilder(servesOperators: true);
        builder.WebHost.ConfigureKestrel(server => server.Listen(settings.Listen, endpoint => _tls?.Protect(endpoint)));
        _application = builder.Build();
        var facade = settings.Facade.FitTo(settings.Memory);
        facade = settings.PublicAddress is { } named ? facade with { AllowedHosts = [.. facade.AllowedHosts, named.IdnHost] } : facade;
        _application.MapOrleansStore(_store, facade, TimeProvider.System);
        await _application.StartAsync(cancellationToken);
        var address = AddressAnnouncement.Choose(settings.PublicAddress, settings.Listen.Address, _application.Urls.First());
        _announcing = AddressAnnouncement.CreateGroup(_store, TimeProvider.System);
        AddressAnnouncement.Start(_announcing, _store, "http", address, _store.AnnounceAsync);
    }

    public async Task StoppingAsync(CancellationToken cancellationToken)
    {
        if (_application is not null)
        {
            _store!.PrepareToStop();
            await _application.StopAsync(cancellationToken);
            await (_announcing?.StopAsync() ?? Task.CompletedTask);
        }
    }

    public Task StartingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        await (_application?.DisposeAsync() ?? ValueTask.CompletedTask);
        _tls?.Dispose();
        _limits?.Dispose();
    }

    public void Dispose()
    {
        ((IDisposable?)_application)?.Dispose();
        _tls?.Dispose();
        _limits?.Dispose();
    }

    private static void RequireProtection(StoreHttpOptions settings, AccessControl? access)
    {
        var isLoopback = IPAddress.IsLoopback(settings.Listen.Address);
        if (access is { Mode: not AccessMode.On, Options.IsOffByChoice: false } && (!isLoopback || settings.PublicAddress is { IsLoopback: false }))
        {
            var address = isLoopback ? $"{settings.PublicAddress}" : $"{settings.Listen}";
            throw new InvalidOperationException($"The HTTP API cannot be served at {address}. {Entrance.OpenByAccident}");
        }

        if (access is { Mode: AccessMode.On, Options.IsHttpEncrypted: false } && !isLoopback && settings.Tls is null)
        {
            throw new InvalidOperationException(
                $"The HTTP API cannot listen on {settings.Listen} without TLS, because tokens could be read on the network. Set the option Tls. " +
                "Behind a proxy that provides TLS, set Access.Http to Encrypted in the options of the store.");
        }
    }
}
