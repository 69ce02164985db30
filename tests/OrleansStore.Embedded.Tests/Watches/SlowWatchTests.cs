using OrleansStore.Embedded.Testing;
using OrleansStore.Service.Replicas;
using static OrleansStore.Embedded.Tests.Harness.KeyspaceCalls;

namespace OrleansStore.Embedded.Tests.Watches;

/// <summary>Watches whose consumers take one change and then stall.</summary>
[Trait("Category", "Simulation")]
public sealed class SlowWatchTests : IDisposable
{
    private const int Watches = 8;
    private const int ValueBytes = 300_000;

    private readonly VirtualCluster _store = new(new()
    {
        Datacenters = 1, ReplicationFactor = 1, BucketCount = 1, Buckets = new SiloOptions { Tables = new() { RevisionBytes = 1 << 20 } },
    });

    public void Dispose() => _store.Dispose();

    [Theory, InlineData(false), InlineData(true)]
    public void Watches_HoldBoundedMemoryTogether_AndTheOthersCanResume(bool isInitial)
    {
        var small = Open(WatchRequest.ForPrefix("small"));
        var watches = Enumerable.Range(0, Watches).Select(i => Open(WatchRequest.ForPrefix($"k{i}") with { Initial = isInitial })).ToList();
        var token = watches[^1].Current.Token;
        Enumerable.Range(0, Watches).ToList().ForEach(i => Put($"k{i}", ValueBytes));

        var events = watches.ConvertAll(Next);
        Assert.Equal(3, events.Count(static each => each.Kind == WatchEventKind.Change));
        Assert.All(events[3..], static each => Assert.True(each is { Kind: WatchEventKind.Unavailable, Token: null, Detail: not null }));

        Put("small", 10);
        Assert.Equal(WatchEventKind.Change, Next(small).Kind);

        _store.Run(1, () => watches[0].DisposeAsync().AsTask());
        var resumed = Open(WatchRequest.ForPrefix($"k{Watches - 1}") with { Initial = isInitial, From = token });
        Assert.Equal(ValueBytes, Next(resumed).Changes!.Changes[0].Record!.Value.Length);
    }

    [Fact]
    public void Watches_ThatShareARevision_CountItOnce()
    {
        var watches = Enumerable.Range(0, Watches).Select(_ => Open(WatchRequest.ForPrefix("k"))).ToList();
        Put("k", ValueBytes);

        Assert.All(watches, watch => Assert.Equal(WatchEventKind.Change, Next(watch).Kind));
    }

    [Fact]
    public void Watches_WithoutMemoryToReadAhead_MissNothing()
    {
        var watches = Enumerable.Range(0, Watches).Select(_ => Open(WatchRequest.ForPrefix("k"))).ToList();
        var revisions = Enumerable.Range(0, 40).Select(i => Put($"k{i}", i % 4 == 0 ? 30_000 : 1000)).ToList();

        foreach (var revision in revisions)
        {
            Assert.All(watches, watch => Assert.Equal(revision, Next(watch).Changes?.Revision));
        }
    }

    private Revision Put(string key, int bytes) =>
        Commit(_store, 1, "default", Transaction.Of(Operation.Put(StoreKey.FromText(key), new byte[bytes]))).Revision;

    private IAsyncEnumerator<WatchEvent> Open(WatchRequest request)
    {
        var watch = _store.Run(1, () => Task.FromResult(_store[1].Store.WatchAsync(request, new(), default).GetAsyncEnumerator()));
        Assert.Equal(WatchEventKind.Open, Next(watch).Kind);
        return watch;
    }

    private WatchEvent Next(IAsyncEnumerator<WatchEvent> watch)
    {
        do
        {
            Assert.True(_store.Run(1, () => watch.MoveNextAsync().AsTask()));
        }
        while (watch.Current.Kind == WatchEventKind.Progress);

        return watch.Current;
    }
}
