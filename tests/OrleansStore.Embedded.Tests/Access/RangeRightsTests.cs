using System.Security.Claims;
using System.Text;
using OrleansStore.Embedded.Tests.Harness;
using OrleansStore.Service;
using OrleansStore.Service.Access;
using OrleansStore.Service.Access.Tables;
using OrleansStore.Service.Pipeline;
using OrleansStore.Service.Requests;
using OrleansStore.Service.Requests.Access;
using OrleansStore.Service.Status;
using static OrleansStore.Embedded.Tests.Access.GuardedStore;

namespace OrleansStore.Embedded.Tests.Access;

/// <summary>The edges of what a rule covers: ranges, cursors, keyspaces and the system namespace.</summary>
[Trait("Category", "Simulation")]
public sealed class RangeRightsTests : IDisposable
{
    private readonly GuardedStore _store = new(buckets: 1);
    private readonly Caller _app;

    public RangeRightsTests()
    {
        _app = _store.AddUser("app", AccessRule.Of("app/", KeyRights.Write | KeyRights.Lock));
        Array.ForEach(["a", "app/1", "app/2", "app0", "secret"], key => _store.Execute(_store.Anonymous, Put(key)));
        _store.SetMode(AccessMode.On);
    }

    public void Dispose() => _store.Dispose();

    [Theory]
    [InlineData("app/", "", "", "app/1 app/2")]
    [InlineData("", "app/", "app0", "app/1 app/2")]
    [InlineData("ap", "app/2", "app/3", "app/2")]
    [InlineData("app/", "a", "z", "app/1 app/2")]
    [InlineData("app/", "secret", "", "")]
    [InlineData("app", "", "", null)]
    [InlineData("", "app/1", "", null)]
    [InlineData("", "", "app/2", null)]
    [InlineData("", "app/", "app0\0", null)]
    [InlineData("secret", "t", "", null)]
    public void Scan_ReturnsItsWholeRangeOrIsRefused_WhateverItsCursorIs(string prefix, string start, string end, string? expected)
    {
        var scan = new ScanPageRequest(new(NamespaceId.Default, Bytes(prefix), Bytes(start), Bytes(end)));

        if (expected is null)
        {
            Assert.Equal(ErrorCode.Forbidden, _store.Refuse(_app, scan).Code);
        }
        else
        {
            Assert.Equal(expected, string.Join(' ', _store.Execute(_app, scan).Records.Select(static record => record.Key)));
        }
    }

    // etcd granted a watch from a key to the end of the keyspace to a user with a right on that key.
    [Fact]
    public void OpenEndedWatch_IsRefused_WithARightOnItsFirstKey()
    {
        var watch = _store.Watch(_app, WatchRequest.ForRange(NamespaceId.Default, start: Bytes("app/1")) with { IncludePrevious = true });

        Assert.Equal(ErrorCode.Forbidden, _store.EndOf(watch.End));
        Assert.Empty(watch.Events);
    }

    [Fact]
    public void PrefixThatEndsInFF_CoversItsKeys_AndNotTheNextPrefix()
    {
        var user = _store.AddUser("binary", new AccessRule("default", new byte[] { 0x61, 0xFF }, KeyRights.Read));

        Assert.Equal(ReadStatus.Found, _store.Execute(user, Scan([0x61, 0xFF, 0xFF])).Status);
        Assert.Equal(ErrorCode.Forbidden, _store.Refuse(user, new GetRequest(new(NamespaceId.Default, new byte[] { 0x62 }), ReadConsistency.Eventual)).Code);
        Assert.Equal(ErrorCode.Forbidden, _store.Refuse(user, Scan([0xFF])).Code);

        static ScanPageRequest Scan(byte[] prefix) => new(new(NamespaceId.Default, prefix));
    }

    [Fact]
    public void RangeStep_NeedsTheWholePrefix_NotOnlyTheKeyOfThatName()
    {
        var refusal = _store.Refuse(_app, new CommitRequest(Transaction.Of(Operation.DeleteRange(Key("app"))), default));

        Assert.Equal("The user 'app' needs the right write on all keys with the prefix 'app' in keyspace 'default'.", refusal.Message);
        Assert.Equal(ReadStatus.Found, _store.Execute(_app, Get("app/1")).Result.Status);
    }

    [Theory]
    [InlineData("app/1", "app0", true)]
    [InlineData("app/1", "app1", false)]
    [InlineData("app/1", "", false)]
    [InlineData("", "app/2", false)]
    public void RangeWithBounds_NeedsTheRightOnAllItsKeys_NotOnlyOnItsStart(string start, string end, bool isAllowed)
    {
        var range = KeyRange.Between(start, end);

        Check(new CommitRequest(new([Guard.CompareRange(range, CompareField.Count, CompareOperator.Equal, 2)], []), default));
        Check(new CommitRequest(new([Guard.Exists(Key("app/1"))], [], otherwise: [Operation.DeleteRange(range)]), default));
        Check(new CommitRequest(Transaction.Of(Operation.CountRange(range)), default));
        Check(new ReadRangeRequest(range));
        Check(new WaitForChangeRequest([KeyRange.OfPrefix("app/"), range], Revision.None, TimeSpan.FromSeconds(1)));

        void Check<T>(StoreRequest<T> request) =>
            Assert.Equal(isAllowed ? null : ErrorCode.Forbidden, ((StoreException?)Record.Exception(() => _store.Execute(_app, request)))?.Code);
    }

    [Fact]
    public void Refusal_NamesWhatIsNeeded_AndEscapesTheKey()
    {
        Assert.Equal(@"The user 'app' needs the right read on the key 'x\x0ay' in keyspace 'default'.", _store.Refuse(_app, Get("x\ny")).Message);
        Assert.Equal("The user 'app' needs the right operate.", _store.Refuse(_app, new FinalizeUpgradeRequest()).Message);
    }

    [Fact]
    public void InvalidRequest_IsUnauthenticatedFirst()
    {
        foreach (var caller in new[] { _store.Anonymous, _store.Authenticate("wrong") })
        {
            Assert.Equal(ErrorCode.Unauthenticated, _store.Refuse(caller, new GetRequest(default, ReadConsistency.Linearizable)).Code);
            Assert.Equal(ErrorCode.Unauthenticated, _store.EndOf(_store.Watch(caller, WatchRequest.ForRange(default, default, Bytes("b"), Bytes("a"))).End));
        }

        Assert.Throws<ArgumentException>(() => _store.Execute(_app, new GetRequest(default, ReadConsistency.Linearizable)));
    }

    [Fact]
    public void CallerWithoutARule_CannotTellWhetherAKeyspaceExists()
    {
        var writer = _store.AddUser("writer", AccessRule.Of("app/", KeyRights.Write));
        var madeUp = new LockToken(Key("app/l"), new Revision(1), LockNonce.Create("orders", 5));
        var before = Probe();
        KeyspaceCalls.Put(_store.Datacenters, 1, new KeyspaceWish("orders") { Buckets = 1 });
        _store.SetMode(AccessMode.On);

        Assert.Equal(before, Probe());
        Assert.All(before, static refusal => Assert.StartsWith("Forbidden", refusal, StringComparison.Ordinal));

        string[] Probe() =>
        [
            Text(_store.Refuse(_app, new CommitRequest(Transaction.Of(PutOf("app/1").In("orders")), default))),
            Text(_store.Refuse(_app, new CommitRequest(Transaction.Of(PutOf("app/1"), Guard.Exists(Key("app/1")).In("orders")), default))),
            Text(_store.Refuse(writer, new CommitRequest(Transaction.Of(PutOf("app/1"), Guard.HoldsLock(madeUp)), default))),
            Text(_store.Refuse(writer, new DeletePrefixRequest(new(NamespaceId.Default, Bytes("app/")) { Lock = madeUp }))),
            Text(Assert.Throws<StoreException>(() => _store.Finish(_store.Start(1, "default", async store =>
            {
                await store.RequireEntryAsync("read", "orders", new(GuardedStore.Timeout, _app), default);
                return true;
            })))),
        ];

        static string Text(StoreException refusal) => $"{refusal.Code} {refusal.Message}";
    }

    [Fact]
    public void LockInAnotherKeyspace_ProtectsAWriteOnlyWithTheRightThere()
    {
        KeyspaceCalls.Put(_store.Datacenters, 1, new KeyspaceWish("orders") { Buckets = 1 });
        _store.SetMode(AccessMode.On);
        var token = _store.Execute(_store.Root, Acquire("app/l", "orders"), keyspace: "orders").Value;

        Assert.Contains("lock 'app/l' in keyspace 'orders'", _store.Refuse(_app, FencedPut()).Message, StringComparison.Ordinal);
        Assert.Contains("lock 'app/l' in keyspace 'orders'", _store.Refuse(_app, FencedDeletion()).Message, StringComparison.Ordinal);

        _store.SetRights("app", StoreRights.None, AccessRule.Of("app/", KeyRights.Write), AccessRule.Of("app/", KeyRights.Lock, "orders"));
        Assert.Equal(WriteStatus.Applied, _store.Execute(_app, FencedPut()).Result.Status);
        Assert.Equal(2, _store.Execute(_app, FencedDeletion()).Count);

        CommitRequest FencedPut() => new(Transaction.Of(PutOf("app/1"), Guard.HoldsLock(token)), default);

        DeletePrefixRequest FencedDeletion() => new(new(NamespaceId.Default, Bytes("app/")) { Lock = token });
    }

    [Fact]
    public void ListOfLocks_RevealsNoOtherLockInItsPositions()
    {
        string[] names = ["app/1", "bpp/1", "app/22", "app/33", "secret", "aaa/333", "app/444"];
        Array.ForEach(names, name => _store.Execute(_store.Root, Acquire(name)));
        List<string> listed = [];

        for (byte[]? position = []; position is not null;)
        {
            Assert.True(position.Length == 0 || position.AsSpan(3).StartsWith("app/"u8), Encoding.Latin1.GetString(position));
            var page = _store.Execute(_app, new ListLocksRequest(Bytes("app/"), position, limit: 1, TimeProvider.System));
            listed.AddRange(page.Items.Select(static state => state.First.Name.ToString()));
            position = page.Next;
        }

        Assert.Equal(["app/1", "app/22", "app/33", "app/444"], listed);
    }

    [Fact]
    public void ShownLock_DoesNotRevealTheHoldersToken_ToACallerThatMayNotForceIt()
    {
        var locker = _store.AddUser("locker", AccessRule.Of("app/", KeyRights.Lock));
        var held = _store.Execute(_app, Acquire("app/l")).Value;

        var shown = LockState.Of(_store.Execute(locker, new GetLockRequest(held.Name)).Read!.Record!).First;

        Assert.Equal(held.Fence, shown.Fence);
        Assert.Equal(CoordinationStatus.Lost, _store.Execute(locker, new ReleaseLockRequest(shown, default)).Status);
        Assert.Equal(CoordinationStatus.Ok, _store.Execute(_app, new KeepLockRequest(held)).Status);
    }

    [Theory]
    [InlineData(AccessMode.Off)]
    [InlineData(AccessMode.Audit)]
    [InlineData(AccessMode.On)]
    public void RecordsOfTheTable_AreOutOfReach_EvenForTheRootToken(AccessMode mode)
    {
        _store.SetMode(mode);
        var (root, key) = (_store.Root, AccessRecords.VersionKey);
        var prefix = new StoreKey(NamespaceId.System, Bytes("U"));

        Refused(new GetRequest(key, ReadConsistency.Eventual));
        Refused(new ScanPageRequest(new(NamespaceId.System)));
        Refused(new ScanPageRequest(new(NamespaceId.System, start: Bytes("L"), end: Bytes("U{access}d"))));
        Refused(new ScanPageRequest(new(NamespaceId.System, Bytes("U{access}c/"))));
        Refused(new CommitRequest(new([Guard.Exists(key)], []), default));
        Refused(new CommitRequest(new([Guard.CompareRange(prefix, CompareOperator.Greater, default)], []), default));
        Refused(new CommitRequest(new([Guard.Exists(Key("a"))], [], otherwise: [Operation.GetRange(prefix)]), default));
        Refused(new CommitRequest(new([], [Operation.Get(LockToken.KeyOf(Key("a"))), Operation.Get(key)]), default));
        Refused(new CommitRequest(Transaction.Of(Operation.Put(key, default)), default));
        Refused(new CommitRequest(Transaction.Of(Operation.Delete(key)), default));
        Assert.Equal(ErrorCode.Forbidden, _store.EndOf(_store.Watch(root, WatchRequest.ForRange(NamespaceId.System)).End));
        Assert.Equal(ErrorCode.Forbidden, _store.EndOf(_store.Watch(root, WatchRequest.ForKey(key)).End));

        // The position of a listing comes from the caller too.
        Assert.Empty(_store.Execute(root, new ListLeasesRequest(AccessRecords.Prefix, limit: 10)).Items);

        void Refused<T>(StoreRequest<T> request) => Assert.Equal(ErrorCode.Forbidden, _store.Refuse(root, request).Code);
    }

    [Fact]
    public void LockByItsSystemKey_WorksUntilModeOn_AndModeAuditReportsIt()
    {
        var admin = _store.AddUser("boss", StoreRights.Admin);
        foreach (var mode in new[] { AccessMode.Off, AccessMode.Audit })
        {
            _store.SetMode(mode);
            _store.Audit.Clear();
            Assert.Equal(WriteStatus.Applied, _store.Execute(admin, Take($"{mode}")).Result.Status);
            Assert.Equal(mode == AccessMode.Audit ? ["WouldRefuse system"] : [], _store.Audit.Select(static entry => $"{entry.Kind} {entry.Right}"));
        }

        _store.SetMode(AccessMode.On);
        Assert.Equal(ErrorCode.Forbidden, _store.Refuse(admin, Take("on")).Code);
        Assert.Equal(ErrorCode.Forbidden, _store.Refuse(admin, new GetRequest(new LeaseId(7).StateKey, ReadConsistency.Linearizable)).Code);

        static CommitRequest Take(string name) =>
            new(Transaction.Of(Operation.Lock(new LockToken(Key(name), Revision.None, 5), TimeSpan.FromSeconds(30), 1, false, default)), default);
    }

    [Fact]
    public void SystemNamespaceOfAnotherKeyspace_CanStillBeScanned_InModeOff()
    {
        KeyspaceCalls.Put(_store.Datacenters, 1, new KeyspaceWish("orders") { Buckets = 1 });
        _store.SetMode(AccessMode.Off);

        Assert.Equal(ReadStatus.Found, _store.Execute(_store.Anonymous, new ScanPageRequest(new(NamespaceId.System)), keyspace: "orders").Status);
    }

    [Fact]
    public void AnonymousUser_HasTheRightsOfItsRoles_ButNeverAdministers()
    {
        _store.SetRights(AccessUser.AnonymousName, StoreRights.None, AccessRule.Of("app/", KeyRights.Read));
        var forged = new ClaimsPrincipal(_app.Identities);

        Assert.Equal(ReadStatus.Found, _store.Execute(forged, Get("app/1")).Result.Status);
        Assert.Equal(ErrorCode.Unauthenticated, _store.Refuse(forged, Put("app/1")).Code);
        Assert.Equal(ErrorCode.Unauthenticated, _store.Refuse(_store.Authenticate("wrong"), Get("app/1")).Code);

        _store.Change(static _ => new Service.Access.Changes.TableChange<bool>(true, [AccessRecords.Put(new AccessUser("anonymous") { Roles = ["admin"] })]));
        Assert.Equal(ErrorCode.Unauthenticated, _store.Refuse(forged, new ListUsersRequest()).Code);
    }

    [Fact]
    public void AllowedGetAndPut_AllocateNothingForTheirChecks()
    {
        var store = _store.Datacenters[1].Store;
        var (gate, context, get, put) = (store.Gate!, new RequestContext(GuardedStore.Timeout, _app), Get("app/1"), Put("app/1"));

        // Executing the put plans it, which its check needs.
        _store.Execute(_app, put);
        Assert.True(AreAllowed());
        var before = GC.GetAllocatedBytesForCurrentThread();
        var areAllowed = AreAllowed();

        Assert.Equal((true, 0), (areAllowed, GC.GetAllocatedBytesForCurrentThread() - before));

#pragma warning disable CA2012 // The tasks are complete, and have no result of interest.
        bool AreAllowed() => store.RequireEntryAsync("read", null, context, default).IsCompletedSuccessfully && IsAllowed(get) && IsAllowed(put);

        bool IsAllowed(GuardedRequest request) =>
            gate.EnterAsync(request, context, default).IsCompletedSuccessfully && gate.AuthorizeAsync(request, context, default).IsCompletedSuccessfully;
#pragma warning restore CA2012
    }

    private static byte[] Bytes(string text) => Encoding.UTF8.GetBytes(text);

    private AcquireLockRequest Acquire(string name, string keyspace = "default") =>
        new(keyspace, Key(name), TimeSpan.FromSeconds(30), default, _store.Datacenters.ProcessOf(1).Time);
}
