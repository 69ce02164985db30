using OrleansStore.Embedded.Testing;
using OrleansStore.Service.Peers;
using OrleansStore.Service.Status;
using Xunit.Abstractions;
using static OrleansStore.Embedded.Tests.Harness.KeyspaceCalls;

namespace OrleansStore.Embedded.Tests.Datacenters;

/// <summary>Counts the work of a request in three datacenters, which run on this thread. Nothing is timed.</summary>
/// <remarks>The bytes include those of the simulated scheduler, network and disks. Other tests would take objects from the pools, so these run alone.</remarks>
[Trait("Category", "Simulation")]
[Collection(nameof(RequestCostTests))]
[CollectionDefinition(nameof(RequestCostTests), DisableParallelization = true)]
public sealed class RequestCostTests : IDisposable
{
    private const int Callers = 64;
    private const int RequestsPerCaller = 8;

    private readonly ITestOutputHelper _output;
    private readonly VirtualCluster _store;
    private long _messages;

    public RequestCostTests(ITestOutputHelper output)
    {
        _output = output;
        _store = new(new() { AdaptEnvironment = own => own with { InterceptLinks = links => new CountingLinks(links, this) } });
        Put(_store, 1, new KeyspaceWish("counted") { Buckets = 64, Primary = "dc1" });
    }

    public void Dispose() => _store.Dispose();

    [Theory]
    [InlineData("put", 1, 8200, 5.5, 3)]
    [InlineData("put", 2, 10400, 5.5, 5)]
    [InlineData("get", 1, 1300, 0.7, 0.1)]
    [InlineData("get", 2, 3100, 0.7, 2.1)]
    public void Request_StaysWithinItsBudget(string operation, int through, int bytes, double turns, double messages)
    {
        Measure("put", through);

        // A round in which a simulated file grows allocates much more than the others.
        var cost = Enumerable.Range(0, 4).Select(_ => Measure(operation, through)).MinBy(static each => each.Bytes)!;

        _output.WriteLine($"{operation} through dc{through}: {cost}");
        Assert.True(cost.Bytes <= bytes && cost.Turns <= turns && cost.Messages <= messages, $"{cost} exceeds the budget.");
    }

    private Cost Measure(string operation, int through)
    {
        var (value, context) = (new byte[256], ClusterCalls.Context);
        var (bytes, turns, messages) = (GC.GetAllocatedBytesForCurrentThread(), CountTurns(), _messages);
        _store.Run(through, () => Task.WhenAll(Enumerable.Range(0, Callers).Select(CallAsync)));
        const double Requests = Callers * RequestsPerCaller;
        return new Cost((GC.GetAllocatedBytesForCurrentThread() - bytes) / Requests, (CountTurns() - turns) / Requests, (_messages - messages) / Requests);

        async Task CallAsync(int caller)
        {
            var (keyspace, key) = (await _store[through].Store.OpenKeyspaceAsync("counted", default), StoreKey.FromText($"key-{caller}"));
            for (var i = 0; i < RequestsPerCaller; i++)
            {
                Assert.True(operation == "put"
                    ? (await keyspace.WriteAsync(Transaction.Of(Operation.Put(key, value)), default, context, default)).Result.Status == WriteStatus.Applied
                    : (await keyspace.ReadAsync(key, ReadConsistency.Linearizable, context, default)).Result.Status == ReadStatus.Found);
            }
        }
    }

    private long CountTurns() => _store.Numbers.Sum(number => _store[number].Buckets.TurnCount);

    private sealed record Cost(double Bytes, double Turns, double Messages);

    private sealed class CountingLinks(IPeerLinks inner, RequestCostTests owner) : IPeerLinks
    {
        public string? OwnClock => inner.OwnClock;

        public bool TrySend(DatacenterId to, LinkClass linkClass, ReadOnlySpan<byte> payload)
        {
            owner._messages++;
            return inner.TrySend(to, linkClass, payload);
        }

        public LinkState StateOf(DatacenterId peer) => inner.StateOf(peer);

        public IReadOnlyList<LinkStatus> Status() => inner.Status();
    }
}
