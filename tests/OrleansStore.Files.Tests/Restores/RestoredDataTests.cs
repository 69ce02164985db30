using OrleansStore.Backup.Requests;
using OrleansStore.Backup.Restores;
using OrleansStore.Embedded.Testing;
using OrleansStore.Files.Contents;
using OrleansStore.Files.Names;
using OrleansStore.Files.Requests;
using OrleansStore.Files.Uploads;
using OrleansStore.Service.Requests;
using OrleansStore.Service.Status;
using static OrleansStore.Files.Tests.Restores.RestoreCalls;

namespace OrleansStore.Files.Tests.Restores;

/// <summary>The state of a store after a restore.</summary>
[Trait("Category", "Simulation"), Trait("Category", "Quick"), Trait("Category", "Virtual")]
public sealed class RestoredDataTests : IDisposable
{
    private readonly RestoreScene _scene = new();
    private readonly VirtualCluster _original;

    public RestoredDataTests() => _original = _scene.Start();

    public void Dispose() => _scene.Dispose();

    [Fact]
    public void WholeStore_IsRestored_IntoOneWithOtherDatacentersAndBuckets()
    {
        var policy = new KeyspacePolicy { DefaultTimeToLive = TimeSpan.FromHours(1) };
        _original.PutKeyspace(new KeyspaceWish("orders") { Buckets = 2, Policy = policy });
        _original.Fill(300);
        _original.Write("key-7", "again");
        _original.Commit(new Transaction([], [PutOf("kept", "1", Expiry.Permanent), PutOf("usual", "2")]), "orders");
        _original.Commit(Transaction.Of(PutOf("brief", "3", Expiry.After(TimeSpan.FromSeconds(3)))), "orders");
        _original.PutKeyspace(new KeyspaceWish("orders") { Policy = new KeyspacePolicy { QuotaBytes = 10 } });
        var backup = _original.TakeBackup();
        _original.World.RunFor(TimeSpan.FromSeconds(3));
        var store = _scene.Start(datacenters: 1, buckets: 16);

        var done = store.Restore(new RestoreSpec(backup));

        Assert.Equal(_original.List(), store.List());
        Assert.Equal(["kept=1", "usual=2"], store.List("orders"));
        Assert.Equal((_original.Get("key-7")!.CreateRevision, 2UL), (store.Get("key-7")!.CreateRevision, store.Get("key-7")!.Version));
        Assert.Equal((null, _original.Get("usual", "orders")!.ExpiresAt), (store.Get("kept", "orders")!.ExpiresAt, store.Get("usual", "orders")!.ExpiresAt));
        var orders = store.Execute(1, new ListKeyspacesRequest())[1];
        Assert.Equal((2, policy with { QuotaBytes = 10 }), (orders.Buckets, orders.Policy));
        Assert.Contains("Keyspace orders: restored 2 records and files, and left out 1 that have expired since the backup.", done.Notes);
        Assert.Equal(done.TotalRecords, done.Records);
    }

    [Fact]
    public void LeasedRecordsAndFiles_EndOneTimeToLiveAfterTheirBackup_EvenIfItReusesAnEarlierOne()
    {
        var timeToLive = TimeSpan.FromDays(30);
        var lease = _original.Execute(1, new GrantLeaseRequest(timeToLive, default)).Value;
        var puts = Enumerable.Range(0, 20).Select(i => Operation.Put(StoreKey.FromText($"voucher-{i}"), "80"u8.ToArray(), owner: lease.Owner));
        Assert.All(puts, put => Assert.Equal(WriteStatus.Applied, _original.Commit(Transaction.Of(put)).Status));
        var content = ClusterCalls.RandomBytes(10_000);
        _original.Execute(1, new PutFileRequest("voucher.pdf", new(new MemoryStream(content)), FileDescription.None, FileTerms.None with { Lease = lease }));
        _original.TakeBackup();
        _original.World.RunFor(TimeSpan.FromSeconds(5));
        var backup = _original.Execute(1, new GetBackupRequest(_original.TakeBackup(), null)).Manifest.Summary;

        _original.Restore(new RestoreSpec(backup.Id) { Keyspace = "default", As = "copy" });

        Assert.Equal(_original.List(), _original.List("copy"));
        var (restored, end) = (_original.Get("voucher-7", "copy")!, (backup.Time + timeToLive).ToUnixTimeMilliseconds());
        Assert.Equal((null, new WallTime(end)), (restored.Owner, restored.ExpiresAt));
        Assert.Equal(content, _original.Read(1, "voucher.pdf", "copy"));
    }

    [Fact]
    public void LockOfEtcd_IsLeftOut_ButAnotherKeyOfItsLeaseIsNot()
    {
        _original.PutKeyspace(new KeyspaceWish("etcd") { Buckets = 1 });
        var lease = _original.Execute(1, new GrantLocalLeaseRequest(new LocalLease(TimeSpan.FromHours(1))) { Lease = LocalLease.IdOf(0x694d) }, "etcd").Value;
        foreach (var key in (string[])["services/api", "nightly/694d"])
        {
            var put = OrderedStep.Put(StoreKey.FromText(key), "1"u8.ToArray(), default, lease);
            _original.Execute(1, new OrderedRequest(new OrderedTransaction([put])), "etcd");
        }

        _original.Restore(new RestoreSpec(_original.TakeBackup()) { Keyspace = "etcd", As = "copy" });

        Assert.Equal(2, _original.List("etcd").Count);
        Assert.Equal(["services/api=1"], _original.List("copy"));
    }

    [Fact]
    public void KeyspaceOfAFront_KeepsItsOwnRecords_AndTheKeysThatTheirLeaseReleases()
    {
        _original.PutKeyspace(new KeyspaceWish("consul") { Buckets = 1 });
        _original.Execute(1, new PutFrontRecordRequest(StoreKey.FromText("service"), "own"u8.ToArray()), "consul");
        foreach (var end in (LeaseEnd[])[LeaseEnd.Delete, LeaseEnd.Release])
        {
            var session = _original.Execute(1, new GrantLocalLeaseRequest(new LocalLease(LocalLease.Endless, end)), "consul").Value;
            var acquire = OrderedStep.Put(StoreKey.FromText($"{end}"), "1"u8.ToArray(), PutOptions.CountNewLease, session, ulong.MaxValue);
            Assert.Equal(WriteStatus.Applied, _original.Execute(1, new OrderedRequest(new OrderedTransaction([acquire])), "consul").Result.Status);
        }

        _original.Restore(new RestoreSpec(_original.TakeBackup()) { Keyspace = "consul", As = "copy" });

        var released = _original.Get("Release", "copy")!;
        Assert.Equal(["Release=1"], _original.List("copy"));
        Assert.Equal((null, ulong.MaxValue, 1UL), (released.Owner, released.WideFlags, released.LockIndex));
        Assert.Equal("own", Assert.Single(_original.Execute(1, new ListFrontRecordsRequest(default, ReadConsistency.Linearizable), "copy").Records).GetText());
    }

    [Fact]
    public void Files_KeepTheirBytesAndDescriptions_AndLeaveNothingBehind()
    {
        var description = new FileDescription { ContentType = "text/x", Metadata = new Dictionary<string, string> { ["owner"] = "ada" } };
        _original.Put(1, "inline", ClusterCalls.RandomBytes(100));
        _original.Put(1, "empty", []);
        _original.Execute(1, new PutFileRequest("first", BodyOf((2 * ClusterSettings.BlockBytes) + 5), description, FileTerms.None));
        _original.Execute(1, new MoveFileRequest("first", "moved", null, FileTerms.None));
        var upload = UploadOf(_original, "parts");
        _original.Execute(1, new PutPartRequest(upload, 1, BodyOf(ClusterSettings.BlockBytes + 1)));
        _original.Execute(1, new PutPartRequest(upload, 2, BodyOf(0)));
        _original.Execute(1, new PutPartRequest(upload, 3, BodyOf(9)));
        _original.Execute(1, new CommitUploadRequest(new UploadCommit(upload), FileTerms.None));
        _original.Execute(1, new AppendFileRequest("parts", BodyOf(3), null, FileDescription.None, FileTerms.None));

        _original.Restore(new RestoreSpec(_original.TakeBackup()) { Keyspace = "default", As = "copy" });

        foreach (var path in (string[])["inline", "empty", "moved", "parts"])
        {
            Assert.Equal(_original.Read(1, path), _original.Read(2, path, "copy"));
            using var before = _original.Execute(1, new OpenFileRequest(path));
            using var after = _original.Execute(1, new OpenFileRequest(path), "copy");
            Assert.Equal(Describe(before!.Info), Describe(after!.Info));
        }

        Assert.Equal(7, Count(ContentKind.Block));
        Assert.Equal((0, 0), (Count(ContentKind.Upload), Count(ContentKind.Trash)));

        static string Describe(StoreFileInfo file) =>
            $"{file.Size} {file.Modified:O} {file.Crc32C} {file.ContentType} {file.HasLayout} {string.Join(',', file.Metadata)}";

        int Count(ContentKind kind) => _original.Run(1, async () =>
        {
            var records = new Files.Records.FileRecords(await _original.RouterOf(1).Directory.OpenAsync("copy", default), TimeSpan.FromSeconds(10));
            return (await records.ScanPageAsync(new ScanRequest(NamespaceId.Contents, new[] { (byte)kind }), default)).Records.Length;
        });
    }

    [Fact]
    public void ObjectLock_StopsAReplacingRestore_AndADeletionThatBeganBeforeIt()
    {
        _original.PutKeyspace(new KeyspaceWish("vault") { Buckets = 1 });
        var spec = new RestoreSpec(_original.TakeBackup()) { Keyspace = "vault", Replaces = true };
        var deletion = _original.Begin(3, () => _original.ExecuteAsync(3, new DeleteKeyspaceRequest("vault", abandons: false)));
        _original.PutKeyspace(new KeyspaceWish("vault") { ChangeVersions = static rules => rules.With("docs/", new(IsLocked: true)) });

        var refusal = Assert.Throws<StoreException>(() => _original.Finish(deletion));

        Assert.All([refusal, _original.Refuse(spec)], static each => Assert.Contains("object lock", each.Message, StringComparison.Ordinal));
        Assert.Equal("default vault", _original.Keyspaces());
    }

    [Fact]
    public void RevisionsAndFencingTokens_Rise_WithEveryRestoreOfTheSameBackup()
    {
        _original.PutKeyspace(new KeyspaceWish("jobs") { Buckets = 1 });
        _original.Write("state", "saved", "jobs");
        var spec = new RestoreSpec(_original.TakeBackup()) { Keyspace = "jobs", Replaces = true };
        for (var round = 0; round < 2; round++)
        {
            var revision = _original.Write("state", "later", "jobs");
            var token = _original.Lock("job", "jobs");
            var position = PositionOf(_original, "jobs");

            _original.Restore(spec);

            var restored = _original.Get("state", "jobs")!;
            Assert.Equal("saved", restored.GetText());
            Assert.True(restored.ModifyRevision > token.Fence && token.Fence > revision);
            var put = PutOf("state", "stale");
            Assert.Equal(WriteStatus.PreconditionFailed, _original.Commit(Transaction.Of(put, Guard.RevisionIn(put.Key, revision)), "jobs").Status);
            Assert.Equal(WriteStatus.LockLost, _original.Commit(Transaction.Of(put, Guard.HoldsLock(token)), "jobs").Status);
            Assert.Equal(WatchEventKind.Compacted, _original.Run(1, () => NextEventAsync(_original, 1, "jobs", position, IsChangeOrEnd)).Kind);
            var next = _original.Lock("job", "jobs");
            Assert.True(next.Fence > token.Fence);
            _original.Execute(1, new ReleaseLockRequest(next, default), "jobs");
        }
    }

    [Fact]
    public void WatchOfTheDefaultKeyspace_EndsAsCompacted_InsteadOfMissingTheRestoredRecords()
    {
        _original.Write("state", "saved");
        var backup = _original.TakeBackup();
        _original.Commit(Transaction.Of(Operation.Delete(StoreKey.FromText("state"))));
        var position = PositionOf(_original, "default");
        var running = _original.Begin(2, () => NextEventAsync(_original, 2, "default", position, IsChangeOrEnd));
        _original.World.RunFor(TimeSpan.FromSeconds(1));

        _original.Restore(new RestoreSpec(backup));

        Assert.Equal("saved", _original.Get("state")!.GetText());
        Assert.Equal(WatchEventKind.Compacted, _original.Finish(running).Kind);
        var resumed = _original.Run(1, () => NextEventAsync(_original, 1, "default", position, IsChangeOrEnd));
        Assert.Equal(WatchEventKind.Compacted, resumed.Kind);
    }

    [Fact]
    public void RequestsOfTheOriginal_AreExpired_NeverReportedAsNotApplied()
    {
        var now = _original.RouterOf(1).Wall;
        RequestId[] ids =
        [
            RequestId.ForKey("order-17"),
            RequestId.ForSession(SessionId.Create(now, 7, 1), 1),
            RequestId.ForKey(Guid.CreateVersion7(DateTimeOffset.FromUnixTimeMilliseconds(now.UnixMilliseconds)).ToString()),
        ];
        var increment = Transaction.Of(Operation.Increment(StoreKey.FromText("count")));
        Assert.All(ids, id => Assert.Equal(WriteStatus.Applied, _original.Commit(increment, id: new RequestIdentity(id)).Status));
        var backup = _original.TakeBackup();
        var store = _scene.Start();

        store.Restore(new RestoreSpec(backup));

        Assert.All(ids, id => Assert.Equal(OutcomeStatus.Expired, store.Execute(2, new GetOutcomeRequest(StoreKey.FromText("count"), id, now)).Result.Status));
        Assert.All(ids[1..], id => Assert.Equal(WriteStatus.RequestExpired, store.Commit(increment, id: new RequestIdentity(id)).Status));
        Assert.Equal(WriteStatus.Applied, store.Commit(increment).Status);
        Assert.Equal("4", store.Get("count")!.GetText());
    }

    private static bool IsChangeOrEnd(WatchEvent each) => each.Changes is not null || each.Kind == WatchEventKind.Compacted;

    private static FileBody BodyOf(int length) => new(new MemoryStream(ClusterCalls.RandomBytes(length, (ulong)length))) { Length = length };

    private static UploadName UploadOf(VirtualCluster store, string path) => new(store.Execute(1, new CreateUploadRequest(path, FileDescription.None)).Id);

    private static string PositionOf(VirtualCluster store, string keyspace) =>
        store.Run(1, () => NextEventAsync(store, 1, keyspace, from: null, static each => each.Token is not null)).Token!;

    private static async Task<WatchEvent> NextEventAsync(VirtualCluster store, int through, string keyspace, string? from, Func<WatchEvent, bool> isWanted)
    {
        var opened = await store[through].Store.OpenKeyspaceAsync(keyspace, CancellationToken.None);
        await foreach (var each in opened.WatchAsync(WatchRequest.ForKey("state") with { From = from }, ClusterCalls.Context.Principal, CancellationToken.None))
        {
            if (isWanted(each))
            {
                return each;
            }
        }

        throw new InvalidOperationException("The watch ended without an event.");
    }
}
