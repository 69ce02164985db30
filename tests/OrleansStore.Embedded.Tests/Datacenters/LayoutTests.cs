using OrleansStore.Embedded.Testing;
using OrleansStore.Service.Availability;
using OrleansStore.Service.Status;
using OrleansStore.Storage.Testing;
using Xunit.Abstractions;
using static OrleansStore.Embedded.Tests.Harness.KeyspaceCalls;

namespace OrleansStore.Embedded.Tests.Datacenters;

/// <summary>Keyspaces that name their datacenters: synchronous ones, asynchronous ones, a witness.</summary>
[Trait("Category", "Simulation"), Trait("Category", "Slow")]
public sealed class LayoutTests(ITestOutputHelper output)
{
    private const string Orders = "orders";
    private const int Records = 40;
    private const int ValueBytes = 100_000;

    private static readonly KeyspacePolicy Witnessed = new() { Synchronous = ["dc1", "dc2"], Witness = "dc3" };
    private static readonly KeyspacePolicy Alone = new() { Synchronous = ["dc1"], Asynchronous = ["dc2", "dc3"] };
    private static readonly TimeSpan Latency = TimeSpan.FromMilliseconds(20);

    // The survivor lacks writes that only the witness still has, as nearly always under load.
    [Theory]
    [InlineData(1, 2)]
    [InlineData(2, 1)]
    public void Witness_KeepsEveryWrite_WhenEitherDatacenterDies(int dead, int survivor)
    {
        using var store = Create(Witnessed, primary: $"dc{dead}");
        Write(store, dead, Orders, "first", "1");
        store.Network.Cut(new DatacenterId((ushort)dead), new DatacenterId((ushort)survivor));
        Write(store, dead, Orders, "last", "2");
        store.Kill(dead, CrashLoss.All);
        Assert.Null(Read(store, survivor, Orders, "last", ReadConsistency.Eventual));

        var gap = TimeOf(store, () => Write(store, survivor, Orders, "after", "3"));

        output.WriteLine($"gap {gap.TotalSeconds} s");
        Assert.InRange(gap.TotalSeconds, 0, 2);
        Assert.Equal("2", Read(store, 3, Orders, "last"));
    }

    [Fact]
    public void Witness_KeepsWhatAnAbsentDatacenterMisses()
    {
        using var store = Create(Witnessed);
        store.Kill(2, CrashLoss.All);
        Fill(store);
        store.Kill(1, CrashLoss.All);
        store.Kill(3, CrashLoss.All);
        store.Start(2);
        store.Start(3);
        store.World.RunUntil(() => store.Find(2) is { Store.NotReadyReason: null }, TimeSpan.FromMinutes(1));

        AssertFilled(store, 2, ReadConsistency.Linearizable);
    }

    [Theory, InlineData(true), InlineData(false)]
    public void Witness_KeepsEveryWrite_UntilItsDiskIsFull_AndThenPutsAreRefused(bool losesLeader)
    {
        using var store = Create(Witnessed);
        var disk = store.DiskOf(3);
        store.Stop(3);
        disk.CapacityBytes = 96 << 20;
        store.Start(3);
        store.AwaitReady();
        store.Kill(2, CrashLoss.All);
        var (before, value) = (disk.UsedBytes, new string('x', 3 * ValueBytes));

        var stored = Enumerable.Range(0, 400).First(number => Put($"k{number}") != WriteStatus.Applied);

        Assert.Equal((true, WriteStatus.DiskFull), (stored * value.Length > 20 << 20, Put("refused")));
        if (losesLeader)
        {
            store.Kill(1, CrashLoss.All);
        }

        store.Start(2);
        store.World.RunUntil(() => store.Find(2) is { Store.NotReadyReason: null }, TimeSpan.FromMinutes(1));
        store.World.RunFor(TimeSpan.FromSeconds(20));
        Assert.All(Enumerable.Range(0, stored), number => Assert.Equal(value.Length, Read(store, 2, Orders, $"k{number}")?.Length));
        if (losesLeader)
        {
            store.Start(1);
        }

        store.World.RunUntil(() => disk.UsedBytes < before + (stored * value.Length / 2), TimeSpan.FromMinutes(5));
        Write(store, 2, Orders, "again", value);

        WriteStatus Put(string key) => Commit(store, 1, Orders, Transaction.Of(PutOf(key, value))).Status;
    }

    [Theory]
    [InlineData("dc3")]
    [InlineData("")]
    public void Datacenter_DropsItsRecords_AndGetsThemBack(string witness)
    {
        using var store = Create(new KeyspacePolicy());
        Fill(store);
        Assert.True(SnapshotBytes(store, 3) > 1_000_000);

        Set(store, Witnessed with { Witness = witness });
        store.World.RunUntil(() => SnapshotBytes(store, 3) < 10_000, TimeSpan.FromMinutes(1));
        store.Kill(3, CrashLoss.All);
        store.Start(3);
        store.AwaitReady();
        AssertFilled(store, 3, ReadConsistency.Eventual);

        Set(store, new KeyspacePolicy { Synchronous = ["dc3"], Witness = "" }, primary: "dc3");
        store.Kill(1, CrashLoss.All);
        store.Kill(2, CrashLoss.All);
        AssertFilled(store, 3, ReadConsistency.Linearizable);
    }

    [Fact]
    public void Write_WaitsForNoAsynchronousDatacenter_UntilItIsSynchronousAgain()
    {
        using var store = Create(Alone);
        Write(store, 1, Orders, "a", "0");
        Assert.True(TimeOf(store, () => Write(store, 1, Orders, "a", "1")) < Latency);

        Set(store, new KeyspacePolicy { Synchronous = [], Asynchronous = [] });
        Assert.True(TimeOf(store, () => Write(store, 1, Orders, "b", "2")) >= 2 * Latency);
        store.Kill(1, CrashLoss.All);
        Assert.Equal("1", Read(store, 2, Orders, "a"));
    }

    [Fact]
    public void AsynchronousDatacenter_CatchesUpWithABucketThatSleeps()
    {
        using var store = Create(Alone, buckets: 16);
        store.Kill(3, CrashLoss.All);
        Write(store, 1, Orders, "a", "1");
        store.World.RunFor(TimeSpan.FromSeconds(30));
        store.Start(3);
        store.World.RunFor(TimeSpan.FromSeconds(15));
        store.Kill(1, CrashLoss.All);
        store.World.RunFor(TimeSpan.FromSeconds(5));

        Assert.Equal("1", Read(store, 3, Orders, "a", ReadConsistency.Eventual));

        // Most buckets have no majority now, but that is no reason to send callers of other keyspaces away.
        Assert.Null(store[3].Store.NotReadyReason);
        var health = Assert.Single(store.Run(3, static (datacenter, _) => datacenter.GetStatusAsync()).Keyspaces);
        Assert.Equal((16, "dc1"), (health.WithoutMajority, Assert.Single(health.Unreachable)));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void PolicyChange_WakesNoBucket_ThatStaysWhereItIs(bool isOneDown)
    {
        using var store = Create(new KeyspacePolicy(), buckets: 4);
        Set(store, new KeyspacePolicy { Synchronous = ["dc2", "dc3"] }, primary: "dc2");
        Set(store, new KeyspacePolicy { Synchronous = [] }, primary: "dc1");
        if (isOneDown)
        {
            store.Kill(3, CrashLoss.All);
        }

        store.World.RunFor(TimeSpan.FromMinutes(1));
        Put(store, 1, new KeyspaceWish(Orders) { Policy = new KeyspacePolicy { QuotaRequests = 1000 } });

        for (var look = 0; look < 20; look++)
        {
            store.World.RunFor(TimeSpan.FromMilliseconds(500));
            Assert.All(store.Run(1, static (datacenter, _) => datacenter.GetStatusAsync()).Buckets, static bucket => Assert.Equal("hibernated", bucket.State));
        }
    }

    [Fact]
    public void Status_NamesLockedKeys_UntilTheOtherBucketIsBack()
    {
        using var store = Create(new KeyspacePolicy { Synchronous = ["dc3"] }, primary: "dc3");
        var both = new Transaction([], [PutOf("a", "1"), PutOf("a", "1").In(Orders)]);
        Assert.Equal(WriteStatus.Applied, Commit(store, 1, "default", both).Status);
        store.World.RunFor(TimeSpan.FromSeconds(10));
        Assert.Null(Warning(1));

        // The question is lost with the datacenter, so nobody knows whether it has voted.
        store.MachineOf(3).SetDiskTime(TimeSpan.FromMinutes(10));
        Assert.Equal(WriteStatus.OutcomeUnknown, Commit(store, 1, "default", both).Status);
        store.Kill(3, CrashLoss.All);
        store.World.RunFor(TimeSpan.FromSeconds(10));
        output.WriteLine(Warning(1));
        Assert.All(
            [1, 2], number => Assert.Matches(@"keys of bucket \d locked for \d+ s. They need the vote of bucket 0 of keyspace orders,", Warning(number)));
        Assert.Null(store[1].Store.NotReadyReason);

        store.MachineOf(3).SetDiskTime(TimeSpan.Zero);
        store.Start(3);
        store.World.RunUntil(() => Warning(1) is null && Warning(2) is null, TimeSpan.FromMinutes(1));
        Write(store, 1, "default", "a", "2");

        string? Warning(int number) => store[number].Store.Readiness.Reasons.SingleOrDefault(static reason => reason.Code == ReadinessCodes.KeysLocked)?.Text;
    }

    [Fact]
    public void Transaction_LocksNoKey_WhileOneOfItsBucketsIsOutOfReach()
    {
        using var store = Create(new KeyspacePolicy { Synchronous = ["dc3"] }, primary: "dc3");
        store.Kill(3, CrashLoss.All);
        store.World.RunFor(TimeSpan.FromSeconds(3));
        Write(store, 1, "default", "a", "0");

        var both = new Transaction([], [PutOf("a", "1"), PutOf("a", "1").In(Orders)]);
        var call = In(store, 1, "default", (own, context) => ValueTask.FromResult(own.WriteAsync(both, default, context, CancellationToken.None).AsTask()));
        store.World.RunFor(TimeSpan.FromMilliseconds(200));

        Assert.InRange(TimeOf(store, () => Write(store, 1, "default", "a", "2")), TimeSpan.Zero, 10 * Latency);
        store.World.RunUntil(() => call.IsCompleted, TimeSpan.FromMinutes(1));
        Assert.Equal(WriteStatus.Unavailable, store.Run(1, async (_, _) => await call).Result.Status);
    }

    [Fact]
    public void LostKeyspace_IsDeletedByForceOnly()
    {
        using var store = Create(Alone);
        store.Replace(1);
        store.World.RunFor(TimeSpan.FromSeconds(10));

        Assert.Equal(ErrorCode.Unavailable, Refuse(() => Delete(store, 2, Orders)));
        Assert.Equal(ErrorCode.Unavailable, Refuse(() => In(store, 2, Orders, static async (keyspace, _) =>
        {
            await keyspace.DeleteKeyspaceAsync(Orders, CancellationToken.None);
            return true;
        })));
        store.Run(2, static async (datacenter, _) =>
        {
            await datacenter.AbandonKeyspaceAsync(Orders, CancellationToken.None);
            return true;
        });

        store.AwaitReady();
        Assert.Equal(ErrorCode.KeyspaceNotFound, Refuse(() => Read(store, 1, Orders, "a")));
    }

    [Fact]
    public void NamedDatacenter_IsNotDrained_ButReplaced()
    {
        using var store = Create(Witnessed);
        Write(store, 1, Orders, "a", "1");
        Assert.Contains("Keyspace orders names datacenter dc2", Assert.Throws<StoreException>(() => Ask(new(DatacenterChangeKind.Drain, "dc2"))).Message,
            StringComparison.Ordinal);

        store.Stop(2);
        store.Join(4, Ask(new(DatacenterChangeKind.Add, "dc4") { InsteadOf = "dc2" }).Join!);
        store.AwaitReady();
        AwaitMoves(store, 1);
        Assert.Equal(["dc1", "dc4"], Put(store, 1, new KeyspaceWish(Orders)).Policy.Synchronous);
        store.Kill(1, CrashLoss.All);
        Assert.Equal("1", Read(store, 4, Orders, "a"));

        TopologyStatus Ask(DatacenterChange change) => store.Run(1, (datacenter, _) => datacenter.ChangeDatacenterAsync(change, CancellationToken.None));
    }

    private static VirtualCluster Create(KeyspacePolicy policy, string primary = "dc1", int buckets = 1)
    {
        var store = new VirtualCluster(new() { Latency = Latency, BucketCount = 2, Spares = 1, Buckets = new() { MaxAwakeBuckets = 0 } });
        Put(store, 1, new KeyspaceWish(Orders) { Buckets = buckets, Primary = primary, Policy = policy });
        AwaitMoves(store, 1);
        return store;
    }

    private static void Set(VirtualCluster store, KeyspacePolicy policy, string? primary = null)
    {
        Put(store, 1, new KeyspaceWish(Orders) { Policy = policy, Primary = primary });
        AwaitMoves(store, 1);
    }

    private static long SnapshotBytes(VirtualCluster store, int number) =>
        store[number].Buckets.Storage.Snapshots.Newest(new BucketId(0) { Keyspace = new KeyspaceId(1) })?.SizeBytes ?? 0;

    private static void Fill(VirtualCluster store)
    {
        for (var i = 0; i < Records; i++)
        {
            Write(store, 1, Orders, $"k{i}", new string('x', ValueBytes + i));
        }
    }

    private static void AssertFilled(VirtualCluster store, int through, ReadConsistency consistency)
    {
        for (var i = 0; i < Records; i++)
        {
            Assert.Equal(ValueBytes + i, Read(store, through, Orders, $"k{i}", consistency)?.Length);
        }
    }
}
