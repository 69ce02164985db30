using OrleansStore.Service.Status;

namespace OrleansStore.Grains.Tests.Harness;

/// <summary>Three clusters that many tests share, each with keys of its own.</summary>
public sealed class SharedClusters : IAsyncLifetime
{
    /// <summary>A keyspace that is there besides the default one.</summary>
    public const string Keyspace = "tests";

    public ThreeClusters Clusters { get; private set; } = null!;

    public async Task InitializeAsync()
    {
        Clusters = await ThreeClusters.StartAsync(hasPatientLinks: true);
        await Clusters.ReadyAsync();
        await Clusters.Engine(0).Store.PutKeyspaceAsync(new KeyspaceWish(Keyspace) { Buckets = 8 }, CancellationToken.None);
    }

    public async Task DisposeAsync() => await Clusters.DisposeAsync();
}
