using OrleansStore.Embedded.Testing;
using OrleansStore.Embedded.Tests.Access;
using OrleansStore.Embedded.Tests.Harness;
using OrleansStore.Service.Requests;
using OrleansStore.Service.Status;
using OrleansStore.Storage.Testing;
using static OrleansStore.Embedded.Tests.FileRecords.FileEngine;

namespace OrleansStore.Embedded.Tests.FileRecords;

/// <summary>The records of files in whole datacenters.</summary>
[Trait("Category", "Simulation")]
public sealed class FileEngineTests
{
    private static readonly string[] Paths = [.. Enumerable.Range(0, 8).Select(static i => $"d/{i}")];

    [Fact]
    public void Names_GoToTheTrash_ByTransactionsOverBuckets_Leases_AndPrefixes()
    {
        using var store = new VirtualCluster(new() { BucketCount = 4 });
        var (lease, job) = (new LeaseId(7), new LockToken(StoreKey.FromText("job"), Revision.None, 1));
        store.Commit(Operation.Grant(lease, TimeSpan.FromMinutes(1)));
        var held = new LockToken(job.Name, store.Commit(Operation.Lock(job, TimeSpan.FromMinutes(1))).Revision, 1);
        var block = ContentKeys.Block(ContentOf(Paths[0]), 0, 0);
        var all = new Transaction(
            [Guard.HoldsLock(held), Guard.Before(block, WallTime.Max)],
            [.. Paths.Select((path, i) => PutName(path, lease: i < 2 ? lease : null)), Operation.Put(block, default), KeyspaceCalls.PutOf("key", "1")]);
        Assert.Equal(WriteStatus.Applied, store.Commit(all).Status);

        store.Commit([.. Paths[2..6].Select(static path => Operation.Delete(Name(path)))]);
        Assert.Equal(Paths[2..6], store.ListTrash());
        store.Commit(Operation.Delete(lease.Key));
        store.World.RunFor(TimeSpan.FromSeconds(1));
        Assert.Equal(Paths[..6], store.ListTrash());
        Assert.Equal(2, store.Execute(new DeletePrefixRequest(new PrefixDeletion(NamespaceId.Files, Bytes("d/")))).Count);
        Assert.Equal(Paths, store.ListTrash());
    }

    [Fact]
    public void BucketTime_AdvancesAnIdleBucket_WithoutARevision()
    {
        using var store = new VirtualCluster(new() { Seed = 2, BucketCount = 4 });
        var revision = store.Commit(PutInline("a")).Revision;
        store.World.RunFor(TimeSpan.FromMinutes(1));
        var asked = store[1].Buckets.Wall;

        var time = store.Execute(new BucketTimeRequest(Name("a")), through: 2);

        Assert.InRange(time.UnixMilliseconds, asked.UnixMilliseconds, store[1].Buckets.Wall.UnixMilliseconds);
        Assert.Equal(WriteStatus.PreconditionFailed, store.Commit(Transaction.Of(PutInline("a"), Guard.Before(Name("a"), time))).Status);
        Assert.Equal(revision.Next, store.Commit(PutInline("a")).Revision);
    }

    [Fact]
    public void Feed_ListsOnlyBucketsWithBlocks_AlsoAfterFailuresWithoutRequests()
    {
        using var store = new VirtualCluster(new() { Seed = 3, BucketCount = 8 });
        var block = ContentKeys.Block(ContentOf("a"), 0, 0);
        List<(StoreKey Key, bool Exists)> changes = [];
        for (var number = 1; number <= 3; number++)
        {
            store[number].Buckets.Contents.Changed += (_, change) => changes.Add((change.Key, change.Record is not null));
        }

        store.Commit([.. Paths.Select(static path => PutInline(path))]);
        store.Commit(Operation.Put(block, default));
        store.World.RunFor(TimeSpan.FromMinutes(1));

        // The first block also makes the datacenters register their disks.
        Assert.Equal([(block, true)], changes.Where(static change => ContentKeys.KindOf(change.Key.Bytes.Span) != ContentKind.Disk));
        var first = Assert.Single(Leaders());

        // Only the bucket with the block and the one with the registry of disks stay awake.
        Assert.Equal(2, store[first].Buckets.Activity.Awake);

        store.Kill(first, CrashLoss.All);
        store.World.RunUntil(() => Leaders().Length == 1, TimeSpan.FromSeconds(5));
        foreach (var number in Enumerable.Range(1, 3).Where(number => number != first))
        {
            store.Kill(number, CrashLoss.All);
            store.Start(number);
        }

        store.World.RunUntil(() => Leaders().Length == 1, TimeSpan.FromSeconds(10));

        int[] Leaders() => [.. Enumerable.Range(1, 3).SelectMany(number => (store.Find(number)?.Buckets.Contents.ListLed() ?? []).Select(_ => number))];
    }

    [Fact]
    public void FileQuota_RefusesOnlyMoreBytesOfFiles()
    {
        using var store = new VirtualCluster(new() { Seed = 4, BucketCount = 4 });
        var policy = new KeyspacePolicy { FileCopies = 2, InlineBytes = 100, Compression = false, QuotaFileBytes = 3000 };
        KeyspaceCalls.Put(store, 1, new KeyspaceWish("media") { Buckets = 4, Policy = policy });
        Assert.Equal(policy, KeyspaceCalls.Put(store, 2, new KeyspaceWish("media")).Policy);

        Assert.All(Paths[..3], path => Assert.Equal(WriteStatus.Applied, Write(PutName(path, 1000))));
        Assert.All(Paths[3..], path => Assert.Equal(WriteStatus.QuotaExceeded, Write(PutName(path, 1000))));
        Assert.Equal(WriteStatus.QuotaExceeded, Write([.. Paths[3..].Select(static path => PutName(path))]));
        Assert.Equal(WriteStatus.Applied, Write(KeyspaceCalls.PutOf("key", "1")));
        var usage = store.Execute(new KeyspaceUsageRequest(), keyspace: "media");
        Assert.Equal((1, 3, 3000), (usage.Records, usage.Files, usage.FileBytes));
        Assert.Equal(WriteStatus.Applied, Write(Operation.Delete(Name(Paths[0]))));
        Assert.Equal(WriteStatus.Applied, Write(PutName(Paths[3], 1000)));

        var reset = new KeyspacePolicy { FileCopies = 0, InlineBytes = 0, Compression = true, QuotaFileBytes = 0 };
        Assert.Equal(new KeyspacePolicy(), KeyspaceCalls.Put(store, 3, new KeyspaceWish("media") { Policy = reset }).Policy);
        KeyspacePolicy[] wrong = [new() { FileCopies = 10 }, new() { InlineBytes = 65_537 }, new() { QuotaFileBytes = -1 }];
        Assert.All(wrong, each => Assert.Equal(
            ErrorCode.BadRequest, KeyspaceCalls.Refuse(() => KeyspaceCalls.Put(store, 1, new KeyspaceWish("media") { Policy = each }))));

        WriteStatus Write(params Operation[] steps)
        {
            store.World.RunFor(TimeSpan.FromSeconds(1));
            return store.Commit(new Transaction([], [.. steps]), "media").Status;
        }
    }

    [Theory]
    [InlineData(AccessMode.Off)]
    [InlineData(AccessMode.Audit)]
    [InlineData(AccessMode.On)]
    public void GenericRequests_AreRefusedEvenToRoot_ExceptForAWatchOfNames(AccessMode mode)
    {
        using var store = new GuardedStore();
        var reader = store.AddUser("reader", AccessRule.Of("d/", KeyRights.Read));
        store.SetMode(mode);
        foreach (var key in (StoreKey[])[Name("{d}/a"), ContentKeys.Block(ContentOf("a"), 0, 0)])
        {
            StoreException[] refusals =
            [
                store.Refuse(store.Root, new GetRequest(key, ReadConsistency.Eventual)),
                store.Refuse(store.Root, new ScanPageRequest(new ScanRequest(key.Namespace))),
                store.Refuse(store.Root, new DeletePrefixRequest(new PrefixDeletion(key.Namespace, key.Bytes))),
                store.Refuse(store.Root, new CommitRequest(new Transaction([Guard.Exists(key)], []), default)),
                .. new[] { Operation.Put(key, default), Operation.Delete(key), Operation.GetRange(key), Operation.DeleteRange(key) }
                    .Select(step => store.Refuse(store.Root, new CommitRequest(Transaction.Of(step), default))),
            ];
            Assert.All(refusals, static refusal => Assert.Equal(ErrorCode.Forbidden, refusal.Code));
        }

        Assert.Equal(ErrorCode.Forbidden, store.EndOf(store.Watch(store.Root, WatchRequest.ForRange(NamespaceId.Contents)).End));
        Assert.Equal(mode == AccessMode.On, store.Watch(reader, WatchRequest.ForRange(NamespaceId.Files)).End.IsFaulted);
        var (events, _) = store.Watch(reader, WatchRequest.ForRange(NamespaceId.Files, Bytes("d/")));
        var put = PutInline("d/a", 1000);
        store.Datacenters.Commit(put);
        store.RunFor(1);
        var change = Assert.Single(events.SelectMany(static each => each.Changes?.Changes ?? []));
        Assert.Equal(FileRecordLayout.HeaderOf(put.Value).ToArray(), change.Record!.Value.ToArray());
    }
}
