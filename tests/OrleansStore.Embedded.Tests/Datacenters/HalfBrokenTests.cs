using OrleansStore.Embedded.Testing;
using OrleansStore.Service.Availability;
using OrleansStore.Service.Requests;
using OrleansStore.Service.Status;
using OrleansStore.Storage.Testing;

namespace OrleansStore.Embedded.Tests.Datacenters;

/// <summary>The primary, dc1, keeps running with a fault. The datacenters are 40 ms apart.</summary>
[Trait("Category", "Integration")]
public sealed class HalfBrokenTests : IDisposable
{
    private static readonly StoreKey Key = StoreKey.FromText("visits");

    private readonly VirtualCluster _store = new(new() { BucketCount = 1, Latency = TimeSpan.FromMilliseconds(20) });
    private readonly BucketId _bucket;

    public HalfBrokenTests()
    {
        _store.PutKeyspace(new KeyspaceWish("app") { Buckets = 1, Primary = "dc1" });
        _bucket = Put(2);
        WriteFor(5);
        Assert.Equal(1, Leader);
    }

    private int Leader => _store[2].Buckets.StatusOf(_bucket)!.Value.Leader.Datacenter;

    public void Dispose() => _store.Dispose();

    [Fact]
    public void HungDisk_BlocksReadinessAndStops_WhileRequestsArePassedOn()
    {
        var repaired = new TaskCompletionSource();
        _store.DiskOf(1).Latency = _ => new(repaired.Task);

        Assert.InRange(WriteFor(10).Max(), 0, 2.5);

        Assert.Contains(_store[1].Store.Readiness.Reasons, static reason => reason is { Code: ReadinessCodes.StorageStalled, IsBlocking: true });
        Assert.Single(_store.LogOf(1).Lines, static line => line.Id == 6610 && line.Text.Contains("has not completed", StringComparison.Ordinal));
        Assert.Contains(_store.AdviseStop(2).Obstacles, static obstacle => obstacle is { Code: StopObstacle.Unhealthy, Datacenter: "dc1" });
        Put(1);
        var read = _store.Execute(1, new GetRequest(Key, ReadConsistency.Eventual), "app").Result;
        Assert.InRange(read.Record!.Version, 10UL, ulong.MaxValue);

        repaired.SetResult();
        WriteFor(20);
        Assert.Equal((1, ""), (Leader, CodesOf(1)));
    }

    [Fact]
    public void SlowDisk_LosesTheLeadershipOnce_AndStaysReady()
    {
        SlowDown(1, 0.8);

        var waits = WriteFor(60);

        Assert.InRange(waits.Max(), 0, 2.5);
        Assert.InRange(waits.Where(static wait => wait > 0.5).Sum(), 0, 4);
        Assert.Equal(ReadinessCodes.StorageSlow, CodesOf(1));
        Assert.True(_store[1].Store.Readiness.IsReady);
    }

    [Fact]
    public void AllDisksStalled_LeaveAllSilosReady()
    {
        _store.Numbers.ToList().ForEach(number => SlowDown(number, 30));

        _store.Execute(2, new CommitRequest(Transaction.Of(Operation.Put(Key, default)), default), "app");
        _store.RunUntil(() => _store.Numbers.All(number => CodesOf(number).Contains(ReadinessCodes.StorageStalled, StringComparison.Ordinal)));

        Assert.All(_store.Numbers, number => Assert.True(_store[number].Store.Readiness.IsReady));
    }

    [Fact]
    public void PauseOfTheProcess_IsNotTakenForAHungDisk()
    {
        SlowDown(1, 0.2);
        _store.World.After(TimeSpan.FromSeconds(0.1), _store.ProcessOf(1).Pause);
        _store.World.After(TimeSpan.FromSeconds(8), _store.ProcessOf(1).Resume);

        WriteFor(12);

        Assert.DoesNotContain(_store.LogOf(1).Lines, static line => line.Id == 6610);
    }

    [Fact]
    public void FlappingLine_CostsTwoElections_AndLeadershipReturnsLate()
    {
        for (var second = 0; second < 60; second += 5)
        {
            _store.World.After(TimeSpan.FromSeconds(second), () => _store.Cut(1));
            _store.World.After(TimeSpan.FromSeconds(second + 2), () => _store.Heal(1));
        }

        Assert.InRange(WriteFor(90).Count(static wait => wait > 0.5), 1, 2);

        Assert.NotEqual(1, Leader);
        Assert.Equal(ReadinessCodes.DatacenterUnstable, CodesOf(2));
        _store.World.RunFor(TimeSpan.FromSeconds(90));
        WriteFor(5);
        Assert.Equal((1, ""), (Leader, CodesOf(2)));
    }

    // The leader checks its quorum once a second, so the fault begins at several moments.
    [Theory]
    [InlineData(0)]
    [InlineData(250)]
    [InlineData(500)]
    [InlineData(750)]
    public void LeaderThatReceivesNothing_IsReplacedSoon(int delayMs)
    {
        _store.World.RunFor(TimeSpan.FromMilliseconds(delayMs));
        _store.Network.Cut(VirtualCluster.IdOf(2), VirtualCluster.IdOf(1));
        _store.Network.Cut(VirtualCluster.IdOf(3), VirtualCluster.IdOf(1));

        Assert.InRange(WriteFor(5).Max(), 0, 2.4);
    }

    [Fact]
    public void BrokenLink_KeepsWatchesRunning_AndTheThirdDatacenterFromStopping()
    {
        var delivered = 0;
        var watching = _store.Begin(3, async () => await (await _store[3].Store.OpenKeyspaceAsync("app", default))
            .WatchAsync(WatchRequest.ForPrefix("v"), new(), default).Select(next => delivered += next.Kind == WatchEventKind.Change ? 1 : 0).LastAsync());
        _store.World.RunFor(TimeSpan.FromSeconds(1));
        _store.Network.Cut(VirtualCluster.IdOf(1), VirtualCluster.IdOf(3));

        var written = WriteFor(20).Count;

        _store.RunUntil(() => delivered == written || watching.IsCompleted);
        Assert.Equal((2, false), (Leader, watching.IsCompleted));
        Assert.Contains(ReadinessCodes.PartlyCutOff, CodesOf(3), StringComparison.Ordinal);
        Assert.Contains(_store.AdviseStop(2).Obstacles, static obstacle => obstacle.Code == StopObstacle.Unhealthy);
    }

    [Fact]
    public void FullDisk_KeepsTheOthersFromStopping_ButNotItself()
    {
        _store.DiskOf(3).ForeignBytes = _store.DiskOf(3).CapacityBytes - _store.DiskOf(3).UsedBytes - (30 << 20);
        WriteFor(5);

        Assert.Equal("dc3", Assert.Single(_store.AdviseStop(2).Obstacles, static obstacle => obstacle.Code == StopObstacle.Unhealthy).Datacenter);
        Assert.True(_store.AdviseStop(3).IsSafe);
    }

    private string CodesOf(int number) => string.Join(' ', _store[number].Store.Readiness.Reasons.Select(static reason => reason.Code));

    private void SlowDown(int number, double seconds) => _store.DiskOf(number).Latency = operation =>
        operation.Kind == DiskOperationKind.Write ? new(_store.World.Delay(TimeSpan.FromSeconds(seconds), _store.ProcessOf(number))) : default;

    /// <summary>Writes through dc2, and returns the seconds that each write took.</summary>
    private List<double> WriteFor(int seconds)
    {
        List<double> waits = [];
        for (var end = _store.Now + TimeSpan.FromSeconds(seconds); _store.Now < end; _store.World.RunFor(TimeSpan.FromMilliseconds(100)))
        {
            var began = _store.Now;
            Put(2);
            waits.Add((_store.Now - began).TotalSeconds);
        }

        return waits;
    }

    private BucketId Put(int number)
    {
        var reply = _store.Execute(number, new CommitRequest(Transaction.Of(Operation.Put(Key, "1"u8.ToArray())), default), "app");
        Assert.Equal(WriteStatus.Applied, reply.Result.Status);
        return reply.Bucket;
    }
}
