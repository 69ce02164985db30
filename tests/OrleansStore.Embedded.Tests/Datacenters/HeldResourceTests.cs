using System.Security.Claims;
using OrleansStore.Buckets.StateMachine;
using OrleansStore.Embedded.Testing;
using OrleansStore.Service.Access;
using OrleansStore.Service.Access.Changes;
using OrleansStore.Service.Access.Tables;
using OrleansStore.Service.Memory;
using OrleansStore.Service.Requests;
using OrleansStore.Service.Status;

namespace OrleansStore.Embedded.Tests.Datacenters;

/// <summary>Callers that use up sessions or locks must not stop the others.</summary>
[Trait("Category", "Integration")]
public sealed class HeldResourceTests
{
    private const long LittleMemory = 64 << 20;

    private static readonly Transaction Put = Transaction.Of(Operation.Put(StoreKey.FromText("visits"), "1"u8.ToArray()));

    [Fact]
    public void FullTableOfSessions_DoesNotStopPlainWrites()
    {
        using var store = new VirtualCluster(new() { Datacenters = 1, BucketCount = 1 });
        var now = new WallTime(store.ProcessOf(1).Time.GetUtcNow().ToUnixTimeMilliseconds());
        var statuses = Enumerable.Range(0, BucketLimits.Default.MaxSessions + 1)
            .Select(client => Write(new RequestIdentity(RequestId.ForSession(SessionId.Create(now, 0, (ulong)client), 1))));

        Assert.Equal([WriteStatus.Applied, WriteStatus.RequestExpired], statuses.Distinct().ToList());
        Assert.Equal(WriteStatus.Applied, Write(identity: default));

        WriteStatus Write(RequestIdentity identity) => store.Execute(1, new CommitRequest(Put, identity)).Result.Status;
    }

    [Fact]
    public void Sessions_EndAtTheShareOfTheirKeyspace_UntilOthersAreIdle()
    {
        using var store = StartWithLittleMemory();
        var puts = Enumerable.Range(0, 16).Select(static key => Operation.Put(StoreKey.FromText($"k{key}"), default)).ToArray();
        var sessions = Enumerable.Range(0, 8_000).Select(NewSession).ToArray();

        var taken = sessions.TakeWhile((session, i) => Write(session, 1, "jobs", puts[i % 16]) == WriteStatus.Applied).Count();

        Assert.InRange(taken, 4_200, 7_000);
        Assert.Equal(taken, store.Execute(1, new KeyspaceUsageRequest(), "jobs").Sessions);
        Assert.Equal(WriteStatus.RequestExpired, Write(sessions[^1], 1, "jobs", puts[0]));
        Assert.Equal(WriteStatus.RequestExpired, Write(sessions[^2], 1, "jobs", puts));
        Assert.Equal(WriteStatus.Applied, Write(sessions[0], 2, "jobs", puts[0]));
        Assert.Equal(WriteStatus.Applied, Write(sessions[^3], 1, "default", puts));
        Assert.Equal(WriteStatus.Applied, store.Execute(1, new CommitRequest(Put, default), "jobs").Result.Status);
        store.World.RunFor(BucketLimits.Default.SessionIdleTimeout);
        Assert.Equal(WriteStatus.Applied, Write(NewSession(0), 1, "jobs", puts));

        SessionId NewSession(int client) => SessionId.Create(store[1].Buckets.Wall, 0, (ulong)client);

        WriteStatus Write(SessionId session, ulong sequence, string keyspace, params Operation[] steps) => store
            .Execute(1, new CommitRequest(new([], [.. steps], StoreLimits.MaxValueBytes), new(RequestId.ForSession(session, sequence))), keyspace)
            .Result.Status;
    }

    [Fact]
    public void Watches_EndAtTheLimitOfTheirKeyspace_AndLeaveRoomForOthers()
    {
        using var store = StartWithLittleMemory();
        var limit = (int)new MemoryPlan(LittleMemory).Watches;

        var watches = Enumerable.Range(0, limit).Select(_ => Open("jobs")).ToList();

        Assert.Equal(limit, store.Execute(1, new KeyspaceUsageRequest(), "jobs").Watches);
        Assert.Contains("watches", Assert.Throws<StoreException>(() => Open("jobs")).Message, StringComparison.Ordinal);
        watches.Add(Open("default"));
        watches.ForEach(watch => store.Run(1, () => watch.DisposeAsync().AsTask()));
        Assert.Equal(0, store.Execute(1, new KeyspaceUsageRequest(), "jobs").Watches);

        IAsyncEnumerator<WatchEvent> Open(string keyspace) => store.Run(1, async () =>
        {
            var watch = (await store[1].Store.OpenKeyspaceAsync(keyspace, default)).WatchAsync(WatchRequest.ForPrefix("k"), new(), default)
                .GetAsyncEnumerator();
            Assert.True(await watch.MoveNextAsync());
            return watch;
        });
    }

    [Fact]
    public void Buckets_AreRefused_WhenTheirReplicasWouldNotFitIntoMemory()
    {
        using var store = StartWithLittleMemory();
        store.PutKeyspace(new KeyspaceWish("wide") { Buckets = 1024 });

        Assert.Equal(ErrorCode.QuotaExceeded, Assert.Throws<StoreException>(() => store.PutKeyspace(new KeyspaceWish("wider") { Buckets = 256 })).Code);
        Assert.Equal(
            ErrorCode.QuotaExceeded, Assert.Throws<StoreException>(() => store.Run(1, () => store[1].Splits.SplitAsync("jobs", 256, false, default))).Code);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public void StoreWithTooManyBuckets_LoadsOnlyWhatFits_AndServesTheOthersLater(int datacenters)
    {
        const int buckets = 2048;
        var memory = new MemoryReading(MemoryState.Ample, IsCollecting: false, new MemoryUsage(0, LittleMemory));
        using var store = new VirtualCluster(
            new() { Datacenters = datacenters, BucketCount = buckets, AdaptEnvironment = own => own with { ReadMemory = () => memory } });
        var planned = new MemoryPlan(LittleMemory).Replicas;

        var refused = WriteAll(Enumerable.Range(0, 3000));

        Assert.NotEmpty(refused);
        Assert.InRange(Enumerable.Range(0, buckets).Count(number => store[1].Buckets.ViewOf(new((uint)number)) is not null), planned / 2, planned * 4 / 3);
        for (var round = 0; round < 3 && refused.Count > 0; round++)
        {
            store.World.RunFor(TimeSpan.FromSeconds(30));
            refused = WriteAll(refused);
        }

        Assert.Empty(refused);

        List<int> WriteAll(IEnumerable<int> keys) =>
            [.. keys.Chunk(1000).SelectMany(chunk => store.Run(1, () => Task.WhenAll(chunk.Select(WriteAsync)))).OfType<int>()];

        async Task<int?> WriteAsync(int key)
        {
            var request = new CommitRequest(Transaction.Of(Operation.Put(StoreKey.FromText($"k{key}"), default)), default);
            var reply = await store[1].Store.ExecuteAsync(request, new(TimeSpan.FromSeconds(2), new ClaimsPrincipal()), default);
            return reply.Result.Status == WriteStatus.Applied ? null : key;
        }
    }

    [Fact]
    public void Roles_EndAtTheirShareOfTheMemory_UntilOneIsDeleted()
    {
        using var store = StartWithLittleMemory();
        var access = store[1].Store.Access!;
        var rules = Enumerable.Range(0, 100).Select(static number => AccessRule.Of(new string('p', 1000), KeyRights.Write, $"k{number}")).ToList();

        var refusal = Assert.Throws<StoreException>(() => Enumerable.Range(0, 100).ToList().ForEach(AddRole));

        Assert.Equal(ErrorCode.QuotaExceeded, refusal.Code);
        Assert.InRange(access.Table.RoleCount, 20, 30);
        Commit(table => RoleChanges.Delete(table, "r0"));
        AddRole(0);

        void AddRole(int number) => Commit(table => RoleChanges.Put(table, new($"r{number}") { Rules = [.. rules] }, mustBeNew: true));

        void Commit<T>(Func<AccessTable, TableChange<T>> plan) =>
            store.Run(1, (_, _) => TableWriter.CommitAsync(access, plan, TimeSpan.FromSeconds(5), default));
    }

    [Fact]
    public void LocksAndLeases_EndAtTheLimitOfTheirKeyspace_UntilOthersEnd()
    {
        using var store = new VirtualCluster(new() { Datacenters = 1, BucketCount = 1 });
        store.PutKeyspace(new KeyspaceWish("jobs") { Buckets = 2, Policy = new() { QuotaBytes = 1 << 20 } });
        var timeToLive = TimeSpan.FromMinutes(1);

        var taken = Enumerable.Range(0, 1000).TakeWhile(number => Lock(number, "jobs") == CoordinationStatus.Ok).Count();

        Assert.InRange(taken, 200, 260);
        Assert.Equal(taken, store.Execute(1, new KeyspaceUsageRequest(), "jobs").Locks);
        Assert.Equal(WriteStatus.QuotaExceeded, store.Execute(1, new GrantLeaseRequest(timeToLive, default), "jobs").Write?.Status);
        Assert.Equal(WriteStatus.Applied, store.Execute(1, new CommitRequest(Put, default), "jobs").Result.Status);
        Assert.Equal(CoordinationStatus.Ok, Lock(0, "default"));
        store.World.RunFor(2 * timeToLive);
        Assert.Equal(CoordinationStatus.Ok, Lock(taken, "jobs"));

        CoordinationStatus Lock(int number, string keyspace) => store.Execute(
            1, new AcquireLockRequest(keyspace, StoreKey.FromText($"job-{number}"), timeToLive, default, store.ProcessOf(1).Time) { Value = new byte[4000] },
            keyspace).Status;
    }

    [Fact]
    public void DeletedKeyspace_ReleasesTheHostsThatWereWatched()
    {
        using var store = new VirtualCluster(new() { Datacenters = 1, BucketCount = 1 });
        store.PutKeyspace(new KeyspaceWish("jobs") { Buckets = 1 });
        var host = store.Run(1, async () =>
        {
            var jobs = await store[1].Store.OpenKeyspaceAsync("jobs", default);
            await jobs.WatchAsync(WatchRequest.ForPrefix("k"), new(), default).FirstAsync();
            return new WeakReference(store[1].Buckets.HostOf((await store.ExecuteAsync(1, new CommitRequest(Put, default), "jobs")).Bucket));
        });

        store.Execute(1, new DeleteKeyspaceRequest("jobs", abandons: false));
        store.World.RunFor(TimeSpan.FromMinutes(2));
        GC.Collect();

        Assert.False(host.IsAlive);
    }

    private static VirtualCluster StartWithLittleMemory()
    {
        var memory = new MemoryReading(MemoryState.Ample, IsCollecting: false, new MemoryUsage(0, LittleMemory));
        var store = new VirtualCluster(new() { Datacenters = 1, BucketCount = 4, AdaptEnvironment = own => own with { ReadMemory = () => memory } });
        store.PutKeyspace(new KeyspaceWish("jobs") { Buckets = 4 });
        return store;
    }
}
