using System.Net;
using System.Text;
using OrleansStore.Embedded.Tests.Harness;
using OrleansStore.Service;
using OrleansStore.Service.Access;
using OrleansStore.Service.Access.Audit;
using OrleansStore.Service.Requests;
using OrleansStore.Service.Requests.Access;
using OrleansStore.Service.Status;
using static OrleansStore.Embedded.Tests.Access.GuardedStore;

namespace OrleansStore.Embedded.Tests.Access;

/// <summary>The entries that the pipeline gives to the audit log.</summary>
[Trait("Category", "Simulation")]
public sealed class AuditTrailTests : IDisposable
{
    private readonly GuardedStore _store = new();
    private readonly Caller _app;

    public AuditTrailTests() => _app = _store.AddUser("app", AccessRule.Of("app/", KeyRights.Write));

    private IEnumerable<string> Entries => _store.Audit.Select(static entry => string.Join(' ', new object?[]
    {
        entry.Kind, entry.Operation, entry.User, entry.Right, entry.Keyspace, entry.Key is { } key ? Encoding.UTF8.GetString(key.Span) : null, entry.Error,
    }.OfType<object>()));

    public void Dispose() => _store.Dispose();

    [Fact]
    public void ModeAudit_ServesEverything_AndReportsWhatModeOnWouldRefuse()
    {
        _store.Execute(_app, Put("secret"));
        _store.SetMode(AccessMode.Audit);

        _store.Execute(_app, Put("app/k"));
        Assert.Equal(WriteStatus.Applied, _store.Execute(_app, Put("secret")).Result.Status);
        Assert.Equal(ReadStatus.Found, _store.Execute(_store.Authenticate("wrong"), Get("secret")).Result.Status);
        _store.Execute(_store.Anonymous, new StatusRequest());
        _store.Refuse(_app, new ListUsersRequest());

        Assert.Equal(
            [
                "WouldRefuse write app write default secret Forbidden",
                "WouldRefuse read read default secret Unauthenticated",
                "WouldRefuse status anonymous monitor Unauthenticated",
                "Refused list-users app admin Forbidden",
            ],
            Entries);
    }

    [Fact]
    public void ModeAudit_ReportsEachRunningWatchOnce_AlsoOneFromModeOff()
    {
        var older = _store.Watch(_app, WatchRequest.ForPrefix("older/"));
        _store.SetMode(AccessMode.Audit);
        _store.RunFor(1);
        var newer = _store.Watch(_app, WatchRequest.ForPrefix("newer/"));
        _store.RunFor(3);

        Assert.Equal(["WouldRefuse watch app read default older/ Forbidden", "WouldRefuse watch app read default newer/ Forbidden"], Entries);
        Assert.False(older.End.IsCompleted || newer.End.IsCompleted);
    }

    [Fact]
    public void OpenWatch_IsListedAfterEachReset_UntilItIsAllowed()
    {
        _store.SetMode(AccessMode.Audit);
        _store.Watch(_app, WatchRequest.ForPrefix("other/"));
        for (var i = 0; i < 3; i++)
        {
            Assert.Equal("other/", Assert.Single(Reset().Groups).Prefix);
        }

        _store.SetRights("app", StoreRights.None, AccessRule.Of("other/", KeyRights.Read));
        Reset();
        Assert.Empty(Reset().Groups);

        RefusalReport Reset()
        {
            _store.RunFor(1);
            return _store.AccessOf(1).Options.Refusals!.Read(resets: true);
        }
    }

    [Fact]
    public void Refusal_HasTheCredentialAndTheAddress()
    {
        _store.SetMode(AccessMode.On);
        var context = new RequestContext(GuardedStore.Timeout, _app) { Address = IPAddress.Loopback };

        _store.EndOf(_store.Start(1, "default", store => store.ExecuteAsync(Get("secret"), context, default).AsTask()));

        var entry = Assert.Single(_store.Audit);
        Assert.Equal((AuditEventKind.Refused, "dc1", _app.Credential!.Id, "127.0.0.1"), (entry.Kind, entry.Datacenter, entry.CredentialId, entry.Address));
    }

    [Fact]
    public void AdministrativeChanges_AreReportedWithTheirOutcome_AndOtherUsesOfTheRootTokenOnce()
    {
        var (root, time) = (_store.Root, _store.Datacenters.ProcessOf(1).Time);

        KeyspaceCalls.Put(_store.Datacenters, 1, new KeyspaceWish("orders") { Buckets = 1 });
        _store.Execute(_store.Anonymous, new AdvanceRevisionsRequest(0), keyspace: "orders");
        _store.Refuse(root, new DeleteKeyspaceRequest("missing", abandons: false));
        _store.Execute(root, new AcquireLockRequest("default", Key("l"), TimeSpan.FromMinutes(1), default, time));
        _store.Execute(root, new BreakLockRequest(Key("l"), null, default, time));
        _store.Execute(root, new BreakLockRequest(Key("l"), null, default, time));
        _store.Watch(root, WatchRequest.ForPrefix(""));

        Assert.Equal(
            [
                "Change put-keyspace (host)",
                "Change advance-revisions anonymous orders",
                "Change delete-keyspace root KeyspaceNotFound",
                "RootUse acquire-lock root default",
                "Change force-unlock root",
                "Change force-unlock root NotFound",
                "RootUse watch root default",
            ],
            Entries);
        Assert.Equal("keyspace orders: create or change, buckets 1", _store.Audit[0].Detail);
    }
}
