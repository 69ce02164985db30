using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using OrleansStore.Client;
using OrleansStore.Client.Orleans;
using OrleansStore.Grains.Tests.Harness;

namespace OrleansStore.Grains.Tests.Hosting;

/// <summary>Orleans clients are upgraded before the silos.</summary>
[Trait("Category", "Slow")]
public sealed class ClientUpgradeTests : IDisposable
{
    private static readonly TimeSpan Patience = CallOptions.MaxTimeout;

    private readonly TestFolder _folder = new();
    private readonly int _port = FreePorts.Take(2);

    private string Flags => $"--datacenter dc1 --http 127.0.0.1:0 --gateway-port {_port} --silo-port {_port + 1}";

    public void Dispose() => _folder.Dispose();

    [OlderReleaseFact]
    public async Task Client_WorksWithThePreviousRelease_AndAcrossTheUpgradeOfItsSilo()
    {
        await using var older = SiloRun.OfRelease(OlderReleaseFactAttribute.Program, _folder.Path, Flags);
        await older.ReadyAsync(1);
        using var client = await ConnectAsync();
        var grains = client.Services.GetRequiredService<IClusterClient>();
        GrainStore[] stores = [new(grains, new() { Timeout = Patience }), new(grains, new() { Timeout = Patience, Token = "unchecked" })];
        foreach (var store in stores)
        {
            await UseEveryGrainAsync(store);
        }

        await older.TerminateAsync();
        await using var newer = new SiloRun(_folder.Path, Flags);
        await newer.ReadyAsync(1);

        foreach (var store in stores)
        {
            await UseEveryGrainAsync(store);
        }

        Assert.Equal("4", await stores[0].GetTextAsync("count"));
    }

    private static async Task UseEveryGrainAsync(GrainStore store)
    {
        await store.IncrementAsync("count").ThrowIfNotApplied();
        await using var events = store.WatchAsync(WatchRequest.ForKey("a/key")).GetAsyncEnumerator();
        Assert.True(await events.MoveNextAsync());
        await store.PutTextAsync("a/key", "1").ThrowIfNotApplied();
        while (events.Current.Kind != WatchEventKind.Change)
        {
            Assert.True(await events.MoveNextAsync().AsTask().WaitAsync(Patience));
        }

        Assert.Equal("1", await store.GetTextAsync("a/key"));
        Assert.Single(await store.ScanAsync(ScanOptions.OfPrefix("a/")).ToListAsync());
        string[] keys = [.. Enumerable.Range(0, 100).Select(static number => $"many/{number}")];
        await store.PutManyAsync(keys.Select(static key => Operation.Put(key, key))).ThrowIfNotApplied();
        Assert.Equal(keys, (await store.GetManyAsync(keys)).Select(static item => item?.GetText()));
        Assert.Null(await store.FindLockAsync("lock"));
        await store.Files.WriteAsync("file", new byte[3 << 20]);
        Assert.Equal(3 << 20, (await store.Files.ReadAllBytesAsync("file"))!.Length);
    }

    private async Task<IHost> ConnectAsync()
    {
        var builder = new HostApplicationBuilder(new HostApplicationBuilderSettings { DisableDefaults = true });
        builder.UseOrleansClient(client => client.UseLocalhostClustering(_port, serviceId: "orleansstore", clusterId: "dc1"));
        var host = builder.Build();
        await host.StartAsync().WaitAsync(2 * Patience);
        return host;
    }
}
