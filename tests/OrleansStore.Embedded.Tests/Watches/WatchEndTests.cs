using OrleansStore.Embedded.Testing;
using OrleansStore.Service.Status;
using OrleansStore.Storage.Testing;
using static OrleansStore.Embedded.Tests.Harness.KeyspaceCalls;
using static OrleansStore.Embedded.Tests.Watches.WatchScenario;

namespace OrleansStore.Embedded.Tests.Watches;

/// <summary>A watch either delivers every change or ends with the reason.</summary>
[Trait("Category", "Simulation")]
public sealed class WatchEndTests : IDisposable
{
    private const string Config = "config";

    private readonly VirtualCluster _store = new(new() { Seed = 31, BucketCount = 4 });

    public void Dispose() => _store.Dispose();

    [Fact]
    public void Watch_IsRefusedAsUnavailable_WhenItsDatacenterHasStopped()
    {
        _store.Run(1, () => _store[1].StopAsync(TimeSpan.FromSeconds(5)));

        var refusal = Assert.Throws<StoreException>(
            () => _store.Run(1, (store, context) => store.WatchAsync(Everything, context.Principal, CancellationToken.None).CountAsync()));

        Assert.Equal((ErrorCode.Unavailable, true), (refusal.Code, refusal.IsTransient));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Watch_Fails_WhenItsKeyspaceIsDeleted(bool isCreatedAgain)
    {
        Put(_store, 1, new KeyspaceWish(Config) { Buckets = 4 });
        var watcher = Watch(_store, Everything, 2, Config);
        var other = Watch(_store, Everything, 2);

        Delete(_store, 1, Config);
        if (isCreatedAgain)
        {
            Put(_store, 1, new KeyspaceWish(Config) { Buckets = 4 });
        }

        Assert.InRange(TimeOf(_store, () => RunUntil(_store, () => watcher.Failure is not null)).TotalSeconds, 0, 2);
        Assert.Equal(ErrorCode.KeyspaceNotFound, Assert.IsType<StoreException>(watcher.Failure).Code);
        Write(_store, 1, "default", "a", "unaffected");
        AwaitValue(_store, other, "unaffected");
    }

    [Fact]
    public void Token_IsCompacted_WhenItsKeyspaceWasCreatedAgain()
    {
        Put(_store, 1, new KeyspaceWish(Config) { Buckets = 4 });
        var token = Watch(_store, Everything, 2, Config).Token;
        Delete(_store, 1, Config);
        Put(_store, 1, new KeyspaceWish(Config) { Buckets = 4 });

        var resumed = Watch(_store, Everything with { From = token }, 3, Config);

        AssertCompacted(resumed, "deleted");
    }

    [Theory]
    [InlineData(0)]
    [InlineData(3)]
    [InlineData(10)]
    public void Watch_IsCompacted_WhenTheStoreWasRestored(int writesAfterRestore)
    {
        Write(_store, 1, "default", "a", "copied");
        var copies = CopyDisks(_store);
        var watcher = Watch(_store, Everything, 2);
        WriteTimes(3, "lost");
        AwaitValue(_store, watcher, "lost2");

        Restore(_store, copies);
        WriteTimes(writesAfterRestore, "new");

        // The second attempt shows that the first has not replaced the token with a valid one.
        foreach (var datacenter in (int[])[3, 1])
        {
            var before = watcher.Events.Count;
            watcher.Connect(datacenter);
            RunUntil(_store, () => watcher.Events.Count >= before + 2);
            AssertCompacted(watcher, "restored");
        }
    }

    [Fact]
    public void Watch_Resumes_WhenTheCopyHoldsAllThatItHasSeen()
    {
        var watcher = Watch(_store, Everything, 2);
        WriteTimes(3, "copied");
        AwaitValue(_store, watcher, "copied2");
        var copies = CopyDisks(_store);
        WriteTimes(3, "lost");

        Restore(_store, copies);
        WriteTimes(2, "new");
        watcher.Connect(3);

        AwaitValue(_store, watcher, "new1");
        Assert.Equal(5, watcher.Changes.Count());
    }

    [Fact]
    public void Watch_Resumes_AtADatacenterThatIsBehindItsToken()
    {
        var watcher = Watch(_store, Everything, 1);
        _store.Kill(3, CrashLoss.All);
        WriteTimes(5, "seen");
        AwaitValue(_store, watcher, "seen4");
        _store.Start(3);

        // Attempts during the start may fail, but never for good.
        RunUntil(_store, () => _store.Find(3) is not null);
        for (var before = watcher.Events.Count; watcher.Events.Count == before;)
        {
            watcher.Connect(3);
            RunUntil(_store, () => watcher.Events.Count > before || watcher.Failure is not null);
            Assert.True(watcher.Failure is null or StoreException { IsTransient: true }, $"{watcher.Failure}");
            _store.World.RunFor(TimeSpan.FromMilliseconds(10));
        }

        Write(_store, 1, "default", "a", "next");
        AwaitValue(_store, watcher, "next");
        Assert.Equal(6, watcher.Changes.Count());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Watch_Continues_WhenItsDatacenterNoLongerHoldsTheKeyspace(bool becomesWitness)
    {
        Put(_store, 1, new KeyspaceWish(Config) { Buckets = 2 });
        var watcher = Watch(_store, Everything, 3, Config);
        Write(_store, 1, Config, "a", "before");
        AwaitValue(_store, watcher, "before");

        var policy = new KeyspacePolicy { Synchronous = ["dc1", "dc2"], Witness = becomesWitness ? "dc3" : null };
        Put(_store, 1, new KeyspaceWish(Config) { Policy = policy });

        for (var i = 0; i < 20; i++)
        {
            Write(_store, 1, Config, "a", $"after{i}");
            Assert.InRange(TimeOf(_store, () => AwaitValue(_store, watcher, $"after{i}")).TotalSeconds, 0, i < 10 ? 5 : 0.5);
            _store.World.RunFor(TimeSpan.FromSeconds(1));
        }
    }

    [Fact]
    public void Watch_Ends_WhenItsDatacenterIsRemoved()
    {
        using var store = new VirtualCluster(new() { Datacenters = 4, Seed = 32, BucketCount = 4 });
        var watcher = Watch(store, Everything, 4);
        Change(store, DatacenterChangeKind.Drain, "dc4");
        AwaitMoves(store, 1);
        Write(store, 1, "default", "a", "drained");
        AwaitValue(store, watcher, "drained");

        Change(store, DatacenterChangeKind.Remove, "dc4");

        Assert.InRange(TimeOf(store, () => RunUntil(store, () => watcher.Events[^1].Kind == WatchEventKind.Unavailable)).TotalSeconds, 0, 10);
        Assert.EndsWith(store[4].Store.NotReadyReason!, watcher.Events[^1].Detail, StringComparison.Ordinal);
        Write(store, 1, "default", "a", "removed");
        watcher.Connect(2);
        AwaitValue(store, watcher, "removed");
    }

    private void AssertCompacted(WatchingClient watcher, string reason)
    {
        RunUntil(_store, () => !watcher.IsWatching);
        Assert.Equal(WatchEventKind.Compacted, watcher.Events[^1].Kind);
        Assert.Contains(reason, watcher.Events[^1].Detail, StringComparison.Ordinal);
    }

    private void WriteTimes(int count, string prefix)
    {
        for (var i = 0; i < count; i++)
        {
            Write(_store, 1, "default", "a", $"{prefix}{i}");
        }
    }
}
