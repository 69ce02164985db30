using OrleansStore.Embedded.Testing;
using OrleansStore.Service.Status;
using static OrleansStore.Embedded.Tests.Harness.KeyspaceCalls;
using static OrleansStore.Embedded.Tests.Watches.WatchScenario;

namespace OrleansStore.Embedded.Tests.Watches;

/// <summary>A watch that is up to date survives writes that are larger than the history of their bucket.</summary>
[Trait("Category", "Simulation"), Trait("Category", "Slow")]
public sealed class LargeWriteTests : IDisposable
{
    private const string Space = "documents";
    private const int ValueBytes = 1_000_000;

    private static readonly WatchRequest OtherKeys = WatchRequest.ForRange(NamespaceId.Default, "config/"u8.ToArray());
    private static readonly WatchRequest WithPrevious = Everything with { IncludePrevious = true };

    private readonly VirtualCluster _store = new(new() { Seed = 33, BucketCount = 1 });

    public void Dispose() => _store.Dispose();

    [Theory]
    [InlineData(null)]
    [InlineData(65_536L)]
    public void Watches_Survive_TheLargestTransactions(long? historyBytes)
    {
        Put(_store, 1, new KeyspaceWish(Space) { Buckets = 1, Policy = new KeyspacePolicy { HistoryBytes = historyBytes } });
        var watchers = Enumerable.Range(1, 3).Select(number => Watch(_store, WithPrevious, number, Space)).ToList();
        var other = Watch(_store, OtherKeys, 2, Space);

        WriteDocuments(0);
        WriteDocuments(0);
        Write(_store, 1, Space, "config/a", "after");

        AwaitValue(_store, other, "after");
        foreach (var watcher in watchers)
        {
            AwaitValue(_store, watcher, "after");
            Assert.Equal([0, 0, 0, ValueBytes, ValueBytes, ValueBytes, 0], watcher.Changes.Select(each => each.Change.Previous?.Value.Length ?? 0));
        }
    }

    [Fact]
    public void Watch_Survives_TheDeletionOfManyLargeRecordsAtOneRevision()
    {
        Put(_store, 1, new KeyspaceWish(Space) { Buckets = 1 });
        for (var first = 0; first < 36; first += 3)
        {
            WriteDocuments(first);
        }

        var watcher = Watch(_store, WithPrevious, 3, Space);
        Commit(_store, 1, Space, new Transaction([], [.. Enumerable.Range(0, 36).Select(i => Operation.Delete(KeyOf(i)))]));
        Write(_store, 1, Space, "config/a", "after");

        AwaitValue(_store, watcher, "after");
        Assert.Equal(36, watcher.Changes.Count(each => each.Change is { Kind: RecordChangeKind.Delete, Previous.Value.Length: ValueBytes }));
    }

    [Fact]
    public void Poll_Resumes_AfterALargeTransactionOfOtherKeys()
    {
        Put(_store, 1, new KeyspaceWish(Space) { Buckets = 1 });
        WriteDocuments(0);
        var watcher = Watch(_store, OtherKeys, 2, Space);
        watcher.Disconnect();

        WriteDocuments(0);
        _store.World.RunFor(TimeSpan.FromSeconds(10));
        watcher.Connect(2);
        Write(_store, 1, Space, "config/a", "after");

        AwaitValue(_store, watcher, "after");
    }

    [Fact]
    public void Watch_Survives_AtADatacenterWithoutAReplica()
    {
        Put(_store, 1, new KeyspaceWish(Space) { Buckets = 1, Policy = new KeyspacePolicy { Synchronous = ["dc1", "dc2"] } });
        var watcher = Watch(_store, WithPrevious, 3, Space);

        WriteDocuments(0);
        WriteDocuments(0);
        Write(_store, 1, Space, "config/a", "after");

        AwaitValue(_store, watcher, "after");
        Assert.Equal([0, 0, 0, ValueBytes, ValueBytes, ValueBytes, 0], watcher.Changes.Select(each => each.Change.Previous?.Value.Length ?? 0));
    }

    private static StoreKey KeyOf(int number) => StoreKey.FromText($"doc/{number}");

    private void WriteDocuments(int first)
    {
        var transaction = new Transaction([], [.. Enumerable.Range(first, 3).Select(i => Operation.Put(KeyOf(i), new byte[ValueBytes]))]);
        Assert.Equal(WriteStatus.Applied, Commit(_store, 1, Space, transaction).Status);
    }
}
