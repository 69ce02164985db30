using OrleansStore.Service.Requests;
using static OrleansStore.Embedded.Tests.Access.GuardedStore;

namespace OrleansStore.Embedded.Tests.Access;

[Trait("Category", "Simulation")]
public sealed class LocalLeaseRequestTests : IDisposable
{
    private static readonly LocalLease Minute = new(TimeSpan.FromMinutes(1));
    private static readonly LeaseId Chosen = LocalLease.IdOf(-42);

    private readonly GuardedStore _store = new(buckets: 1);

    public void Dispose() => _store.Dispose();

    [Fact]
    public void ChosenId_IsGrantedOnce_AndCanBeUsedAgainAfterItsEnd()
    {
        var caller = _store.Anonymous;
        var start = _store.Execute(caller, Put("first")).Result.Revision;
        Assert.Equal(WriteStatus.LeaseEnded, _store.Execute(caller, Put("a", lease: Chosen)).Result.Status);

        var (granted, again) = (_store.Execute(caller, Grant()), _store.Execute(caller, Grant()));
        var listed = _store.Execute(caller, new ListLeasesRequest(default, 10));
        Assert.Equal((CoordinationStatus.Ok, CoordinationStatus.Busy), (granted.Status, again.Status));
        Assert.Equal(-42, LocalLease.NumberOf(Assert.Single(listed.Items).Id));
        Assert.Equal([start, start, start], [granted.Revision, listed.Revision, _store.Execute(caller, new KeepLeaseRequest(Chosen)).Revision]);

        _store.Execute(caller, Put("a", lease: Chosen));
        var revoked = _store.Execute(caller, new RevokeLeaseRequest(Chosen, default));
        var ended = _store.Execute(caller, new KeepLeaseRequest(Chosen));
        Assert.Equal((start.Next.Next, CoordinationStatus.NotFound, start.Next.Next), (revoked.Revision, ended.Status, ended.Revision));

        _store.Execute(caller, Grant());
        _store.Execute(caller, Put("b", lease: Chosen));
        _store.RunFor(5);
        Assert.Equal(Key("b"), Assert.Single(_store.Execute(caller, new GetLeaseRequest(Chosen)).Value!.Keys));
    }

    [Fact]
    public void Grant_PutsItsRecordsAtomically_AndChecksTheirRights()
    {
        var alice = _store.AddUser("alice", AccessRule.Of("a/", KeyRights.Write));
        _store.SetMode(AccessMode.On);

        var refused = _store.Execute(alice, new GrantLocalLeaseRequest(Minute) { Guards = [Guard.Exists(Key("a/0"))], Records = id => [PutOf("a/1", id)] });
        var granted = _store.Execute(alice, new GrantLocalLeaseRequest(Minute) { Records = id => [PutOf("a/2", id)] }).Value;

        Assert.Equal((CoordinationStatus.Failed, 1), (refused.Status, refused.Write!.FailedGuard));
        Assert.Equal((alice.UserId, granted.Owner), ((ulong)(granted.Value >> 64), _store.Execute(alice, Get("a/2")).Result.Record!.Owner));
        Assert.Single(_store.Execute(alice, new ListLeasesRequest(default, 10)).Items);
        Assert.Equal(ErrorCode.Forbidden, _store.Refuse(alice, new GrantLocalLeaseRequest(Minute) { Records = id => [PutOf("b/1", id)] }).Code);
        Assert.Equal(ErrorCode.Forbidden, _store.Refuse(alice, new GrantLocalLeaseRequest(Minute) { Lease = new(new UInt128(_store.Root.UserId, 1)) }).Code);
    }

    [Fact]
    public void Revoke_OfALeaseWithoutOwner_NeedsTheRightToWriteAllItsKeys()
    {
        var (alice, bob) = (_store.AddUser("alice", AccessRule.Of("a/", KeyRights.Write)), _store.AddUser("bob", AccessRule.Of("b/", KeyRights.Write)));
        _store.SetMode(AccessMode.On);
        _store.Execute(alice, Grant());
        _store.Execute(alice, Put("a/1", lease: Chosen));

        Assert.Equal(ErrorCode.Forbidden, _store.Refuse(bob, new RevokeLeaseRequest(Chosen, default)).Code);
        Assert.True(_store.Execute(alice, new RevokeLeaseRequest(Chosen, default)).Value);
    }

    [Fact]
    public void Grant_IsRefused_InAKeyspaceWithSeveralBuckets()
    {
        using var store = new GuardedStore(buckets: 2);

        Assert.Equal(ErrorCode.BadRequest, store.Refuse(store.Anonymous, Grant()).Code);
    }

    private static GrantLocalLeaseRequest Grant() => new(Minute) { Lease = Chosen };
}
