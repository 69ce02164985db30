using OrleansStore.Embedded.Testing;
using OrleansStore.Embedded.Tests.Harness;
using OrleansStore.Service.Engine;
using OrleansStore.Service.Requests;
using OrleansStore.Service.Status;
using OrleansStore.Storage.Testing;
using static OrleansStore.Embedded.Tests.Harness.KeyspaceCalls;

namespace OrleansStore.Embedded.Tests.Datacenters;

/// <summary>Keyspaces come and go while the store runs, in virtual time.</summary>
[Trait("Category", "Integration")]
public sealed class KeyspaceTests
{
    private const string Orders = "orders";

    // Whoever was told that it is there must find it, through whichever datacenter.
    [Fact]
    public void Keyspace_IsFoundEverywhere_OnceItIsCreated()
    {
        using var store = new VirtualCluster(new() { BucketCount = 8 });
        for (var i = 0; i < 6; i++)
        {
            var name = $"{Orders}{i}";
            Assert.True(Put(store, 1 + (i % 3), new KeyspaceWish(name) { Buckets = 4 }).IsNew);
            Write(store, 1 + ((i + 1) % 3), name, "a", name);
            Assert.Equal(name, Read(store, 1 + ((i + 2) % 3), name, "a"));
        }

        // Each has its own, and so has the default one.
        Assert.Null(Read(store, 1, "default", "a"));
        Assert.False(Put(store, 2, new KeyspaceWish("orders0") { Buckets = 4 }).IsNew);
        Assert.Equal(["default", .. Enumerable.Range(0, 6).Select(static i => $"{Orders}{i}")],
            store.Run(3, static (datacenter, _) => datacenter.ListKeyspacesAsync(CancellationToken.None)).Select(static each => each.Name));

        foreach (var number in (int[])[1, 2, 3])
        {
            store.Kill(number, CrashLoss.All);
        }

        foreach (var number in (int[])[1, 2, 3])
        {
            store.Start(number);
        }

        store.AwaitReady();
        Assert.Equal("orders3", Read(store, 2, "orders3", "a"));
        store.Stop();
    }

    [Fact]
    public void Deleting_LeavesNothing_AlsoWhereADatacenterWasAway()
    {
        using var store = new VirtualCluster(new() { Seed = 2, BucketCount = 8 });
        Put(store, 1, new KeyspaceWish(Orders) { Buckets = 4 });
        for (var i = 0; i < 20; i++)
        {
            Write(store, 1 + (i % 3), Orders, $"{i}", "old");
        }

        Write(store, 1, "default", "kept", "kept");
        store.Kill(3, CrashLoss.All);
        Delete(store, 1, Orders);
        Assert.Equal(ErrorCode.KeyspaceNotFound, Refuse(() => Read(store, 2, Orders, "1")));
        Assert.Equal(ErrorCode.KeyspaceNotFound, Refuse(() => Delete(store, 2, Orders)));

        // One of the same name is another one.
        Assert.Equal(2U, Put(store, 2, new KeyspaceWish(Orders) { Buckets = 1 }).Id.Value);
        store.Start(3);
        store.AwaitReady();
        for (var i = 0; i < 20; i++)
        {
            Assert.Null(Read(store, 3, Orders, $"{i}"));
        }

        Write(store, 3, Orders, "1", "new");
        store.World.RunFor(TimeSpan.FromSeconds(30));
        foreach (var number in (int[])[1, 2, 3])
        {
            Assert.DoesNotContain(store[number].Buckets.ListStoredBuckets(), static bucket => bucket.Keyspace.Value == 1);
            Assert.Contains(store[number].Buckets.ListStoredBuckets(), static bucket => bucket.Keyspace.Value == 2);
        }

        Assert.Equal("kept", Read(store, 3, "default", "kept"));
        store.Stop();
    }

    // The routers learn of a chosen topology through a background task, which the caller's next request must not overtake.
    [Theory]
    [InlineData(1, 1)]
    [InlineData(3, 1)]
    [InlineData(3, 2)]
    public void Deleting_HasFreedTheName_WhenItReturns(int datacenters, int nextThrough)
    {
        using var store = new VirtualCluster(
            new() { Datacenters = datacenters, Seed = 6, BucketCount = 8, AdaptEnvironment = DelayingScheduler.ForBackground(TimeSpan.FromMilliseconds(50)) });
        Put(store, 1, new KeyspaceWish(Orders) { Buckets = 1 });

        Delete(store, 1, Orders);

        Assert.Equal(ErrorCode.KeyspaceNotFound, Refuse(() => Read(store, nextThrough, Orders, "a")));
    }

    // The delay exceeds the 2 s that a change waits for stragglers. Abandoning skips the sealing of the bucket, which would time out.
    [Fact]
    public void Abandoning_WaitsForAMajority_ThatAdoptsTheEpochSlowly()
    {
        var delay = TimeSpan.FromSeconds(2.5);
        using var store = new VirtualCluster(new() { Datacenters = 1, Seed = 6, BucketCount = 8, AdaptEnvironment = DelayingScheduler.ForBackground(delay) });
        Put(store, 1, new KeyspaceWish(Orders) { Buckets = 1 });
        store.World.RunFor(delay);

        store.Run(1, static async (datacenter, _) =>
        {
            await datacenter.AbandonKeyspaceAsync(Orders, CancellationToken.None);
            return true;
        });

        Assert.Equal(ErrorCode.KeyspaceNotFound, Refuse(() => Read(store, 1, Orders, "a")));
    }

    // The leader does not hear of it, and its lease would let it answer.
    [Fact]
    public void Deleting_EndsReadsOfALeaderThatIsCutOff()
    {
        using var store = new VirtualCluster(new() { Seed = 3, BucketCount = 8 });
        Put(store, 1, new KeyspaceWish(Orders) { Buckets = 1, Primary = "dc3" });
        Write(store, 3, Orders, "a", "old");
        store.World.RunFor(TimeSpan.FromSeconds(2));
        foreach (var other in (int[])[1, 2])
        {
            store.Network.Cut(Identities.Dc(3), Identities.Dc(other));
            store.Network.Cut(Identities.Dc(other), Identities.Dc(3));
        }

        Delete(store, 1, Orders);

        var read = store.Run(3, async (datacenter, context) =>
        {
            var keyspace = await datacenter.OpenKeyspaceAsync(Orders, CancellationToken.None);
            return await keyspace.ReadAsync(
                StoreKey.FromText("a"), ReadConsistency.Linearizable, context with { Timeout = TimeSpan.FromSeconds(1) }, CancellationToken.None);
        });
        Assert.Equal(ReadStatus.Unavailable, read.Result.Status);
    }

    [Fact]
    public void Put_RefusesWhatCannotBe()
    {
        using var store = new VirtualCluster(new() { Seed = 4, BucketCount = 8 });
        Put(store, 1, new KeyspaceWish(Orders) { Buckets = 4 });

        Assert.Equal(ErrorCode.KeyspaceDiffers, Refuse(() => Put(store, 2, new KeyspaceWish(Orders) { Buckets = 8 })));
        Assert.Equal(ErrorCode.KeyspaceDiffers, Refuse(() => Put(store, 2, new KeyspaceWish("default") { Buckets = 4 })));
        Assert.Equal(ErrorCode.BadRequest, Refuse(() => Put(store, 2, new KeyspaceWish("x") { Buckets = 3 })));
        Assert.Equal(ErrorCode.BadRequest, Refuse(() => Put(store, 2, new KeyspaceWish("a/b"))));
        Assert.Equal(ErrorCode.BadRequest, Refuse(() => Put(store, 2, new KeyspaceWish("x") { Primary = "dc9" })));
        Assert.Equal(ErrorCode.BadRequest, Refuse(() => Delete(store, 2, "default")));
        Assert.Equal(ErrorCode.PreconditionFailed, Refuse(() => Put(store, 2, new KeyspaceWish(Orders) { Expected = Epoch.None })));
        Assert.Equal(ErrorCode.PreconditionFailed, Refuse(() => Put(store, 2, new KeyspaceWish("x") { MustExist = true })));
        Assert.Equal("dc2", Put(store, 3, new KeyspaceWish(Orders) { Primary = "dc2" }).Primary);
        store.Stop();
    }

    [Fact]
    public void ConditionalPut_Succeeds_Once()
    {
        using var store = new VirtualCluster(new() { Seed = 4, BucketCount = 8 });
        var created = Put(store, 1, new KeyspaceWish(Orders) { Buckets = 4, Expected = Epoch.None });
        var change = new KeyspaceWish(Orders) { Primary = "dc2", Expected = created.Changed };

        Assert.True(created.IsNew);
        Assert.Equal("dc2", Put(store, 2, change).Primary);
        Assert.Equal(ErrorCode.PreconditionFailed, Refuse(() => Put(store, 2, change)));
        store.Stop();
    }

    // Raft turns a second change into an empty entry while the first is uncommitted, so repeated proposals would fill the log during each round trip.
    [Fact]
    public void Moving_AppendsNoMoreEntries_OverSlowLinks()
    {
        Assert.Equal(CountEntriesOfAMove(TimeSpan.FromMilliseconds(1)), CountEntriesOfAMove(TimeSpan.FromMilliseconds(100)));

        static ulong CountEntriesOfAMove(TimeSpan latency)
        {
            using var store = new VirtualCluster(new() { Datacenters = 4, Seed = 7, Latency = latency, BucketCount = 4 });
            Put(store, 1, new KeyspaceWish(Orders) { Buckets = 1, Primary = "dc1" });
            Write(store, 1, Orders, "a", "kept");
            store.World.RunFor(TimeSpan.FromSeconds(5));
            var before = Status();

            Change(store, 1, new DatacenterChange(DatacenterChangeKind.Drain, before.Voters.First(static voter => voter != "dc1")));
            AwaitMoves(store, 1);

            var after = Status();
            Assert.NotEqual(before.Voters.AsEnumerable(), after.Voters.AsEnumerable());
            return after.Commit - before.Commit;

            BucketDetails Status() => In(store, 1, Orders, static (keyspace, context) => keyspace.ExecuteAsync(new BucketStatusRequest(0), context, default));
        }
    }

    // Every bucket has to be known to do without the one that goes: also those of other keyspaces.
    [Fact]
    public void Keyspace_MovesWithTheDatacenters()
    {
        using var store = new VirtualCluster(new() { Seed = 5, BucketCount = 8, Spares = 1 });
        Put(store, 1, new KeyspaceWish(Orders) { Buckets = 4 });
        Write(store, 1, Orders, "a", "kept");
        store.Join(4, Change(store, DatacenterChangeKind.Add, "dc4").Join!);
        store.AwaitReady();
        Change(store, DatacenterChangeKind.Drain, "dc3");
        for (var waited = 0; store.Run(1, static (datacenter, _) => datacenter.GetTopologyAsync()) is var status
            && status.SettledBuckets < status.Buckets; waited++)
        {
            Assert.True(waited < 120, $"{status.SettledBuckets} of {status.Buckets} buckets have moved within two minutes");
            store.World.RunFor(TimeSpan.FromSeconds(1));
        }

        Change(store, DatacenterChangeKind.Remove, "dc3");
        store.Stop(3);
        store.Kill(1, CrashLoss.All);
        Assert.Equal("kept", Read(store, 4, Orders, "a"));
        Put(store, 2, new KeyspaceWish("later") { Buckets = 4 });
        Write(store, 4, "later", "a", "b");
        Assert.Equal("b", Read(store, 2, "later", "a"));
    }
}
