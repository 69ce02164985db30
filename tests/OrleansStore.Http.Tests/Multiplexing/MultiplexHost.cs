using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using OrleansStore.Client;
using OrleansStore.Contract.Multiplexing;
using OrleansStore.Http.Tests.Support;
using OrleansStore.Service;

namespace OrleansStore.Http.Tests.Multiplexing;

/// <summary>A facade that multiplexes. Its middleware sees only plain requests, and counts them.</summary>
internal sealed class MultiplexHost : IAsyncDisposable
{
    private int _plainRequests;
    private int _upgrades;

    public TestHost Host { get; private set; } = null!;

    public int PlainRequests => Volatile.Read(ref _plainRequests);

    public int Upgrades => Volatile.Read(ref _upgrades);

    /// <summary>Runs before the facade for each plain request.</summary>
    public Action<HttpContext>? Intercept { get; set; }

    public static async Task<MultiplexHost> StartAsync(
        IStoreService? store = null, HttpFacadeOptions? options = null, TimeProvider? time = null, Action<WebApplicationBuilder>? configure = null)
    {
        var host = new MultiplexHost();
        host.Host = await TestHost.StartAsync(store, options ?? new() { AllowsMultiplexing = true }, configure, time: time, use: app => app.Use((http, next) =>
        {
            Interlocked.Increment(ref http.Request.Path == Frame.Path ? ref host._upgrades : ref host._plainRequests);
            host.Intercept?.Invoke(http);
            return next(http);
        }));
        return host;
    }

    public HttpStore Connect(Action<StoreClientOptions>? configure = null, TimeProvider? time = null)
    {
        var limit = TimeSpan.FromMinutes(1);
        var options = new StoreClientOptions
        {
            Endpoints = [Host.Address], LearnsEndpoints = false, Timeout = limit, AttemptTimeout = limit, ConnectTimeout = limit,
        };
        configure?.Invoke(options);
        return new HttpStore(options, time);
    }

    /// <summary>Returns a client whose multiplexed connection is open.</summary>
    public async Task<HttpStore> ConnectMultiplexedAsync(Action<StoreClientOptions>? configure = null, TimeProvider? time = null)
    {
        var store = Connect(configure, time);
        await AwaitMultiplexedAsync(store);
        return store;
    }

    public Task AwaitMultiplexedAsync(HttpStore store) => Until.TrueAsync("a read is multiplexed", async () =>
    {
        var before = PlainRequests;
        await store.GetAsync("warm");
        return PlainRequests == before;
    });

    /// <summary>Upgrades a connection without the client library.</summary>
    public async Task<Stream> UpgradeAsync()
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, Frame.Path) { Headers = { { "Connection", "Upgrade" }, { "Upgrade", Frame.Protocol } } };
        var response = await Host.Client.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
        Assert.Equal(HttpStatusCode.SwitchingProtocols, response.StatusCode);
        return await response.Content.ReadAsStreamAsync();
    }

    public ValueTask DisposeAsync() => Host.DisposeAsync();
}
