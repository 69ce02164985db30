using System.Security.Claims;
using OrleansStore.Service.Access;
using OrleansStore.Service.Access.Changes;
using OrleansStore.Service.Requests;
using static OrleansStore.Embedded.Tests.Access.GuardedStore;

namespace OrleansStore.Embedded.Tests.Access;

[Trait("Category", "Simulation")]
public sealed class LeaseRightsTests : IDisposable
{
    private static readonly TimeSpan TimeToLive = TimeSpan.FromMinutes(1);

    private readonly GuardedStore _store = new();
    private readonly Caller _alice;
    private readonly Caller _bob;
    private readonly LeaseId _older;
    private readonly LeaseId _ofAlice;

    // Both leases are granted in mode off.
    public LeaseRightsTests()
    {
        _alice = _store.AddUser("alice", AccessRule.Of("{p}a/", KeyRights.Write));
        _bob = _store.AddUser("bob", AccessRule.Of("{p}b/", KeyRights.Write));
        (_older, _ofAlice) = (Grant(_store.Anonymous), Grant(_alice));
        _store.SetMode(AccessMode.On);
    }

    public void Dispose() => _store.Dispose();

    // etcd let a transaction attach a key to a lease that its caller could not use.
    [Fact]
    public void LeaseOfAnotherUser_CannotBeUsedInAnyWay()
    {
        _store.Execute(_alice, Put("{p}a/1", lease: _ofAlice));
        var inSecondBranch = new Transaction([Guard.NotExists(Key("{p}b/1"))], [], otherwise: [PutOf("{p}b/1", _ofAlice)]);

        StoreException[] refusals =
        [
            _store.Refuse(_bob, Put("{p}b/1", lease: _ofAlice)),
            _store.Refuse(_bob, new CommitRequest(inSecondBranch, default)),
            _store.Refuse(_bob, new KeepLeaseRequest(_ofAlice)),
            _store.Refuse(_bob, new KeepLeasesRequest([_older, _ofAlice])),
            _store.Refuse(_bob, new GetLeaseRequest(_ofAlice)),
            _store.Refuse(_bob, new RevokeLeaseRequest(_ofAlice, default)),
        ];

        Assert.All(refusals, static refusal => Assert.Contains("belongs to another user", refusal.Message, StringComparison.Ordinal));
        Assert.Equal(1, _store.Execute(_alice, new GetLeaseRequest(_ofAlice)).Value!.KeyCount);
        Assert.True(_store.Execute(_store.AddUser("boss", StoreRights.Admin), new RevokeLeaseRequest(_ofAlice, default)).Value);
    }

    [Fact]
    public void ProposedId_NeverMakesALeaseOfAnotherUser()
    {
        _store.SetRights(AccessUser.AnonymousName, StoreRights.None, AccessRule.Of("public/", KeyRights.Write));
        var proposed = new LeaseId(new UInt128(_alice.UserId, 9));

        var granted = _store.Execute(_bob, new GrantLeaseRequest(TimeToLive, default) { Lease = proposed }).Value;

        Assert.Equal(new UInt128(_bob.UserId, 9), granted.Value);
        Assert.Equal(ErrorCode.Unauthenticated, _store.Refuse(_store.Anonymous, new GrantLeaseRequest(TimeToLive, default) { Lease = proposed }).Code);
        Assert.Equal(ErrorCode.Forbidden, _store.Refuse(_bob, new KeepLeaseRequest(Grant(_store.Root))).Code);
    }

    // etcd listed the keys of a lease to callers that could not read them.
    [Fact]
    public void OlderLease_IsOpenToAllWhoMayGrant_ButShowsOnlyReadableKeys()
    {
        _store.Execute(_alice, Put("{p}a/1", lease: _older));
        _store.Execute(_bob, Put("{p}b/1", lease: _older));

        var shown = _store.Execute(_bob, new GetLeaseRequest(_older));

        Assert.All([shown.Value!, LeaseState.Of(shown.Read!.Record!)], static state => Assert.Equal((1, Key("{p}b/1")), (state.KeyCount, state.Keys.Single())));
        Assert.Equal(2, _store.Execute(_store.Root, new GetLeaseRequest(_older)).Value!.KeyCount);
        Assert.Equal(ErrorCode.Forbidden, _store.Refuse(_store.AddUser("reader", AccessRule.Of("", KeyRights.Read)), new KeepLeaseRequest(_older)).Code);
    }

    [Fact]
    public void List_HasTheLeasesThatTheCallerMayUse_IncludingThoseOfDeletedUsers()
    {
        var ofBob = Grant(_bob);

        Assert.Equal([_older, ofBob], List(_bob));
        Assert.Equal([_older, _ofAlice, ofBob], List(_store.Root));

        _store.Change(static table => UserChanges.Delete(table, "alice"));
        Assert.Equal([_older, _ofAlice, ofBob], List(_bob));

        HashSet<LeaseId> List(Caller caller) => [.. _store.Execute(caller, new ListLeasesRequest(default, 100)).Items.Select(static lease => lease.Id)];
    }

    [Fact]
    public void LeaseOfADeletedUser_IsRevoked_OnlyWithTheRightToWriteItsKeys()
    {
        _store.Execute(_alice, Put("{p}a/1", lease: _ofAlice));
        var heir = _store.AddUser("heir", AccessRule.Of("{p}a/", KeyRights.Write));
        _store.Change(static table => UserChanges.Delete(table, "alice"));

        Assert.Equal(ErrorCode.Forbidden, _store.Refuse(_bob, new RevokeLeaseRequest(_ofAlice, default)).Code);
        Assert.True(_store.Execute(heir, new RevokeLeaseRequest(_ofAlice, default)).Value);
    }

    private LeaseId Grant(ClaimsPrincipal caller) => _store.Execute(caller, new GrantLeaseRequest(TimeToLive, default)).Value;
}
