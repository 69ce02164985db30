using OrleansStore.Embedded.Testing;
using OrleansStore.Service.Fronts;
using OrleansStore.Service.Requests;
using OrleansStore.Service.Status;
using OrleansStore.Storage.Testing;
using static OrleansStore.Embedded.Tests.Harness.KeyspaceCalls;
using static OrleansStore.Embedded.Tests.Watches.WatchScenario;

namespace OrleansStore.Embedded.Tests.Watches;

/// <summary>The keyspace of a front, as a datacenter without its records sees it.</summary>
[Trait("Category", "Simulation"), Trait("Category", "Slow")]
public sealed class RemoteKeyspaceTests : IDisposable
{
    private const string Name = "etcd";

    private readonly VirtualCluster _store = new(new() { Seed = 41, BucketCount = 1 });

    public RemoteKeyspaceTests() =>
        Put(_store, 1, new KeyspaceWish(Name) { Buckets = 1, Policy = new() { Synchronous = ["dc1", "dc2"], Witness = "dc3", HistoryBytes = 256 << 20 } });

    public void Dispose() => _store.Dispose();

    [Fact, Trait("Category", "Long")]
    public void Deletion_ReachesAllWatches_WhenItHasVeryManyKeys() => Deletion_ReachesAllWatches_WhenItExceedsOneMessage(66_000, 8);

    [Theory]
    [InlineData(5_000, 1000)]
    public void Deletion_ReachesAllWatches_WhenItExceedsOneMessage(int count, int keyBytes)
    {
        var keys = Enumerable.Range(0, count).Select(i => StoreKey.FromText($"k{i:00000}".PadRight(keyBytes, 'x'))).ToList();
        foreach (var batch in keys.Chunk(1000))
        {
            Perform([.. batch.Select(static key => OrderedStep.Put(key, "v"u8.ToArray()))]);
        }

        var withPrevious = Everything with { IncludePrevious = true };
        WatchingClient[] watchers = [Watch(_store, withPrevious, 3, Name), Watch(_store, withPrevious, 3, Name), Watch(_store, Everything, 3, Name)];
        Perform([OrderedStep.Delete(new KeyRange(NamespaceId.Default))]);
        Write(_store, 1, Name, "other", "after");
        RunUntil(_store, () => watchers.All(static watcher => watcher.Events.Any(static each => each.Changes?.Changes.Length == 1)));

        var deletions = Array.ConvertAll(
            watchers, static watcher => watcher.Events.Single(static each => each.Changes?.Changes[0].Kind == RecordChangeKind.Delete).Changes!.ToWhole());
        Assert.All(deletions, deletion => Assert.True(keys.SequenceEqual(deletion.Changes.Select(static change => change.Key))));
        Assert.DoesNotContain(deletions[0].Changes, static change => change.Previous?.GetText() != "v");
        Assert.Same(deletions[0], deletions[1]);
    }

    [Fact]
    public void Leader_IsReportedMissing_OnlyWithoutAMajority()
    {
        _store.Kill(2, CrashLoss.All);
        _store.World.RunFor(TimeSpan.FromSeconds(30));
        Assert.False(LacksLeader());

        _store.Kill(1, CrashLoss.All);
        _store.World.RunFor(TimeSpan.FromSeconds(30));

        Assert.InRange(TimeOf(_store, () => Assert.True(LacksLeader())).TotalSeconds, 0, 1);

        bool LacksLeader() => In(_store, 3, Name, static (own, context) => FrontKeyspace.LacksLeaderAsync(own, context, default));
    }

    private void Perform(OrderedStep[] steps) => Assert.Equal(
        WriteStatus.Applied, In(_store, 1, Name, (own, context) => own.ExecuteAsync(new OrderedRequest(new([.. steps])), context, default)).Result.Status);
}
