using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Core.Internal;
using Orleans.TestingHost;
using OrleansStore.Buckets.Replicas;
using OrleansStore.Client;
using OrleansStore.Client.Orleans;
using OrleansStore.Grains.Abstractions;
using OrleansStore.Grains.Buckets;
using OrleansStore.Grains.Hosting;
using OrleansStore.Service.Availability;

namespace OrleansStore.Grains.Tests.Buckets;

/// <summary>Requests reach a replica through its grain, in a silo with default settings.</summary>
[Trait("Category", "Slow")]
public sealed class RequestPathTests : IAsyncLifetime, IDisposable
{
    private const int Keys = 8;

    private readonly TestFolder _folder = new();
    private TestCluster _cluster = null!;
    private GrainStore _store = null!;

    private IServiceProvider Silo => _cluster.GetSiloServiceProvider();

    private RequestLog Log => Silo.GetServices<IIncomingGrainCallFilter>().OfType<RequestLog>().Single();

    public async Task InitializeAsync()
    {
        var builder = new TestClusterBuilder(1);
        (builder.Options.ConfigureFileLogging, builder.Properties["store:folder"]) = (false, _folder.Path);
        (builder.Options.BaseSiloPort, builder.Options.BaseGatewayPort) = (FreePorts.Take(), FreePorts.Take());
        _cluster = builder.AddSiloBuilderConfigurator<Configurator>().Build();
        await _cluster.DeployAsync();
        _store = new GrainStore(_cluster.Client, new GrainStoreOptions { Timeout = TimeSpan.FromSeconds(50) });

        // The first request of a bucket activates its grain, and waits in the mailbox for the replica.
        await Task.WhenAll(Enumerable.Range(0, Keys).Select(async i => await _store.PutTextAsync($"key-{i}", "0").ThrowIfNotApplied()));
    }

    public async Task DisposeAsync() => await _cluster.DisposeAsync();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task CallFilter_SeesEveryPutAndGet_ArriveAtABucketGrain()
    {
        Log.Clear();

        await Task.WhenAll(Enumerable.Range(0, 1000).Select(async i =>
        {
            await _store.PutTextAsync($"key-{i % Keys}", $"value-{i}").ThrowIfNotApplied();
            Assert.NotNull(await _store.GetTextAsync($"key-{i % Keys}"));
        }));

        // The filter records a call after the grain has returned, which can be after the reply.
        await Until.TrueAsync("all requests were seen", () => CountPuts() == 1000 && CountGets() >= 1000);

        int CountPuts() => Log.OfType<WriteRequest>().SelectMany(static write => write.Transaction.AllOperations)
            .Where(static step => step.Value.Span.StartsWith("value-"u8)).DistinctBy(static step => Convert.ToHexString(step.Value.Span)).Count();

        int CountGets() => Log.OfType<ReadRequest>().Count(static read => read.Key.Bytes.Span.StartsWith("key-"u8));
    }

    [Fact]
    public async Task Increments_AreNeitherLostNorRepeated_WhileGrainsAreDeactivated()
    {
        var grains = Silo.GetRequiredService<IGrainFactory>();
        var placement = Silo.GetRequiredService<StoreEngine>().Datacenter.Buckets.Placement;
        var buckets = Enumerable.Range(0, Keys).Select(i => placement.BucketOf(NamespaceId.Default, StoreKey.FromText($"key-{i}").Bytes.Span)).ToList();
        var deactivations = DeactivateAsync();

        var counts = await Task.WhenAll(Enumerable.Range(0, 4 * Keys).Select(async caller =>
        {
            var count = 0;
            for (; !deactivations.IsCompleted; count++)
            {
                await _store.IncrementAsync($"key-{caller % Keys}", 1).ThrowIfNotApplied();
            }

            return count;
        }));

        await deactivations;
        for (var key = 0; key < Keys; key++)
        {
            Assert.Equal($"{counts.Where((_, caller) => caller % Keys == key).Sum()}", await _store.GetTextAsync($"key-{key}"));
        }

        async Task DeactivateAsync()
        {
            for (var round = 0; round < 10; round++)
            {
                await Task.WhenAll(buckets.Index().DistinctBy(static each => each.Item).Select(async each =>
                {
                    // Orleans rejects a call that meets several deactivations, so each bucket gets one at a time.
                    var (key, bucket) = each;
                    await grains.GetGrain<IBucketGrain>((long)bucket.Packed).AsReference<IGrainManagementExtension>().DeactivateOnIdle();
                    await _store.GetTextAsync($"key-{key}");
                }));
            }
        }
    }

    [Fact]
    public async Task Requests_DoNotWaitForTheMonitor_WhileAFilterThrows()
    {
        Assert.Equal("{}", System.Text.Json.JsonSerializer.Serialize<object>(new GatheredRequests(null!)));
        Log.Throws = true;

        await Until.TrueAsync(
            "the readiness names the filter's exception, and not an overdue call",
            async () =>
            {
                Assert.Equal("0", await _store.GetTextAsync("key-0"));
                return Silo.GetRequiredService<StoreEngine>().Datacenter.Buckets.Readiness.Reasons
                    .Any(static reason => reason.Text.Contains("The filter failed.", StringComparison.Ordinal));
            },
            seconds: 90);
    }

    [Fact]
    public async Task Requests_AreStillServed_AndTheReadinessWarns_WhileCallsAreDropped()
    {
        Log.Drops = true;

        await Until.TrueAsync(
            "the readiness warns",
            async () =>
            {
                Assert.Equal("0", await _store.GetTextAsync("key-0"));
                return Silo.GetRequiredService<StoreEngine>().Datacenter.Buckets.Readiness.Reasons
                    .Any(static reason => reason is { Code: ReadinessCodes.GrainCallsFailing, IsBlocking: false });
            },
            seconds: 90);
    }

    private sealed class RequestLog : ConcurrentQueue<BucketRequest>, IIncomingGrainCallFilter
    {
        public bool Drops { get; set; }

        public bool Throws { get; set; }

        public async Task Invoke(IIncomingGrainCallContext context)
        {
            var carriesRequests = context.Grain is BucketGrain && context.Request.GetInterfaceType() == typeof(IBucketRequestGrain);
            var batch = carriesRequests ? ((GatheredRequests)context.Request.GetArgument(0)!).Batch : null;
            await (carriesRequests && Throws ? throw new InvalidOperationException("The filter failed.")
                : carriesRequests && Drops ? Task.CompletedTask
                : context.Invoke());
            foreach (var request in Drops ? [] : batch?.Requests ?? [])
            {
                Enqueue(request.Content);
            }
        }
    }

    private sealed class Configurator : ISiloConfigurator
    {
        public void Configure(ISiloBuilder silo) => silo.AddIncomingGrainCallFilter(new RequestLog())
            .AddOrleansStore(store => (store.Datacenter, store.DataDirectory) = ("dc1", silo.Configuration["store:folder"]!));
    }
}
