using System.Security.Claims;
using OrleansStore.Embedded.Tests.Harness;
using OrleansStore.Service.Access;
using OrleansStore.Service.Access.Audit;
using OrleansStore.Service.Requests;
using OrleansStore.Service.Status;
using OrleansStore.Storage.Testing;
using static OrleansStore.Embedded.Tests.Access.GuardedStore;

namespace OrleansStore.Embedded.Tests.Access;

/// <summary>How grants, revocations and outages reach the third of three datacenters. Changes are made through the first.</summary>
[Trait("Category", "Simulation")]
public sealed class RevocationTests : IDisposable
{
    private static readonly AccessRule App = AccessRule.Of("app/", KeyRights.Write | KeyRights.Lock, AccessRule.AnyKeyspace);

    private readonly GuardedStore _store = new(count: 3);
    private readonly Caller _app;

    public RevocationTests()
    {
        _store.SetRights("app", StoreRights.Monitor, App);
        _app = _store.Authenticate(_store.AddToken("app"), through: 3);
    }

    public void Dispose() => _store.Dispose();

    [Fact]
    public void NewTokenAndNewRight_WorkAtOnce()
    {
        _store.SetMode(AccessMode.On);
        for (var i = 0; i < 5; i++)
        {
            _store.SetRights("app", StoreRights.None, AccessRule.Of($"p{i}/", KeyRights.Write));

            // Consul refused some of several concurrent requests while a secondary datacenter fetched their policy.
            var writes = Enumerable.Range(0, 8).Select(key => _store.Start(_app, Put($"p{i}/{key}"), through: 3)).ToList();
            Assert.All(writes, write => Assert.Equal(WriteStatus.Applied, _store.Finish(write).Result.Status));
            var renewed = _store.Authenticate(_store.AddToken("app"), through: 3);
            Assert.False(_store.Watch(renewed, WatchRequest.ForPrefix($"p{i}/"), through: 3).End.IsCompleted);
        }
    }

    [Theory]
    [InlineData("revocation", ErrorCode.Unauthenticated)]
    [InlineData("loss of the right", ErrorCode.Forbidden)]
    [InlineData("expiry", ErrorCode.Unauthenticated)]
    [InlineData("mode on", ErrorCode.Unauthenticated)]
    public void WatchAndLockWait_End_AndTheWaiterLeavesTheQueue(string cause, ErrorCode expected)
    {
        _store.SetMode(cause == "mode on" ? AccessMode.Off : AccessMode.On);
        _store.Execute(_store.Root, Acquire(through: 1));
        var caller = cause == "mode on" ? _store.Anonymous
            : cause == "expiry" ? _store.Authenticate(_store.AddToken("app", TimeSpan.FromSeconds(2)), through: 3)
            : _app;
        var watch = _store.Watch(caller, WatchRequest.ForPrefix("app/"), through: 3);
        var wait = _store.Start(caller, Acquire(through: 3), through: 3);
        _store.RunFor(1);
        Assert.Equal((false, 1), (watch.End.IsCompleted, CountWaiters()));

        var seconds = _store.SecondsOf(() =>
        {
            Cause();
            Assert.Equal((expected, expected), (_store.EndOf(watch.End), _store.EndOf(wait)));
        });

        Assert.InRange(seconds, 0, 2);
        Assert.Equal(0, CountWaiters());
        Assert.Equal(["acquire-lock", "watch"], _store.Audit.Where(static entry => entry.Kind == AuditEventKind.Refused).Select(e => e.Operation).Order());

        int CountWaiters() => _store.Execute(_store.Root, new GetLockRequest(Key("app/l"))).Value!.Waiters;

        void Cause()
        {
            if (cause == "revocation")
            {
                _store.Revoke(_app);
            }
            else if (cause == "loss of the right")
            {
                _store.SetRights("app", StoreRights.None, AccessRule.Of("app/other", KeyRights.Write | KeyRights.Lock));
            }

            _store.SetMode(AccessMode.On);
        }
    }

    [Fact]
    public void Watch_DeliversNoChangeAfterItsDatacenterKnowsOfTheRevocation()
    {
        _store.SetMode(AccessMode.On);
        var expiring = _store.Authenticate(_store.AddToken("app", TimeSpan.FromSeconds(2)));
        var watch = _store.Watch(expiring, WatchRequest.ForPrefix("app/"));
        _store.Datacenters.World.RunFor(expiring.ExpiresAt!.Value - _store.AccessOf(1).Wall());

        _store.Execute(_app, Put("app/late"));

        Assert.Equal(ErrorCode.Unauthenticated, _store.EndOf(watch.End));
        Assert.DoesNotContain(watch.Events, static each => each.Kind == WatchEventKind.Change);
    }

    [Fact]
    public void AuthorizedWatchAndWait_SurviveTheChangeFromOffToOn_AndOtherChangesOfTheTable()
    {
        var held = _store.Execute(_store.Root, Acquire(through: 1)).Value;
        var watch = _store.Watch(_app, WatchRequest.ForPrefix("app/"), through: 3);
        var wait = _store.Start(_app, Acquire(through: 3), through: 3);
        _store.RunFor(12);
        Assert.NotEqual(TableFreshness.Fresh, _store.AccessOf(3).Freshness);

        _store.SetMode(AccessMode.On);
        Assert.Equal(WriteStatus.Applied, _store.Execute(_app, Put("app/k"), through: 3).Result.Status);
        _store.AddUser("other");
        _store.RunFor(2);
        _store.Execute(_store.Root, new ReleaseLockRequest(held, default));

        Assert.Equal(CoordinationStatus.Ok, _store.Finish(wait).Status);
        Assert.False(watch.End.IsCompleted);
        Assert.Contains(watch.Events, static each => each.Kind == WatchEventKind.Change);
    }

    // In etcd, a watch with an expired token could not reconnect after authentication had been turned off.
    [Fact]
    public void ModeOff_KeepsWatchesRunning_AndServesExpiredTokens()
    {
        _store.SetMode(AccessMode.On);
        var token = _store.AddToken("app", TimeSpan.FromSeconds(2));
        var running = _store.Watch(_store.Authenticate(token), WatchRequest.ForPrefix("app/"));

        _store.SetMode(AccessMode.Off);
        _store.RunFor(3);

        Assert.False(running.End.IsCompleted);
        Assert.False(_store.Watch(_store.Authenticate(token), WatchRequest.ForPrefix("app/")).End.IsCompleted);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(-1)]
    public void CutOffDatacenter_ServesOnlyLocalRequestsAfterTenSeconds_AndNoneAfterTheGrace_EvenIfItsClockIsSetBack(int skewHours)
    {
        KeyspaceCalls.Put(_store.Datacenters, 1, new KeyspaceWish("local") { Buckets = 1, Policy = new() { Synchronous = ["dc3"] } });
        _store.SetMode(AccessMode.On);
        _store.Execute(_app, Put("app/k"), through: 3, keyspace: "local");
        _store.Execute(_app, Put("app/k"), through: 3);
        _store.Execute(_store.Root, Acquire(through: 1));
        var root = _store.Root;
        var wait = _store.Start(_app, Acquire(through: 3), through: 3);
        _store.RunFor(1);
        _store.CutOff(3);
        _store.Datacenters.ProcessOf(3).Skew = TimeSpan.FromHours(skewHours);

        Assert.InRange(_store.SecondsOf(() => Assert.Equal(ErrorCode.Forbidden, _store.Refuse(_app, Get("secret"), through: 3).Code)), 0, 1);
        _store.RunFor(9);

        Assert.InRange(_store.SecondsOf(() => AssertStale(_app, Put("app/k"))), 0, 0.01);
        AssertStale(_app, Get("app/k"));
        AssertStale(_app, Get("secret", ReadConsistency.Eventual));
        Assert.Equal(ErrorCode.AccessStale, _store.EndOf(_store.Watch(_app, WatchRequest.ForPrefix("app/"), through: 3).End));
        Assert.Equal(ErrorCode.AccessStale, _store.EndOf(wait));
        Assert.Equal(ReadStatus.Found, _store.Execute(_app, Get("app/k", ReadConsistency.Eventual), through: 3).Result.Status);
        var local = _store.Execute(_app, Put("app/k"), through: 3, keyspace: "local").Result.Status;

        // A replica whose clock has jumped does not lead, but access control admits the write.
        Assert.True(local == WriteStatus.Applied || skewHours != 0, $"The local write ended with {local}.");
        Assert.Equal("dc3", _store.Execute(_app, new StatusRequest(), through: 3).Datacenter);

        _store.RunFor(Grace.TotalSeconds);
        AssertStale(_app, Get("app/k", ReadConsistency.Eventual));
        AssertStale(_app, new StatusRequest());
        Assert.Equal(ErrorCode.AccessStale, _store.Refuse(_app, Put("app/k"), through: 3, keyspace: "local").Code);
        Assert.Equal(ReadStatus.Found, _store.Execute(root, Get("app/k", ReadConsistency.Eventual), through: 3).Result.Status);
    }

    [Fact]
    public void Watch_EndsAfterTenSeconds_WhenOnlyTheBucketOfTheTableIsLost()
    {
        KeyspaceCalls.Put(_store.Datacenters, 1, new KeyspaceWish("local") { Buckets = 1, Policy = new() { Synchronous = ["dc3"] } });
        _store.SetMode(AccessMode.On);
        _store.Execute(_app, Put("app/k"), through: 3, keyspace: "local");
        var watch = _store.Start(3, "local", store => store.WatchAsync(WatchRequest.ForPrefix("app/"), _app, default).CountAsync().AsTask());
        _store.RunFor(1);
        _store.CutOff(3);

        // The leader of the table's bucket can confirm it for as long as its leader lease lasts.
        Assert.InRange(_store.SecondsOf(() => Assert.Equal(ErrorCode.AccessStale, _store.EndOf(watch))), 9, 11);
    }

    [Fact]
    public void RestartedDatacenter_ServesAtOnceWithAMajority_AndHasNoGraceWithout()
    {
        _store.SetRights(AccessUser.AnonymousName, StoreRights.None, App);
        Restart();
        Assert.Equal(WriteStatus.Applied, _store.Execute(_store.Anonymous, Put("app/k"), through: 3).Result.Status);

        _store.CutOff(3);
        Restart();
        AssertStale(_store.Anonymous, Get("app/k", ReadConsistency.Eventual));

        var brief = TimeSpan.FromMilliseconds(200);
        Assert.InRange(_store.SecondsOf(() => _store.EndOf(_store.Start(_store.Anonymous, Put("app/k"), through: 3, timeout: brief))), 0, 0.2);

        void Restart()
        {
            _store.Datacenters.Kill(3, CrashLoss.All);
            _store.Datacenters.Start(3);
            _store.Datacenters.World.RunUntil(() => _store.Datacenters.Find(3) is not null, TimeSpan.FromSeconds(10));
            _store.SetMode(AccessMode.On);
        }
    }

    private void AssertStale<T>(ClaimsPrincipal caller, Service.Pipeline.StoreRequest<T> request)
    {
        var refusal = _store.Refuse(caller, request, through: 3);
        Assert.Equal((ErrorCode.AccessStale, true), (refusal.Code, refusal.IsTransient));
    }

    private AcquireLockRequest Acquire(int through) =>
        new("default", Key("app/l"), TimeSpan.FromMinutes(5), new(RequestId.ForKey($"lock-{through}")), _store.Datacenters.ProcessOf(through).Time)
        {
            Wait = TimeSpan.FromMinutes(1),
        };
}
