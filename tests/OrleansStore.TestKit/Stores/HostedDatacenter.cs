using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging.Abstractions;
using OrleansStore.Embedded;
using OrleansStore.Http;
using OrleansStore.Http.Hosting;
using OrleansStore.Service;

namespace OrleansStore.TestKit.Stores;

/// <summary>A datacenter in this process, with the servers of its fronts.</summary>
internal sealed class HostedDatacenter(EmbeddedDatacenter engine, TimeProvider time) : IAsyncDisposable
{
    private readonly Stack<WebApplication> _servers = [];

    public IStoreService Store => engine.Store;

    /// <summary>The address of the HTTP API.</summary>
    public Uri Address { get; private set; } = null!;

    /// <summary>Starts a store of one datacenter with its HTTP API, for a test that needs real files. It is ready when this returns.</summary>
    public static async Task<HostedDatacenter> StartAsync(EmbeddedOptions options)
    {
        var time = TimeProvider.System;
        var datacenter = new HostedDatacenter(await EmbeddedDatacenter.StartAsync(options, NullLoggerFactory.Instance, time), time);
        await datacenter.ServeHttpAsync();
        await datacenter.ReadyAsync();
        return datacenter;
    }

    public Task ReadyAsync() => Until.TrueAsync(
        $"{engine.Name} is ready at the newest feature level", async () => Store.NotReadyReason is null && !(await Store.GetVersionAsync()).IsPending);

    public async Task ServeHttpAsync(HttpFacadeOptions? options = null)
    {
        options = (options ?? new()) with { AllowsMultiplexing = true, DefaultTimeout = StoreFixture.RequestTimeout };
        var app = await ServeAsync(server => server.Listen(IPAddress.Loopback, 0), app => app.MapOrleansStore(Store, options, time));
        Address = new Uri(app.Urls.Single());
    }

    /// <summary>Starts a server, which stops with the datacenter.</summary>
    public async Task<WebApplication> ServeAsync(Action<KestrelServerOptions> listen, Action<WebApplication> map, Action<IServiceCollection>? add = null)
    {
        var builder = StoreHttpServer.CreateBuilder(NullLoggerFactory.Instance);
        add?.Invoke(builder.Services);
        builder.WebHost.ConfigureKestrel(server =>
        {
            server.ConfigureOrleansStore();
            listen(server);
        });
        var app = builder.Build();
        _servers.Push(app);
        map(app);
        await app.StartAsync();
        return app;
    }

    /// <summary>Closes the ports, and hands leadership over to the other datacenters.</summary>
    public async Task StopAsync()
    {
        await StopServersAsync();
        await engine.StopAsync(TimeSpan.FromSeconds(2));
    }

    public async ValueTask DisposeAsync()
    {
        await StopServersAsync();
        await engine.DisposeAsync();
    }

    public async Task StopServersAsync()
    {
        while (_servers.TryPop(out var server))
        {
            // Connections that are still open after this time are aborted.
            await server.StopAsync(TimeSpan.FromSeconds(1));
            await server.DisposeAsync();
        }
    }
}
