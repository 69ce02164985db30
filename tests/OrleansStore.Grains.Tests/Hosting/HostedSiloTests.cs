using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orleans.Concurrency;
using Orleans.Configuration;
using OrleansStore.Client;
using OrleansStore.Client.Orleans;
using OrleansStore.Grains.Hosting;
using OrleansStore.Http.Hosting;

namespace OrleansStore.Grains.Tests.Hosting;

public interface IFlushingGrain : IGrainWithStringKey
{
    /// <summary>Counts the call in memory.</summary>
    Task AddAsync();
}

public interface IFlushingWorker : IFlushingGrain;

/// <summary>The start and the stop of a silo that hosts both the store and the application's grains.</summary>
[Trait("Category", "Integration")]
public sealed class HostedSiloTests : IDisposable
{
    // No machine has this address, so a start that is not refused fails in another way.
    private static readonly IPAddress Elsewhere = IPAddress.Parse("192.0.2.1");

    private readonly TestFolder _folder = new();
    private readonly int _port = FreePorts.Take(3);

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Grains_SaveEveryAcknowledgedCall_WhenTheHostStops()
    {
        var counts = new long[3];
        using (var host = Build())
        {
            await host.StartAsync();
            var grains = host.Services.GetRequiredService<IGrainFactory>();
            IFlushingGrain[] all = [Get("0"), Get("1"), grains.GetGrain<IFlushingWorker>("2")];
            await Task.WhenAll(all.Select((_, i) => AddAsync(i)));

            // One grain is called throughout the stop.
            var stopping = host.StopAsync();
            while (!stopping.IsCompleted)
            {
                await Task.WhenAny(AddAsync(0), stopping);
            }

            await stopping;

            IFlushingGrain Get(string key) => grains.GetGrain<IFlushingGrain>(key, typeof(FlushingGrain).FullName);

            async Task AddAsync(int i)
            {
                await all[i].AddAsync();
                Interlocked.Increment(ref counts[i]);
            }
        }

        using var restarted = Build();
        await restarted.StartAsync();
        var store = restarted.Services.GetRequiredService<IStore>();
        Assert.Equal(counts.Select(static count => $"{count}"), await Task.WhenAll(counts.Select(async (_, i) => await store.GetTextAsync($"{i}"))));
        await restarted.StopAsync();
    }

    [Fact]
    public async Task OpenStore_DoesNotStart_IfTheGatewayListensBeyondLoopback()
    {
        using var host = Build(services => services.Configure<EndpointOptions>(ports => ports.GatewayListeningEndpoint = new(Elsewhere, _port + 1)));

        Assert.Contains("Access.Mode", (await Assert.ThrowsAsync<ArgumentException>(() => host.StartAsync())).Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task ClosedStore_DoesNotStart_IfTheGatewayListensBeyondLoopbackWithoutTls()
    {
        using var host = Build(services => services
            .Configure<OrleansStoreOptions>(store => store.Access = new() { Mode = AccessMode.On })
            .Configure<EndpointOptions>(ports => ports.GatewayListeningEndpoint = new(Elsewhere, _port + 1)));

        Assert.Contains("UseTls", (await Assert.ThrowsAsync<ArgumentException>(() => host.StartAsync())).Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(AccessMode.Audit, "Access.Mode")]
    [InlineData(AccessMode.On, "without TLS")]
    public async Task HttpApi_DoesNotListenBeyondLoopback_WithoutProtection(AccessMode mode, string reason)
    {
        using var host = Build(services => services
            .Configure<OrleansStoreOptions>(store => store.Access = new() { Mode = mode })
            .Configure<StoreHttpOptions>(http => http.Listen = new(Elsewhere, _port + 2)));

        Assert.Contains(reason, (await Assert.ThrowsAsync<InvalidOperationException>(() => host.StartAsync())).Message, StringComparison.Ordinal);
        await host.StopAsync();
    }

    private IHost Build(Action<IServiceCollection>? configure = null)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.UseOrleans(
            silo => silo.UseLocalhostClustering(_port, _port + 1).AddOrleansStore(store => (store.DataDirectory, store.BucketCount) = (_folder.Path, 2)));
        builder.Services.AddOrleansStoreClient(client => client.Timeout = TimeSpan.FromSeconds(20));
        builder.Services.AddOrleansStoreHttp(http => http.Listen = new IPEndPoint(IPAddress.Loopback, _port + 2));
        configure?.Invoke(builder.Services);
        return builder.Build();
    }
}

public class FlushingGrain(IStore store) : Grain, IFlushingGrain
{
    private long _count;

    public Task AddAsync()
    {
        _count++;
        return Task.CompletedTask;
    }

    public override async Task OnDeactivateAsync(DeactivationReason reason, CancellationToken cancellationToken)
    {
        if (_count > 0)
        {
            await store.IncrementAsync(this.GetPrimaryKeyString(), _count, cancellationToken: cancellationToken).ThrowIfNotApplied();
        }
    }
}

[StatelessWorker]
public sealed class BufferingWorker(IStore store) : FlushingGrain(store), IFlushingWorker;
