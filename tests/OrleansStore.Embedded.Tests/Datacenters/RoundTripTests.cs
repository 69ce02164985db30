using OrleansStore.Embedded.Testing;
using OrleansStore.Embedded.Tests.Harness;
using OrleansStore.Service.Pipeline;
using OrleansStore.Service.Requests;
using OrleansStore.Service.Status;
using static OrleansStore.Embedded.Tests.Harness.KeyspaceCalls;

namespace OrleansStore.Embedded.Tests.Datacenters;

/// <summary>Counts the round trips of requests in dc1, which leads, and in dc2.</summary>
[Trait("Category", "Simulation")]
public sealed class RoundTripTests : IDisposable
{
    private const string Name = "far";

    private static readonly TimeSpan RoundTrip = TimeSpan.FromMilliseconds(80);

    private readonly VirtualCluster _store = new(new() { Latency = RoundTrip / 2, BucketCount = 1 }, starts: false);
    private int _keys;

    public void Dispose() => _store.Dispose();

    [Fact]
    public void Writes_TakeOneRoundTrip_FromEveryDatacenter()
    {
        Start();

        Assert.Equal((1, 1), Count(Put));
        Assert.Equal((1, 1), Count(at => Apply(at, new([], [PutOf(KeyIn(0), "1"), PutOf(KeyIn(1), "1")]))));
        Assert.Equal((1, 1), Count(at => Acquire(at)));
        var held = Acquire(1);
        Assert.Equal((2, 2), Count(at => Apply(at, new([Guard.HoldsLock(held)], [PutOf(KeyIn(1), "1")]))));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void LockedWrites_TakeOneRoundTripWithoutTheirRevision_AndAreReadEverywhereAtOnce(int at)
    {
        Start();
        var (held, key) = (Acquire(1), KeyIn(1));
        for (var i = 0; i < 5; i++)
        {
            var write = Transaction.Of(PutOf(key, $"{i}"), Guard.HoldsLock(held)).WithoutRevision();
            Assert.InRange(TimeOf(_store, () => Apply(at, write)) / RoundTrip, 1, 1.1);
        }

        Assert.Equal("4", Read(_store, 3, Name, key));
    }

    [Fact]
    public void Reads_FindTheirBucketsAwake_EvenIfTheyWereNeverUsed()
    {
        Start();
        _store.World.RunFor(TimeSpan.FromMinutes(1));

        Assert.Equal((0, 1), Count(Get));
        Assert.Equal((0, 1), Count(Scan));
    }

    [Fact]
    public void Scan_TakesOneRoundTrip_WhileItsBucketsAreWritten()
    {
        Start();
        Assert.Equal((1, 1), Count(at => Apply(at, new([], [PutOf(KeyIn(0), "1"), PutOf(KeyIn(1), "1")]))));
        Array.ForEach([0, 1], bucket => _ = _store.Begin(1, async () =>
        {
            var keyspace = await _store[1].Store.OpenKeyspaceAsync(Name, default);
            return await keyspace.WriteAsync(Transaction.Of(PutOf(KeyIn(bucket), "1")), default, VirtualCluster.Context(RoundTrip * 50), default);
        }));

        Assert.InRange(TimeOf(_store, () => Scan(2)) / RoundTrip, 1, 1.2);
    }

    [Fact]
    public void Bucket_SleepsAfterOneParking_IfAnotherOneWasUsedWhileParked()
    {
        _store.Configure(own => own with { Buckets = new() { MaxAwakeBuckets = 2 } });
        Start();
        _store.PutKeyspace(new KeyspaceWish("many") { Buckets = 16, Primary = "dc1" });
        for (var i = 0; i < 200; i++)
        {
            Read(_store, 1, "many", $"key{i}");
            _store.World.RunFor(TimeSpan.FromMilliseconds(100));
        }

        _store.World.RunFor(TimeSpan.FromSeconds(35));

        var silo = _store[1].Buckets;
        Assert.Equal(2, silo.Placement.In(silo.Placement.Topology.FindKeyspace("many")!.Id)!.Buckets.Count(silo.IsAwake));
    }

    [Fact]
    public void Bucket_SleepsIfOthersAreMoreRecent_AndAFollowerThenConfirmsItsLeader()
    {
        _store.Configure(own => own with { Buckets = new() { MaxAwakeBuckets = 1 } });
        Start();
        Put(1);
        _store.World.RunFor(TimeSpan.FromSeconds(2));
        Read(_store, 1, Name, KeyIn(1));

        Assert.Equal((1, 1), Count(Get, pauseSeconds: 35, afterwards: () => Read(_store, 1, Name, KeyIn(1))));
        Assert.Equal((0, 1), Count(at => Read(_store, at, Name, KeyIn(1)), pauseSeconds: 35));
    }

    [Theory]
    [InlineData(ReadPolicy.Leader)]
    [InlineData(ReadPolicy.Local)]
    public void AcknowledgedWrite_IsReadEverywhereAtOnce(ReadPolicy reads)
    {
        Start(new() { Reads = reads });
        for (var i = 0; i < 9; i++)
        {
            Write(_store, 1 + (i / 3), Name, "key", $"{i}");
            Assert.Equal($"{i}", Read(_store, 1 + (i % 3), Name, "key"));
        }
    }

    [Fact]
    public void LocalReads_TakeNoRoundTrip_UntilThePolicyEnds()
    {
        Start(new() { Reads = ReadPolicy.Local });
        _store.World.RunFor(TimeSpan.FromSeconds(40));

        Assert.Equal((0, 0), Count(Get));
        Assert.Equal((0, 0), Count(Scan));
        Assert.Equal((0, 0), Count(at => Apply(at, new([], [Operation.Get(StoreKey.FromText(KeyIn(0))), Operation.Get(StoreKey.FromText(KeyIn(1)))]))));
        Assert.Equal((1, 2), Count(Put));

        KeyspaceCalls.Put(_store, 1, new KeyspaceWish(Name) { Policy = new() { Reads = ReadPolicy.Leader } });
        Assert.Equal(((1, 1), (0, 1)), (Count(Put), Count(Get)));
    }

    [Fact]
    public void Follower_AsksForItsLease_WhenOnlyItsLeaderHasWokenIt()
    {
        _store.Configure(own => own with { Buckets = new() { MaxAwakeBuckets = 0 } });
        Start(new() { Reads = ReadPolicy.Local });
        Put(1);

        Assert.Equal((0, 0), Count(Get));
    }

    [Fact]
    public void LostHolder_DelaysWritesOnce_AndServesNoStaleRead()
    {
        Start(new() { Reads = ReadPolicy.Local });
        _store.Cut(3);

        Assert.InRange(TimeOf(_store, () => Write(_store, 1, Name, "key", "new")).TotalMilliseconds, 400, 850);
        var read = Execute(3, new GetRequest(StoreKey.FromText("key"), ReadConsistency.Linearizable));
        Assert.Equal(ReadStatus.Unavailable, read.Result.Status);
        Assert.Equal((1, 2), Count(Put));
    }

    [Theory]
    [InlineData(ReadPolicy.Leader, 1, 1)]
    [InlineData(ReadPolicy.Local, 2, 0)]
    public void RoundTrips_StayTheSame_AfterASplitAndWithAWitness(ReadPolicy reads, int put, int get)
    {
        Start(new() { Reads = reads });
        _store.Run(1, () => _store[1].Splits.SplitAsync(Name, 4, false, default));
        _store.RunUntil(() => _store[1].Splits.Describe(Name).Buckets == 4);
        KeyspaceCalls.Put(_store, 1, new KeyspaceWish(Name) { Policy = new() { Synchronous = ["dc1", "dc2"], Witness = "dc3" } });
        AwaitMoves(_store, 1);
        _store.World.RunFor(TimeSpan.FromSeconds(5));

        Assert.Equal(((1, put), (0, get)), (Count(Put), Count(Get)));
    }

    [Fact]
    public void AllSync_WaitsForTheLeader()
    {
        Start(new() { Acknowledge = Acknowledgement.AllSynchronous });

        Assert.Equal((1, 2), Count(Put));
    }

    private void Start(KeyspacePolicy? policy = null)
    {
        Array.ForEach([1, 2, 3], number => _store.Start(number));
        _store.AwaitReady();
        _store.World.RunFor(TimeSpan.FromSeconds(3));
        KeyspaceCalls.Put(_store, 1, new KeyspaceWish(Name) { Buckets = 2, Primary = "dc1", Policy = policy ?? new() });
        _store.World.RunFor(TimeSpan.FromSeconds(3));
    }

    private (int Here, int Elsewhere) Count(Action<int> request, int pauseSeconds = 2, Action? afterwards = null)
    {
        return (At(1), At(2));

        int At(int datacenter)
        {
            _store.World.RunFor(TimeSpan.FromSeconds(pauseSeconds));
            var trips = (int)Math.Ceiling((TimeOf(_store, () => request(datacenter)) / RoundTrip) - 0.2);
            _store.World.RunFor(TimeSpan.FromSeconds(1));
            afterwards?.Invoke();
            return trips;
        }
    }

    private string KeyIn(int bucket) => $"{{{Splits.StaleRouter.KeyAt((2 * bucket) + 1)}}}{_keys++}";

    private T Execute<T>(int at, StoreRequest<T> request) => In(_store, at, Name, (store, context) => store.ExecuteAsync(request, context, default));

    private void Put(int at) => Write(_store, at, Name, KeyIn(0), "1");

    private void Get(int at) => Assert.Null(Read(_store, at, Name, KeyIn(0)));

    private void Apply(int at, Transaction transaction) => Assert.Equal(WriteStatus.Applied, Commit(_store, at, Name, transaction).Status);

    private void Scan(int at) =>
        Assert.Equal(ReadStatus.Found, In(_store, at, Name, static (store, context) => store.ScanAsync(new(NamespaceId.Default), context, default)).Status);

    private LockToken Acquire(int at) =>
        Execute(at, new AcquireLockRequest(Name, StoreKey.FromText(KeyIn(0)), TimeSpan.FromMinutes(1), default, _store.ProcessOf(at).Time)).Value;
}
