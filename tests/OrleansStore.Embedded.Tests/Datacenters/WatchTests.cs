using System.Text;
using OrleansStore.Embedded.Testing;
using OrleansStore.Embedded.Tests.Harness;
using OrleansStore.Storage.Testing;

namespace OrleansStore.Embedded.Tests.Datacenters;

/// <summary>Watches over whole datacenters in virtual time.</summary>
[Trait("Category", "Simulation")]
public sealed class WatchTests : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);
    private static readonly WatchRequest Everything = WatchRequest.ForRange(NamespaceId.Default);

    private readonly VirtualCluster _store = new(new() { Seed = 21, BucketCount = 8 });

    public void Dispose() => _store.Dispose();

    [Fact]
    public void Watch_TellsWritesOfEveryDatacenterInOrder_EachOnce()
    {
        var watcher = Watch(Everything, 3);
        var written = Enumerable.Range(0, 60).Select(i => Put(1 + (i % 3), $"k{i % 10}", $"{i}")).ToList();
        RunUntil(() => watcher.Changes.Count() >= written.Count);
        Assert.Equal(written.Order(), watcher.Changes.Select(each => (each.Bucket, each.Change.Revision)).Order());
        AssertOrdered(watcher);
    }

    [Fact]
    public void Watch_OfOneKey_TellsThatKeyAlone()
    {
        var watcher = Watch(WatchRequest.ForKey(StoreKey.FromText("a")), 2);
        Put(1, "a", "1");
        Put(1, "ab", "no");
        Put(3, "a", "2");
        Delete(1, "a");
        RunUntil(() => watcher.Changes.Count() >= 3);
        Assert.Equal([RecordChangeKind.Put, RecordChangeKind.Put, RecordChangeKind.Delete], watcher.Changes.Select(each => each.Change.Kind));
        Assert.Equal(
            ["1", "2"], watcher.Changes.Where(each => each.Change.Record is not null).Select(each => Encoding.UTF8.GetString(each.Change.Record!.Value.Span)));
        Assert.All(watcher.Changes, each => Assert.Equal("a", each.Change.Key.GetText()));
    }

    [Fact]
    public void Watch_GoesOnFromItsToken_WhenItsDatacenterIsKilledAgainAndAgain()
    {
        var watcher = Watch(Everything, 1);
        var written = new List<(BucketId, Revision)>();
        for (var round = 0; round < 9; round++)
        {
            var victim = 1 + (round % 3);
            watcher.Connect(victim);
            for (var i = 0; i < 10; i++)
            {
                written.Add(Put(1 + ((victim + (i % 2)) % 3), $"k{i}", $"{round}"));
            }

            _store.Kill(victim, CrashLoss.All);
            watcher.Look();
            for (var i = 0; i < 5; i++)
            {
                written.Add(Put(1 + (victim % 3), $"k{i}", $"{round}"));
            }

            _store.Start(victim);
            _store.AwaitReady();
        }

        RunUntil(() => watcher.Changes.Count() >= written.Count);
        _store.World.RunFor(TimeSpan.FromSeconds(1));
        Assert.Equal(written.Order(), watcher.Changes.Select(each => (each.Bucket, each.Change.Revision)).Order());
        AssertOrdered(watcher);
    }

    [Fact]
    public void Watch_Ends_WhenNothingProvesThatItMissesNothing()
    {
        var watcher = Watch(Everything, 3);
        Put(1, "a", "1");
        RunUntil(() => watcher.Changes.Any());
        Isolate(3);
        var began = _store.World.NowTicks;
        RunUntil(() => watcher.Events[^1].Kind == WatchEventKind.Unavailable);
        Assert.InRange(new TimeSpan(_store.World.NowTicks - began), TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(10));

        // The others went on without it, and fell asleep again.
        var missed = Put(1, "a", "2");
        watcher.Connect(2);
        RunUntil(() => watcher.Changes.Count() == 2);
        Assert.Equal(missed.Revision, watcher.Changes.Last().Change.Revision);
    }

    [Fact]
    public void Watch_HearsOfWritesToBucketsThatSleptWithoutItsDatacenter()
    {
        Put(1, "a", "1");
        var watcher = Watch(Everything, 3);
        _store.World.RunFor(TimeSpan.FromSeconds(20));
        Isolate(3);
        _store.World.RunFor(TimeSpan.FromSeconds(1.2));
        Put(1, "a", "2");
        Heal(3);
        RunUntil(() => watcher.Changes.Any());
        Assert.Equal("2", Encoding.UTF8.GetString(watcher.Changes.Single().Change.Record!.Value.Span));
        Assert.DoesNotContain(watcher.Events, each => each.Kind == WatchEventKind.Unavailable);
    }

    [Fact]
    public void IdleWatch_KeepsNoBucketAwake()
    {
        Put(1, "a", "1");
        var watcher = Watch(Everything, 3);
        _store.World.RunFor(TimeSpan.FromSeconds(40));
        Assert.True(watcher.IsWatching);
        Assert.All(Enumerable.Range(1, 3), number => Assert.Equal(0, _store[number].Buckets.Activity.Awake));
    }

    [Fact]
    public void Watch_SaysCompacted_WhenTheHistoryDoesNotReachBack()
    {
        var watcher = Watch(WatchRequest.ForKey(StoreKey.FromText("a")), 2);
        Put(1, "a", "1");
        RunUntil(() => watcher.Changes.Any());
        watcher.Disconnect();
        var large = new string('x', 900_000);
        for (var i = 0; i < 8; i++)
        {
            Put(1, "a", large);
        }

        // Watched replicas keep evicted changes for a while.
        _store.World.RunFor(TimeSpan.FromMinutes(2));
        watcher.Connect(3);
        RunUntil(() => watcher.Events[^1].Kind == WatchEventKind.Compacted);
        Assert.True(watcher.Events[^1].Oldest > new Revision(2));
    }

    [Fact]
    public void Watch_WithInitial_ListsWhatIsThereAndThenFollows()
    {
        for (var i = 0; i < 600; i++)
        {
            Put(1, $"{{q}}/{i:000}", "old");
        }

        var watcher = Watch(WatchRequest.ForRange(NamespaceId.Default, "{q}/"u8.ToArray()) with { Initial = true }, 2);
        Put(3, "{q}/001", "new");
        RunUntil(() => watcher.Events[^1].Kind != WatchEventKind.Open && watcher.Events.Any(each => each.Kind == WatchEventKind.Listed));
        Put(3, "{q}/002", "newer");
        RunUntil(() => watcher.Changes.LastOrDefault().Change?.Record is { } record && record.Value.Span.SequenceEqual("newer"u8));
        var last = watcher.Changes.GroupBy(each => each.Change.Key).ToDictionary(
            each => each.Key.GetText(), each => Encoding.UTF8.GetString(each.Last().Change.Record!.Value.Span));
        Assert.Equal(600, last.Count);
        Assert.Equal(("new", "newer", "old"), (last["{q}/001"], last["{q}/002"], last["{q}/003"]));
        Assert.All(watcher.Events.TakeWhile(each => each.Kind != WatchEventKind.Listed), each => Assert.Null(each.Token));
    }

    [Fact]
    public void Watch_RefusesTokensThatAreNotItsOwn()
    {
        var watcher = Watch(WatchRequest.ForKey(StoreKey.FromText("a")), 1);
        foreach (var token in new[] { "", "x", watcher.Token![..^4], watcher.Token })
        {
            var other = new WatchingClient(_store, Everything with { From = token }, 1);
            other.Look();
            RunUntil(() => other.Failure is not null);
            Assert.Equal(ErrorCode.BadRequest, Assert.IsType<StoreException>(other.Failure).Code);
        }
    }

    private static void AssertOrdered(WatchingClient watcher)
    {
        foreach (var bucket in watcher.Events.Where(each => each.Kind == WatchEventKind.Change).GroupBy(each => each.Bucket))
        {
            Assert.All(bucket.Zip(bucket.Skip(1)), pair => Assert.True(pair.First.Changes!.Revision < pair.Second.Changes!.Revision));
        }
    }

    private WatchingClient Watch(WatchRequest request, int datacenter)
    {
        var watcher = new WatchingClient(_store, request, datacenter);
        watcher.Look();
        RunUntil(() => watcher.Events.Count > 0 || watcher.Failure is not null);
        Assert.Null(watcher.Failure);
        return watcher;
    }

    private void RunUntil(Func<bool> condition) => _store.World.RunUntil(condition, Patience);

    private (BucketId Bucket, Revision Revision) Put(int datacenter, string key, string value) =>
        Write(datacenter, Operation.Put(StoreKey.FromText(key), Encoding.UTF8.GetBytes(value), contentType: null));

    private void Delete(int datacenter, string key) => Write(datacenter, Operation.Delete(StoreKey.FromText(key)));

    private (BucketId Bucket, Revision Revision) Write(int datacenter, Operation operation)
    {
        var reply = _store.Run(datacenter, (store, context) => store.WriteAsync(new Transaction([], [operation]), default, context, default));
        Assert.Equal(WriteStatus.Applied, reply.Result.Status);
        return (reply.Bucket, reply.Result.Revision);
    }

    private void Isolate(int number) => ForPeersOf(number, _store.Network.Cut);

    private void Heal(int number) => ForPeersOf(number, _store.Network.Heal);

    private static void ForPeersOf(int number, Action<DatacenterId, DatacenterId> act)
    {
        foreach (var peer in Enumerable.Range(1, 3).Where(peer => peer != number))
        {
            act(Identities.Dc(number), Identities.Dc(peer));
            act(Identities.Dc(peer), Identities.Dc(number));
        }
    }
}
