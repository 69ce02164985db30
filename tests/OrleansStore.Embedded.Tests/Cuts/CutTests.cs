using OrleansStore.Backup.Cuts;
using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.Parts;
using OrleansStore.Buckets.Replicas;
using OrleansStore.Embedded.Testing;
using OrleansStore.Embedded.Tests.Access;
using OrleansStore.Embedded.Tests.Harness;
using OrleansStore.Service.Replicas;
using OrleansStore.Service.Replicas.Cuts;
using OrleansStore.Service.Requests;
using OrleansStore.Service.Status;
using OrleansStore.Storage.Encryption;
using OrleansStore.Storage.Testing;
using OrleansStore.TestKit.Backups;
using static OrleansStore.Embedded.Tests.Harness.KeyspaceCalls;

namespace OrleansStore.Embedded.Tests.Cuts;

[Trait("Category", "Simulation")]
public sealed class CutTests
{
    private const string Default = "default";

    private readonly TestBackups _backups = new();

    [Theory, InlineData(1), InlineData(3)]
    public void Backup_WaitsForAnEntry_ThatSlowDisksAreStillWriting(int datacenters)
    {
        using var store = new VirtualCluster(new() { Datacenters = datacenters, BucketCount = 1, DiskTime = TimeSpan.FromMilliseconds(100) });
        store.Finish(BeginPut("first"));
        _ = BeginPut("second");
        store.World.RunFor(TimeSpan.FromMilliseconds(10));

        Assert.Equal("second", Take(store).TextOf("key"));

        Task<bool> BeginPut(string value) => store.Begin(1, async () =>
        {
            var write = Transaction.Of(Operation.Put(StoreKey.FromText("key"), System.Text.Encoding.UTF8.GetBytes(value)));
            var reply = await store[1].Store.WriteAsync(write, default, VirtualCluster.Context(TimeSpan.FromSeconds(30)), default);
            return reply.Result.Status == WriteStatus.Applied;
        });
    }

    [Theory]
    [InlineData(2)]
    [InlineData(50)]
    public void Backup_Succeeds_UnderFullLoadWithADatacenterDown(int latencyMilliseconds)
    {
        using var store = new VirtualCluster(
            new() { Latency = TimeSpan.FromMilliseconds(latencyMilliseconds), BucketCount = 8, DiskTime = TimeSpan.FromMilliseconds(5) });
        store.Kill(3, CrashLoss.All);
        var counts = new int[16];
        foreach (var client in Enumerable.Range(0, counts.Length))
        {
            var datacenter = store[1 + (client % 2)];
            store.ProcessOf(1 + (client % 2)).Start(async () =>
            {
                while (true)
                {
                    // The expiries alone would keep the logs growing.
                    var put = Operation.Put(StoreKey.FromText($"{{{client}}}{counts[client]}"), default, expiry: Expiry.After(TimeSpan.FromSeconds(1)));
                    var write = new Transaction([], [put, Operation.Increment($"{{{client}}}")]);
                    var reply = await datacenter.Store.WriteAsync(write, default, VirtualCluster.Context(TimeSpan.FromSeconds(5)), CancellationToken.None);
                    counts[client] += reply.Result.Status == WriteStatus.Applied ? 1 : 0;
                }
            });
        }

        store.World.RunUntil(() => counts.Min() >= 10, TimeSpan.FromMinutes(1));
        store.World.RunFor(TimeSpan.FromSeconds(1));
        var before = counts.ToArray();

        var backup = Take(store);

        Assert.All(Enumerable.Range(0, counts.Length), client =>
            Assert.InRange(int.Parse(backup.TextOf($"{{{client}}}")!, provider: null), before[client], counts[client] + 1));
    }

    // ScyllaDB 23104: snapshots of different nodes hold a later write without the earlier one.
    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    public void Backup_HoldsNoPointerWithoutItsData_WhenARoundReachesADatacenterLate(int lateRound)
    {
        using var store = new VirtualCluster(new() { Datacenters = 2, Seed = 14, BucketCount = 1 });
        foreach (var (keyspace, number) in new[] { ("data", 1), ("pointer", 2) })
        {
            Put(store, 1, new KeyspaceWish(keyspace) { Buckets = 1, Policy = new KeyspacePolicy { Synchronous = [$"dc{number}"] } });
            Write(store, number, keyspace, "a", "old");
        }

        // A hold of one tick postpones nothing.
        var (taking, cuts) = (Begin(store, new TestBackups { Hold = new SiloOptions().Raft.TickInterval }), store[1].Buckets.Cuts);
        for (var round = 1; round <= lateRound; round++)
        {
            var marks = cuts.Marks;
            store.World.RunUntil(() => cuts.Marks != marks, TimeSpan.FromSeconds(5));
        }

        store.Network.Cut(Identities.Dc(1), Identities.Dc(2));
        store.World.RunFor(TimeSpan.FromMilliseconds(5));
        Write(store, 1, "data", "a", "new");
        Write(store, 2, "pointer", "a", "new");
        store.Network.Heal(Identities.Dc(1), Identities.Dc(2));

        var backup = Finish(store, taking);
        Assert.Equal(("new", "new"), (backup.TextOf("a", "data"), backup.TextOf("a", "pointer")));
    }

    [Fact]
    public void Hold_DoesNotWaitForASlowDatacenter_ThatNoMajorityNeeds()
    {
        using var store = new VirtualCluster(new() { Seed = 13, BucketCount = 2 });
        Put(store, 1, new KeyspaceWish("near") { Buckets = 1, Primary = "dc1" });
        Write(store, 1, "near", "a", "1");
        var (taking, heldMilliseconds) = (Begin(store), 0);

        // The third datacenter runs for a moment every 400 ms, which keeps its links up.
        for (var now = 0; !taking.IsCompleted; now++)
        {
            (now % 400 == 399 ? store.ProcessOf(3).Resume : (Action)store.ProcessOf(3).Pause)();
            store.World.RunFor(TimeSpan.FromMilliseconds(1));
            heldMilliseconds += store[2].Buckets.Cuts.IsHolding ? 1 : 0;
        }

        Assert.Equal("1", Finish(store, taking).TextOf("a", "near"));
        Assert.InRange(heldMilliseconds, 1, 50);
    }

    [Fact]
    public void Backup_LoadsNoUnchangedBucket() => LoadsNoUnchangedBucket(buckets: 64);

    [Fact, Trait("Category", "Slow"), Trait("Category", "Long")]
    public void Backup_LoadsNoUnchangedBucket_AmongTheMostBuckets() => LoadsNoUnchangedBucket(buckets: 65_536);

    [Fact]
    public void Backup_ReadsALargeBucketThatWasUnloaded_WithoutKeepingItInMemory()
    {
        using var store = new VirtualCluster(
            new() { Datacenters = 1, Seed = 12, BucketCount = 1, Buckets = new SiloOptions { UnloadAfter = TimeSpan.FromSeconds(1) } });
        WriteKeys(store, 60, new string('x', 100_000));
        store.World.RunFor(TimeSpan.FromSeconds(30));
        var (silo, time) = (store[1].Buckets, store.ProcessOf(1).Time);
        _backups.Target.Before = (action, _) => action == "write" ? Task.Delay(TimeSpan.FromSeconds(3), time) : Task.CompletedTask;
        var taking = Begin(store);

        store.World.RunUntil(() => silo.IsActive(default), TimeSpan.FromMinutes(1));
        store.World.RunUntil(() => !silo.IsActive(default), TimeSpan.FromSeconds(2.5));
        Assert.False(silo.Cuts.Marks[0].Lacks(default));
        store.World.RunUntil(() => silo.IsActive(default) || silo.Cuts.Marks[0].Lacks(default), TimeSpan.FromMinutes(1));

        Assert.False(silo.IsActive(default));
        Assert.Equal(60, Finish(store, taking).Records.Count);
    }

    [Fact]
    public void Runner_ThatDiesDuringTheHold_DelaysWritesByAtMostTheHold_AndLeavesNothing()
    {
        using var store = new VirtualCluster(new() { Seed = 3, BucketCount = 4 });
        Put(store, 1, new KeyspaceWish("near") { Buckets = 1, Primary = "dc2" });
        Write(store, 2, "near", "a", "1");
        var cuts = store[2].Buckets.Cuts;
        _ = Begin(store);
        store.World.RunUntil(() => cuts.IsHolding, TimeSpan.FromSeconds(5));

        store.Kill(1, CrashLoss.All);

        Assert.InRange(TimeOf(store, () => Assert.Equal("1", Read(store, 2, "near", "a"))), TimeSpan.Zero, TimeSpan.FromMilliseconds(20));
        Assert.InRange(TimeOf(store, () => Write(store, 2, "near", "a", "2")), BackupRunner.DefaultHold * 0.8, BackupRunner.DefaultHold * 1.02);
        Assert.Single(cuts.Marks);
        store.World.RunFor(CutTable.Lifetime);
        Assert.Empty(cuts.Marks);
    }

    [Fact]
    public void Backup_ReadsTheCut_WhenTheCopyOutlastsWritesAndRestarts()
    {
        using var store = new VirtualCluster(
            new() { Datacenters = 5, Seed = 4, BucketCount = 16, Buckets = new SiloOptions { UnloadAfter = TimeSpan.FromSeconds(1) } });
        WriteKeys(store, 60, "old");
        store.World.RunFor(TimeSpan.FromSeconds(30));
        var target = new TaskCompletionSource();
        _backups.Target.Before = (_, name) => name.Contains("chunks", StringComparison.Ordinal) ? target.Task : Task.CompletedTask;
        var taking = Begin(store);
        store.World.RunFor(2 * CutTable.Lifetime);

        WriteKeys(store, 60, "new");
        store.Kill(2, CrashLoss.All);
        store.Start(2);
        store.AwaitReady();
        store.ProcessOf(1).Start(() => Task.FromResult(target.TrySetResult()));

        Assert.Equal(Enumerable.Repeat("old", 60), Finish(store, taking).Records.Values.Select(static record => record.GetText()));
        store.World.RunFor(TimeSpan.FromSeconds(1));
        Assert.All(Enumerable.Range(1, 5), number => Assert.Empty(store[number].Buckets.Cuts.Marks));
    }

    [Fact]
    public void Backup_StartsOver_WhenAllReplicasHaveDiscardedTheirStates()
    {
        using var store = new VirtualCluster(new() { Seed = 5, BucketCount = 16 });
        WriteKeys(store, 60, "old");
        var target = new TaskCompletionSource();
        _backups.Target.Before = (_, name) => name.Contains("chunks", StringComparison.Ordinal) ? target.Task : Task.CompletedTask;
        var taking = Begin(store);
        store.World.RunFor(TimeSpan.FromSeconds(1));

        WriteKeys(store, 60, "new");
        Assert.All([1, 2, 3], number => Assert.Single(store[number].Buckets.Cuts.Marks).DiscardOutdated());
        store.ProcessOf(1).Start(() => Task.FromResult(target.TrySetResult()));
        Assert.Equal(Enumerable.Repeat("new", 60), Finish(store, taking).Records.Values.Select(static record => record.GetText()));
    }

    [Fact]
    public void Backup_HoldsTheWholeTransaction_WhenTheLastVoteArrivesAndTheFirstBucketStaysUnchanged()
    {
        using var store = new VirtualCluster(new() { Datacenters = 1, Seed = 6, BucketCount = 8 });
        var router = store[1].Files.Router;
        string[] keys = [.. Enumerable.Range(0, 20).Select(static i => $"key{i}").DistinctBy(key => router.BucketOf(StoreKey.FromText(key))).Take(2)];
        Array.ForEach(keys, key => Write(store, 1, Default, key, "old"));
        var id = new PartId(router.Wall, 7);

        Prepare(keys[0], keys[1]);
        var first = Take(store);
        Prepare(keys[1], keys[0]);
        var second = Take(store);

        Assert.Equal(["old", "old"], keys.Select(key => first.TextOf(key)));
        Assert.Equal(["new", "new"], keys.Select(key => second.TextOf(key)));
        Assert.Equal(IndexOf(first), IndexOf(second));

        ulong IndexOf(TakenBackup backup) => backup.Manifest.Keyspaces[0].Buckets[(int)router.BucketOf(StoreKey.FromText(keys[0])).Number].Position.Index;

        void Prepare(string key, string otherKey)
        {
            var other = new Participant(router.BucketOf(StoreKey.FromText(otherKey)), id.Made);
            var part = new TransactionPart(id, [other], TimeSpan.FromMinutes(5), new(RequestId.ForKey("transfer")), Transaction.Of(PutOf(key, "new")));
            var request = new PartRequest(new PrepareCommand(id.Made, part), Waits: false, router.Now + TimeSpan.FromSeconds(5));
            var silo = store[1].Buckets;
            var call = store.Run(1, (_, context) => silo.CallAsync(silo.Local, router.BucketOf(StoreKey.FromText(key)), request, context, default));
            Assert.Equal(VoteStatus.Yes, call.Reply.Vote!.Status);
        }
    }

    // CockroachDB's advisories 63162 and 88042: incremental backups that miss deletions, or bring deleted data back.
    [Fact]
    public void IncrementalBackup_EqualsAFullOne_AfterDeletionsExpiriesAndAReplacedKeyspace()
    {
        using var store = new VirtualCluster(new() { Seed = 7, BucketCount = 16 });
        Put(store, 1, new KeyspaceWish("orders") { Buckets = 2 });
        Write(store, 1, "orders", "a", "of the first keyspace");
        WriteKeys(store, 8, "1");
        Commit(store, 1, Default, Transaction.Of(Operation.Put(StoreKey.FromText("{brief}"), default, expiry: Expiry.After(TimeSpan.FromSeconds(30)))));
        Assert.Equal(10, Take(store).Records.Count);

        Commit(store, 1, Default, Transaction.Of(Operation.Delete("key1")));
        Delete(store, 1, "orders");
        Put(store, 1, new KeyspaceWish("orders") { Buckets = 2 });
        store.World.RunFor(TimeSpan.FromSeconds(40));
        var incremental = Take(store);

        Assert.Equal(7, incremental.Records.Count);
        Assert.Equal(Finish(store, Begin(store, new TestBackups())).Describe(), incremental.Describe());
    }

    [Fact]
    public void Backup_ReusesNothingUnread_WhenTheDataFolderWasPutBack()
    {
        using var store = new VirtualCluster(new() { Datacenters = 1, Seed = 8, BucketCount = 1 });
        store.Kill(1, CrashLoss.Nothing);
        var copy = store.DiskOf(1).Clone();
        var first = StartWriteAndTake("lost");
        store.Kill(1, CrashLoss.Nothing);
        store.MachineOf(1).Disk = copy;

        var second = StartWriteAndTake("present");

        Assert.Equal(first.Manifest.Keyspaces[0].Buckets[0].Position.Index, second.Manifest.Keyspaces[0].Buckets[0].Position.Index);
        Assert.Equal("present", second.TextOf("a"));

        TakenBackup StartWriteAndTake(string value)
        {
            store.Start(1);
            store.AwaitReady();
            Write(store, 1, Default, "a", value);
            return Take(store);
        }
    }

    [Theory]
    [InlineData(false, "U{access}r/of-app U{access}u/app")]
    [InlineData(true, "U{access}c/ U{access}r/of-app U{access}u/app")]
    public void Backup_HoldsUsersAndRoles_CredentialsOnlyIfEncrypted_AndNoLeasesOrLocks(bool isEncrypted, string systemKeys)
    {
        using var store = new GuardedStore();
        store.AddUser("app");
        var lease = store.Execute(store.Anonymous, new GrantLeaseRequest(TimeSpan.FromMinutes(1), default)).Value;
        Assert.All(["leased", "kept"], key => store.Execute(store.Anonymous, GuardedStore.Put(key, lease: key == "leased" ? lease : null)));
        var time = store.Datacenters.ProcessOf(1).Time;
        store.Execute(store.Anonymous, new AcquireLockRequest(Default, StoreKey.FromText("lock"), TimeSpan.FromMinutes(1), default, time));
        var keys = isEncrypted ? MasterKeys.Parse(System.Text.Encoding.ASCII.GetBytes(MasterKeys.NewKey()), "test") : null;

        var backup = Finish(store.Datacenters, Begin(store.Datacenters, new TestBackups(keys)));

        Assert.Equal("1", Read(store.Datacenters, 1, Default, "leased"));
        var found = backup.Records.Keys.Select(static each => each.Key.GetText())
            .Select(static key => key.Contains("}c/", StringComparison.Ordinal) ? key[..11] : key);
        Assert.Equal($"kept leased {systemKeys}", string.Join(' ', found));
    }

    [Fact]
    public void Backup_ReadsAFullReplica_WhenItsDatacenterIsTheWitness_AndKeepsThePolicy()
    {
        using var store = new VirtualCluster(new() { Seed = 9, BucketCount = 2 });
        var policy = new KeyspacePolicy { Synchronous = ["dc2", "dc3"], Witness = "dc1", QuotaBytes = 1 << 30 };
        Put(store, 1, new KeyspaceWish("far") { Buckets = 1, Policy = policy });
        var large = new string('x', 100_000);
        Assert.All(Enumerable.Range(0, 8), i => Write(store, 2, "far", $"key{i}", large));
        store.World.RunFor(TimeSpan.FromSeconds(5));

        var backup = Take(store);

        Assert.Equal(Enumerable.Repeat(large, 8), backup.Records.Values.Select(static record => record.GetText()));
        Assert.Equal(("dc1", 1 << 30), (backup.Manifest.Keyspaces[1].Policy.Witness, backup.Manifest.Keyspaces[1].Policy.QuotaBytes));
    }

    [Fact]
    public void Backup_NamesTheBucketWithoutAMajority_AndHoldsNoWrite()
    {
        using var store = new VirtualCluster(new() { Seed = 10, BucketCount = 2 });
        store.Kill(2, CrashLoss.All);
        store.Kill(3, CrashLoss.All);
        var taking = Begin(store);

        store.World.RunUntil(() => taking.IsCompleted || store[1].Buckets.Cuts.IsHolding, TimeSpan.FromMinutes(1));

        Assert.True(taking.IsCompleted);
        var refusal = Assert.Throws<StoreException>(() => Finish(store, taking));
        Assert.Contains("of the keyspace default, but it has none", refusal.Message, StringComparison.Ordinal);
    }

    private static void WriteKeys(VirtualCluster store, int count, string value) =>
        Assert.All(Enumerable.Range(0, count), i => Write(store, 1, Default, $"key{i}", value));

    private static TakenBackup Finish(VirtualCluster store, Task<TakenBackup> taking)
    {
        store.World.RunUntil(() => taking.IsCompleted, TimeSpan.FromMinutes(2));
        return taking.GetAwaiter().GetResult();
    }

    private void LoadsNoUnchangedBucket(int buckets)
    {
        using var store = new VirtualCluster(new() { Seed = 2, BucketCount = buckets, Buckets = new SiloOptions { UnloadAfter = TimeSpan.FromSeconds(1) } });
        WriteKeys(store, 100, "old");
        store.World.RunFor(TimeSpan.FromSeconds(30));
        Assert.Equal(100, Take(store).Records.Count);
        store.World.RunFor(TimeSpan.FromSeconds(3));
        Assert.Equal([0, 0, 0], Enumerable.Range(1, 3).Select(number => store[number].Buckets.Activity.InMemory));
        Write(store, 1, Default, "key0", "new");

        var backup = Take(store);

        Assert.Equal((100, "new"), (backup.Records.Count, backup.TextOf("key0")));
        Assert.Equal([1, 1, 1], Enumerable.Range(1, 3).Select(number => store[number].Buckets.Activity.InMemory));
    }

    private Task<TakenBackup> Begin(VirtualCluster store, TestBackups? backups = null) => Task.Factory.StartNew(
        () => (backups ?? _backups).TakeAsync(store[1]), CancellationToken.None, TaskCreationOptions.None, store.ProcessOf(1).Scheduler).Unwrap();

    private TakenBackup Take(VirtualCluster store) => Finish(store, Begin(store));
}
