using System.Globalization;
using Microsoft.Extensions.DependencyInjection;
using Orleans.TestingHost;
using OrleansStore.Client;
using OrleansStore.Client.Orleans;
using OrleansStore.Grains;
using OrleansStore.Grains.Abstractions;
using OrleansStore.Grains.Buckets;
using OrleansStore.Grains.Hosting;

namespace OrleansStore.TestKit.Stores;

/// <summary>Three test clusters of one silo each, three datacenters of one store, linked by clients over sockets; their files in a folder of its own.</summary>
public sealed class ThreeClusters : IAsyncDisposable
{
    public const int Size = 3;

    private readonly TestFolder _folder = new();
    private readonly int[] _siloPorts = [FreePorts.Take(), FreePorts.Take(), FreePorts.Take()];
    private readonly int[] _gatewayPorts = [FreePorts.Take(), FreePorts.Take(), FreePorts.Take()];
    private readonly int _listenPort = FreePorts.Take();
    private readonly TestCluster?[] _clusters = new TestCluster?[Size];
    private readonly TimeSpan _hibernateAfter;
    private readonly bool _hasPatientLinks;
    private TcpProxy? _proxy;

    private ThreeClusters(TimeSpan hibernateAfter, bool hasPatientLinks) => (_hibernateAfter, _hasPatientLinks) = (hibernateAfter, hasPatientLinks);

    /// <param name="hibernateAfter">When idle buckets sleep.</param>
    /// <param name="isLastProxied">Whether everybody reaches the gateway of the last datacenter through <see cref="Proxy"/>.</param>
    /// <param name="hasPatientLinks">Whether links stay up while the machine stalls. Use it if no datacenter fails.</param>
    public static async Task<ThreeClusters> StartAsync(TimeSpan? hibernateAfter = null, bool isLastProxied = false, bool hasPatientLinks = false)
    {
        var clusters = new ThreeClusters(hibernateAfter ?? TimeSpan.FromMinutes(1), hasPatientLinks);
        clusters._proxy = isLastProxied ? new TcpProxy(clusters._listenPort, clusters._gatewayPorts[^1]) : null;
        await Task.WhenAll(Enumerable.Range(0, Size).Select(clusters.StartClusterAsync));
        await clusters.ReadyAsync();
        return clusters;
    }

    public static int[] Others(int datacenter) => [.. Enumerable.Range(0, Size).Where(i => i != datacenter)];

    /// <summary>A store over the cluster client of a datacenter.</summary>
    public IStore Client(int datacenter) => new GrainStore(_clusters[datacenter]!.Client, new GrainStoreOptions { Timeout = TimeSpan.FromSeconds(50) });

    /// <summary>A store as grains of a datacenter's silo have it.</summary>
    public IStore InSilo(int datacenter) =>
        new GrainStore(Service<IStoreRouter>(datacenter), new GrainStoreOptions { Timeout = TimeSpan.FromSeconds(50) }, TimeProvider.System);

    /// <summary>How many bucket grains are active in all datacenters.</summary>
    public int ActiveGrains() => Enumerable.Range(0, Size).Sum(i => Activations(i).Count);

    /// <summary>Stands before the gateway of the last datacenter, where a test asked for it.</summary>
    internal TcpProxy Proxy => _proxy!;

    internal StoreEngine Engine(int datacenter) => Service<StoreEngine>(datacenter);

    internal BucketGrains Activations(int datacenter) => Service<BucketGrains>(datacenter);

    internal TestCluster Cluster(int datacenter) => _clusters[datacenter]!;

    public async Task StartClusterAsync(int datacenter)
    {
        var builder = new TestClusterBuilder(1);
        builder.Options.ClusterId = Name(datacenter);
        builder.Options.ServiceId = "orleansstore";
        builder.Options.BaseSiloPort = _siloPorts[datacenter];
        builder.Options.BaseGatewayPort = _gatewayPorts[datacenter];
        builder.Options.ConnectionTransport = ConnectionTransportType.TcpSocket;
        builder.Options.ConfigureFileLogging = false;
        builder.Properties[DatacenterConfigurator.Datacenter] = Name(datacenter);
        builder.Properties[DatacenterConfigurator.Folder] = _folder.Path;
        builder.Properties[DatacenterConfigurator.HasPatientLinks] = _hasPatientLinks ? bool.TrueString : bool.FalseString;
        builder.Properties[DatacenterConfigurator.HibernateAfterMs] = _hibernateAfter.TotalMilliseconds.ToString(CultureInfo.InvariantCulture);
        builder.Properties[DatacenterConfigurator.Remotes] = string.Join(',', Others(datacenter).Select(other => $"{Name(other)}:{_gatewayPorts[other]}"));
        if (datacenter == Size - 1 && _proxy is not null)
        {
            builder.Properties[DatacenterConfigurator.GatewayListenPort] = _listenPort.ToString(CultureInfo.InvariantCulture);
        }

        builder.AddSiloBuilderConfigurator<DatacenterConfigurator>();
        var cluster = builder.Build();
        await cluster.DeployAsync();
        _clusters[datacenter] = cluster;
    }

    /// <summary>Ends a cluster without a farewell: its silo's stop is cancelled before it begins.</summary>
    public async Task KillAsync(int datacenter)
    {
        var cluster = _clusters[datacenter]!;
        _clusters[datacenter] = null;
        await cluster.KillClientAsync();
        await cluster.KillSiloAsync(cluster.Primary!);
        await cluster.DisposeAsync();
    }

    public async Task StopAsync(int datacenter)
    {
        var cluster = _clusters[datacenter]!;
        _clusters[datacenter] = null;
        await cluster.StopAllSilosAsync();
        await cluster.DisposeAsync();
    }

    public Task ReadyAsync() => Until.TrueAsync(
        "all datacenters are ready",
        () => Enumerable.Range(0, Size).Where(i => _clusters[i] is not null).All(i => Engine(i).Store.NotReadyReason is null),
        seconds: 60);

    public async ValueTask DisposeAsync()
    {
        foreach (var cluster in _clusters.OfType<TestCluster>())
        {
            await cluster.StopAllSilosAsync();
            await cluster.DisposeAsync();
        }

        if (_proxy is { } proxy)
        {
            await proxy.DisposeAsync();
        }

        _folder.Dispose();
    }

    private static string Name(int datacenter) => $"dc{datacenter + 1}";

    public T Service<T>(int datacenter)
        where T : notnull => ((InProcessSiloHandle)_clusters[datacenter]!.Primary!).SiloHost.Services.GetRequiredService<T>();
}
