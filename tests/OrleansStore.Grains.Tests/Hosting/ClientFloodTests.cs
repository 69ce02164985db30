using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using OrleansStore.Client;
using OrleansStore.Client.Orleans;
using OrleansStore.Client.Orleans.Calls;
using OrleansStore.Grains.Links;
using OrleansStore.Grains.Tests.Harness;

namespace OrleansStore.Grains.Tests.Hosting;

/// <summary>Cluster clients ask a server with a heap of 256 MiB for several times as many bytes at once.</summary>
[Collection(nameof(AloneCollection)), Trait("Category", "Slow")]
public sealed class ClientFloodTests : IAsyncLifetime, IDisposable
{
    private const int Callers = 1000;
    private const int Keys = 100;

    private static readonly byte[] Value = [.. Enumerable.Range(0, 1_000_000).Select(static number => (byte)(number % 251))];
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private readonly TestFolder _folder = new();
    private readonly int _port = FreePorts.Take(2);
    private readonly List<IHost> _clients = [];
    private SiloRun _server = null!;
    private IGrainFactory _grains = null!;
    private IStore _store = null!;

    public async Task InitializeAsync()
    {
        var flags = $"--datacenter dc1 --http 127.0.0.1:0 --gateway-port {_port} --silo-port {_port + 1}";
        _server = new SiloRun(_folder.Path, flags, ("DOTNET_GCHeapHardLimit", $"{256 << 20:x}"));
        await _server.ReadyAsync(1);
        _grains = await ConnectAsync(_port);
        _store = new GrainStore(_grains, new() { Timeout = 2 * Patience, AttemptTimeout = Patience });
    }

    public async Task DisposeAsync()
    {
        await _server.DisposeAsync();
        _clients.ForEach(static client => client.Dispose());
    }

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task ClientThatDoesNotRead_IsAskedToRetry_WhileAnotherIsServed()
    {
        await _store.PutAsync(Key(0), Value).ThrowIfNotApplied();
        await using var proxy = new TcpProxy(_port);
        var router = new ClusterRouter(await ConnectAsync(proxy.Port), TimeProvider.System);
        await router.ReadAsync(Key(0), ReadConsistency.Eventual, Patience);

        proxy.HoldBack();
        var reads = Enumerable.Range(0, Callers).Select(_ => router.ReadAsync(Key(0), ReadConsistency.Eventual, 2 * Patience).AsTask()).ToList();
        var transaction = new Transaction([], [Operation.Get(Key(0)), Operation.Increment("{k0}/count")]);
        var writes = Enumerable.Range(0, 200).Select(_ => router.WriteAsync(transaction, default, 2 * Patience).AsTask()).ToList();
        await Until.TrueAsync("a hundred writes are applied", async () => await _store.GetTextAsync("{k0}/count") is { Length: 3 });
        Assert.True((await _store.GetAsync(Key(0)))!.Value.Span.SequenceEqual(Value));
        proxy.Release();

        Assert.Contains(await Task.WhenAll(reads), static answer => answer is { Result.Status: ReadStatus.Throttled, TransientError: ErrorCode.Throttled });
        Assert.Contains(await Task.WhenAll(writes), static answer => answer.Result!.Status == WriteStatus.OutcomeUnknown);
        Assert.Equal(ReadStatus.Found, (await router.ReadAsync(Key(0), ReadConsistency.Eventual, Patience)).Result!.Status);
    }

    [Fact]
    public async Task GetsAndLists_AreServedOrRefused()
    {
        for (var number = 0; number < Keys; number++)
        {
            await _store.PutAsync(Key(number), Value).ThrowIfNotApplied();
        }

        await FloodAsync(Callers, async number => (await _store.GetAsync(Key(number)))!.Value);
        await FloodAsync(Callers / 4, async number => (await _store.ScanAsync(ScanOptions.OfPrefix($"k{(number % 9) + 1}")).FirstAsync()).Value);
    }

    [Fact]
    public async Task ReadsOfFiles_AreServedOrRefused()
    {
        await _store.Files.WriteAsync("file", Value);

        await FloodAsync(Callers, async _ => await _store.Files.ReadAllBytesAsync("file"));
    }

    [Fact]
    public async Task Uploads_AreServedOrRefused()
    {
        byte[] bytes = [.. Value, .. Value];

        await FloodAsync(Callers / 5, async number =>
        {
            await _store.Files.WriteAsync($"file{number}", bytes);
            return (await _store.Files.ReadAllBytesAsync($"file{number}")).AsMemory(Value.Length);
        });
    }

    [Fact]
    public async Task Puts_AreAppliedOrRefused()
    {
        var router = new ClusterRouter(_grains, TimeProvider.System);

        var answers = await Task.WhenAll(Enumerable.Range(0, Callers / 2).Select(
            number => router.WriteAsync(Transaction.Of(Operation.Put(Key(number), Value)), default, 2 * Patience).AsTask()));

        var statuses = answers.Select(static answer => answer.Result!.Status).ToHashSet();
        Assert.Contains(WriteStatus.Applied, statuses);
        Assert.Subset(new HashSet<WriteStatus> { WriteStatus.Applied, WriteStatus.Throttled, WriteStatus.MemoryFull }, statuses);
        await _store.PutAsync(Key(0), Value).ThrowIfNotApplied();
    }

    private static StoreKey Key(int number) => StoreKey.FromText($"k{number % Keys}");

    /// <summary>A slow machine may not serve all callers within their timeout, but it must serve one afterwards.</summary>
    private static async Task FloodAsync(int callers, Func<int, Task<ReadOnlyMemory<byte>>> read)
    {
        var failures = await Task.WhenAll(Enumerable.Range(0, callers).Select(number => Record.ExceptionAsync(() => CheckAsync(number))));

        Assert.DoesNotContain(
            failures, static failure => failure is not (null or StoreException { IsTransient: true } or StoreException { Code: ErrorCode.OutcomeUnknown }));
        await CheckAsync(0);

        async Task CheckAsync(int number) => Assert.True((await read(number)).Span.SequenceEqual(Value));
    }

    private async Task<IGrainFactory> ConnectAsync(int port)
    {
        var builder = new HostApplicationBuilder(new HostApplicationBuilderSettings { DisableDefaults = true });
        builder.UseOrleansClient(client => client.UseLocalhostClustering(port, serviceId: "orleansstore", clusterId: "dc1"));
        if (port != _port)
        {
            // A client cannot fetch the manifest through a proxy.
            var manifest = _clients[0].Services.GetRequiredService<IClusterManifestProvider>().Current.Silos.Values.MaxBy(static each => each.Grains.Count)!;
            builder.Services.AddSingleton<IOutgoingGrainCallFilter>(new LocalManifestFilter(manifest));
        }

        var host = builder.Build();
        _clients.Add(host);
        await host.StartAsync().WaitAsync(4 * Patience);
        return host.Services.GetRequiredService<IClusterClient>();
    }
}
