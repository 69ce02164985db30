using OrleansStore.Buckets.StateMachine;
using OrleansStore.Datacenters.Access;
using OrleansStore.Datacenters.Identity;
using OrleansStore.Embedded.Testing;
using OrleansStore.Service.Access;
using OrleansStore.Service.Access.Modes;
using OrleansStore.Service.Availability;
using OrleansStore.Service.Pipeline;
using OrleansStore.Service.Requests;
using OrleansStore.Service.Requests.Access;
using OrleansStore.Service.Status;
using OrleansStore.Storage.Testing;
using static OrleansStore.Embedded.Tests.Access.GuardedStore;

namespace OrleansStore.Embedded.Tests.Access;

/// <summary>The access mode in the topology of three datacenters.</summary>
[Trait("Category", "Simulation")]
public sealed class StoredModeTests : IDisposable
{
    private static readonly int[] All = [1, 2, 3];

    private readonly GuardedStore _store = new(count: 3);

    private VirtualCluster Datacenters => _store.Datacenters;

    public void Dispose() => _store.Dispose();

    [Fact]
    public void FromOffToOn_UnderLoad_WithOlderLeasesAndLocks_NoAuthorizedCallFails()
    {
        var ttl = TimeSpan.FromMinutes(5);
        var lease = _store.Execute(_store.Anonymous, new GrantLeaseRequest(ttl, default)).Value;
        var held = _store.Execute(_store.Anonymous, new AcquireLockRequest("default", Key("app/lock"), ttl, default, Datacenters.ProcessOf(1).Time)).Value;
        _store.SetRights("app", StoreRights.None, AccessRule.Of("app/", KeyRights.Write | KeyRights.Lock));
        var token = _store.AddToken("app");
        var (isDone, rounds) = (false, new int[4]);
        var load = All.Select(number => Repeat(number, _store.Authenticate(token, number))).ToList();

        foreach (var mode in (AccessMode[])[AccessMode.Audit, AccessMode.On, AccessMode.Off, AccessMode.On])
        {
            Assert.Empty(Set(mode, through: 2).Pending);
            Assert.All(All, number => Assert.Equal(mode, _store.AccessOf(number).Mode));
            Array.Clear(rounds);
            Datacenters.World.RunUntil(() => All.All(number => rounds[number] >= 3) || load.Exists(static each => each.IsCompleted), TimeSpan.FromSeconds(20));
        }

        isDone = true;
        load.ForEach(each => _store.Finish(each));
        Assert.All(All, number => Assert.Empty(_store.Execute(_store.Root, new AccessStatusRequest(resets: false), number).WouldRefuse.Groups));
        Assert.All(All, AssertEnforces);

        Task<bool> Repeat(int number, Caller caller) => _store.Start(number, "default", async store =>
        {
            for (; !isDone; rounds[number]++)
            {
                Assert.Equal(WriteStatus.Applied, (await Run(Put($"app/{number}", lease: lease))).Result.Status);
                Assert.Equal(ReadStatus.Found, (await Run(Get($"app/{number}"))).Result.Status);
                Assert.Equal(CoordinationStatus.Ok, (await Run(new KeepLeaseRequest(lease))).Status);
                Assert.Equal(CoordinationStatus.Ok, (await Run(new KeepLockRequest(held))).Status);
            }

            return true;

            ValueTask<T> Run<T>(StoreRequest<T> request) => store.ExecuteAsync(request, new(GuardedStore.Timeout, caller), default);
        });
    }

    [Fact]
    public void Status_SumsUpWhatAuditWouldRefuse_UntilItIsReset()
    {
        Set(AccessMode.Audit);
        _store.Execute(_store.Anonymous, Put("app/1"));
        _store.Execute(_store.Anonymous, Put("app/2"));

        var group = Assert.Single(_store.Execute(_store.Root, new AccessStatusRequest(resets: true)).WouldRefuse.Groups);

        Assert.Equal(("anonymous", "write", "default", "app/", 2L), (group.User, group.Right, group.Keyspace, group.Prefix, group.Count));
        Assert.Empty(_store.Execute(_store.Root, new AccessStatusRequest(resets: false)).WouldRefuse.Groups);
        Assert.Equal(ErrorCode.Unauthenticated, _store.Refuse(_store.Anonymous, new SetAccessModeRequest(AccessMode.Off)).Code);
    }

    [Fact]
    public void RestartedDatacenter_KnowsTheMode_WithoutFlagOrPeers()
    {
        Set(AccessMode.On);
        Array.ForEach(All, number => Datacenters.Kill(number, CrashLoss.All));

        Datacenters.Start(3);
        RunUntil(() => Datacenters.Find(3) is not null);

        Assert.Equal(AccessMode.On, _store.AccessOf(3).Mode);
    }

    [Fact]
    public void UnreachableDatacenter_IsPending_UntilItHasStoredTheMode()
    {
        Datacenters.Kill(3, CrashLoss.All);
        Assert.Equal(["dc3"], Set(AccessMode.On).Pending.AsEnumerable());

        Datacenters.Start(3);
        Datacenters.AwaitReady();
        Assert.Empty(_store.Execute(_store.Root, new GetAccessModeRequest()).Pending);
        AssertEnforces(3);

        Datacenters.Kill(3, CrashLoss.All);
        Assert.Empty(_store.Execute(_store.Root, new GetAccessModeRequest()).Pending);
    }

    [Fact]
    public void WipedDatacenter_ServesNoRequest_ThatArrivedBeforeItKnewTheMode()
    {
        Set(AccessMode.On);
        Datacenters.Replace(3);
        RunUntil(() => Datacenters.Find(3) is not null);
        Assert.Equal(AccessMode.Off, _store.AccessOf(3).Mode);

        var early = _store.Start(_store.Anonymous, Put("early"), through: 3, timeout: TimeSpan.FromSeconds(20));
        var watch = _store.Watch(_store.Anonymous, WatchRequest.ForPrefix(""), through: 3);

        Assert.NotEqual(WriteStatus.Applied, _store.Finish(early).Result.Status);
        Assert.Throws<StoreException>(() => _store.Finish(watch.End));
        Datacenters.AwaitReady();
        Assert.Equal(ReadStatus.NotFound, _store.Execute(_store.Root, Get("early"), through: 3).Result.Status);
        AssertEnforces(3);
    }

    [Fact]
    public void WipedDatacenter_RefusesAnonymousRequests_ThatWaitedForTheBucketCount()
    {
        Set(AccessMode.On);
        Datacenters.Configure(3, static own => own with { BucketCount = null });
        Datacenters.Cut(3);
        Datacenters.Replace(3);
        RunUntil(() => Datacenters.Find(3) is not null);
        Assert.Equal(AccessMode.Off, _store.AccessOf(3).Mode);
        var early = _store.Start(_store.Anonymous, Put("early"), through: 3, timeout: TimeSpan.FromSeconds(40));
        _store.RunFor(1);

        Datacenters.Heal(3);

        // The mode is known by then, but the table of users is not.
        Assert.Equal(ErrorCode.AccessStale, Assert.Throws<StoreException>(() => _store.Finish(early)).Code);
        Datacenters.AwaitReady();
        Assert.Equal(ReadStatus.NotFound, _store.Execute(_store.Root, Get("early"), through: 3).Result.Status);
        AssertEnforces(3);
    }

    [Fact]
    public void WipedDatacenter_HasStoredTheMode_WhenItHasJoined()
    {
        Set(AccessMode.On);
        Datacenters.Replace(3);
        RunUntil(() => Datacenters.Find(3) is { Uplink.IsJoining: true });
        Array.ForEach(All, number => Datacenters.Kill(number, CrashLoss.All));

        Datacenters.Start(3);
        RunUntil(() => Datacenters.Find(3) is not null);

        Assert.Equal((AccessMode.On, FeatureLevels.Supported), (_store.AccessOf(3).Mode, Datacenters[3].Uplink.FeatureFloor));
    }

    [Fact]
    public void AddedDatacenter_LearnsTheMode_ThatItsJoinTextLacks()
    {
        using var store = new VirtualCluster(new() { Datacenters = 2, BucketCount = 2, Spares = 1 });
        var added = store.Run(1, static (each, _) => each.ChangeDatacenterAsync(new DatacenterChange(DatacenterChangeKind.Add, "dc3"), default));
        store.Run(1, static (each, _) => each.Access!.Options.Modes!.SetAsync(AccessMode.On, default));

        store.Join(3, added.Join!);
        store.World.RunUntil(() => store.Find(3) is { Uplink.IsJoining: true }, TimeSpan.FromSeconds(10));

        Assert.Equal(AccessMode.On, store[3].Store.Access!.Mode);
        store.AwaitReady();
    }

    [Fact]
    public void Flag_RaisesTheModeOncePerStart_AndNeverLowersIt()
    {
        Restart(2, new() { Mode = AccessMode.On });
        _store.RunFor(1);
        Assert.All(All, AssertEnforces);
        Assert.Contains(_store.Audit, static entry => entry.Detail == "mode on, by the setting --access");
        Restart(3, new() { Mode = AccessMode.Audit });
        Assert.All(All, AssertEnforces);

        var lowered = Set(AccessMode.Off, through: 2);
        _store.RunFor(5);

        Assert.Equal((AccessMode.On, AccessMode.Off), (lowered.Mode, lowered.StoredMode));
        Assert.Contains(lowered.Warnings, static warning => warning.Contains("Its next start raises the mode again", StringComparison.Ordinal));
        Assert.Equal([AccessMode.Off, AccessMode.On, AccessMode.Audit], All.Select(number => _store.AccessOf(number).Mode));
        Assert.Equal([ReadinessCodes.AccessModeDiffers], WarningsOf(2));
    }

    [Fact]
    public void NewStoreWithTheFlag_HasStoredTheMode_WhenItIsReady_AndNeverWarns()
    {
        Datacenters.Configure(own => own with { Access = new() { Mode = AccessMode.On } });
        Array.ForEach(All, Datacenters.Replace);
        var seconds = _store.SecondsOf(Datacenters.AwaitReady);

        Assert.All(All, number => Assert.Equal(AccessMode.On, Datacenters[number].Uplink.Topology.AccessMode));
        Assert.InRange(seconds, 0, 3);
        for (var i = 0; i < 24; i++)
        {
            Assert.Empty(All.SelectMany(WarningsOf));
            _store.RunFor(0.5);
        }
    }

    [Fact]
    public void DatacenterWithoutTls_RefusesTheSwitch_ButEnforcesIt_AndWarns()
    {
        Restart(2, new() { Mode = AccessMode.Off, Http = HttpExposure.PlainText });
        Assert.Equal([ReadinessCodes.AccessOff], WarningsOf(2));
        Assert.Contains(Datacenters.LogOf(2).Lines, static line => line.Text.StartsWith("Access control is off", StringComparison.Ordinal));
        Assert.Equal(ErrorCode.Unsafe, _store.Refuse(_store.Root, new SetAccessModeRequest(AccessMode.On), through: 2).Code);

        var status = Set(AccessMode.On);

        Assert.Contains("only a root token", Assert.Single(status.Warnings), StringComparison.Ordinal);
        Assert.Equal([ReadinessCodes.AccessInsecure], WarningsOf(2));
        Assert.True(Datacenters[2].Store.Readiness.IsReady);
        AssertEnforces(2);
    }

    [Fact]
    public void ExposedDatacenter_StartsInTheStoredModeOn_AndStaysClosed()
    {
        Set(AccessMode.On);
        Restart(2, new() { Http = HttpExposure.Encrypted });

        Assert.Equal(ErrorCode.Unsafe, _store.Refuse(_store.Root, new SetAccessModeRequest(AccessMode.Off), through: 2).Code);
        Set(AccessMode.Off);
        AssertEnforces(2);
    }

    [Theory]
    [InlineData(AccessMode.Audit, "--access off")]
    [InlineData(AccessMode.On, "without TLS")]
    public void ExposedDatacenter_DoesNotStart_IfTheStoreIsOpen_OrTokensWouldBe(AccessMode stored, string reason)
    {
        Set(stored);
        Datacenters.Stop(2);

        Datacenters.Start(2, own => own with { Access = new() { Http = HttpExposure.PlainText } });
        Datacenters.World.RunUntil(() => Datacenters.Failure is not null, TimeSpan.FromSeconds(5));

        Assert.Contains(reason, Assert.IsType<ArgumentException>(Datacenters.Failure?.GetBaseException()).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void CutOffDatacenter_WarnsThatItsTableIsStale()
    {
        Set(AccessMode.On);
        _store.RunFor(1);
        _store.CutOff(3);
        _store.RunFor(12);

        Assert.Contains(ReadinessCodes.AccessStale, WarningsOf(3));
        Assert.DoesNotContain(ReadinessCodes.AccessStale, WarningsOf(1));
    }

    [Fact]
    public void RevokedAdministrator_CannotLowerTheMode_ThroughADatacenterThatStillKnowsItsToken()
    {
        _store.SetRights("boss", StoreRights.Admin);
        var boss = _store.Authenticate(_store.AddToken("boss"), through: 3);
        Assert.Empty(Set(AccessMode.On).Warnings);

        _store.Revoke(boss);

        Assert.Equal(ErrorCode.Unauthenticated, _store.Refuse(boss, new SetAccessModeRequest(AccessMode.Off), through: 3).Code);
    }

    private AccessModeStatus Set(AccessMode mode, int through = 1) => _store.Execute(_store.Root, new SetAccessModeRequest(mode), through);

    private void AssertEnforces(int number) => Assert.Equal(ErrorCode.Unauthenticated, _store.Refuse(_store.Anonymous, Get("app/1"), number).Code);

    private IEnumerable<string> WarningsOf(int number) =>
        Datacenters[number].Store.Readiness.Reasons.Where(static reason => !reason.IsBlocking).Select(static reason => reason.Code);

    private void RunUntil(Func<bool> condition) => Datacenters.World.RunUntil(condition, TimeSpan.FromSeconds(10));

    private void Restart(int number, AccessControlOptions options)
    {
        Datacenters.Configure(own => own with { Access = options });
        Datacenters.Upgrade(number, ProgramRelease.Current);
        Datacenters.AwaitReady();
    }
}
