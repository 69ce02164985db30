using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Orleans.TestingHost;
using OrleansStore.Client;
using OrleansStore.Client.Orleans;
using OrleansStore.Files.Blocks;
using OrleansStore.Grains.Abstractions;
using OrleansStore.Grains.Files;
using OrleansStore.Grains.Hosting;

namespace OrleansStore.Grains.Tests.Files;

/// <summary>A cluster of one silo, in which a test decides when the idle timeouts of transfers expire.</summary>
public sealed class TransferCluster : IAsyncLifetime, IDisposable
{
    private readonly TestFolder _folder = new();
    private readonly IdleTimers _timers = new();
    private InProcessTestCluster _cluster = null!;

    public IClusterClient Client => _cluster.Client;

    /// <summary>The number of activations that hold a transfer.</summary>
    public int Transfers => _timers.Running.Count;

    /// <summary>The memory that transfers have taken from the pool of the silo.</summary>
    public long PooledBytes => Enum.GetValues<PoolShare>().Sum(Silo.GetRequiredService<StoreEngine>().Datacenter.Files.Node.Context.Pool.UsedBytesOf);

    private IServiceProvider Silo => _cluster.Silos[0].ServiceProvider;

    public IStore Store(bool isInSilo)
    {
        var options = new GrainStoreOptions { Timeout = TimeSpan.FromSeconds(20) };
        return isInSilo ? new GrainStore(Silo.GetRequiredService<IStoreRouter>(), options, TimeProvider.System) : new GrainStore(Client, options);
    }

    public Task UntilAllIsFreeAsync() => Until.TrueAsync("no transfer holds anything", () => (Transfers, PooledBytes) == (0, 0));

    public void ExpireTransfers()
    {
        foreach (var timer in _timers.Running.Keys)
        {
            timer.Fire();
        }
    }

    public async Task InitializeAsync()
    {
        var builder = new InProcessTestClusterBuilder(1);
        builder.Options.ConfigureFileLogging = false;
        builder.ConfigureSilo((_, silo) => silo
            .AddOrleansStore(store => (store.Datacenter, store.DataDirectory, store.BucketCount) = ("dc1", _folder.Path, 1))
            .Services.AddSingleton<TimeProvider>(_timers));
        _cluster = builder.Build();
        await _cluster.DeployAsync();
        await Until.TrueAsync("the store is ready", () => Silo.GetRequiredService<StoreEngine>().Store.NotReadyReason is null);
    }

    public async Task DisposeAsync() => await _cluster.DisposeAsync();

    public void Dispose() => _folder.Dispose();

    /// <summary>The system's clock, except for the timers of transfer grains.</summary>
    private sealed class IdleTimers : TimeProvider
    {
        public ConcurrentDictionary<IdleTimer, bool> Running { get; } = [];

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            state is IGrainContext { GrainInstance: TransferGrain }
                ? new IdleTimer(this, () => callback(state))
                : base.CreateTimer(callback, state, dueTime, period);
    }

    private sealed class IdleTimer(IdleTimers timers, Action fire) : ITimer
    {
        public void Fire() => fire();

        public bool Change(TimeSpan dueTime, TimeSpan period) => timers.Running[this] = true;

        public void Dispose() => timers.Running.TryRemove(this, out _);

        public ValueTask DisposeAsync()
        {
            Dispose();
            return default;
        }
    }
}
