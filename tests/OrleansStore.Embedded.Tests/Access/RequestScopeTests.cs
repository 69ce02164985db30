using System.Security.Claims;
using OrleansStore.Buckets.Identity;
using OrleansStore.Service.Access;
using OrleansStore.Service.Access.Tables;
using OrleansStore.Service.Requests;
using OrleansStore.Service.Routing.Sessions;
using static OrleansStore.Embedded.Tests.Access.GuardedStore;

namespace OrleansStore.Embedded.Tests.Access;

/// <summary>Request ids belong to their user, in every mode and every datacenter.</summary>
[Trait("Category", "Simulation")]
public sealed class RequestScopeTests : IDisposable
{
    private static readonly AccessRule All = AccessRule.Of("", KeyRights.Write | KeyRights.Lock);

    private readonly GuardedStore _store = new(count: 2);
    private readonly Caller _alice;
    private readonly Caller _bob;

    public RequestScopeTests()
    {
        (_alice, _bob) = (_store.AddUser("alice", All), _store.AddUser("bob", All));
        _store.Datacenters.Run(2, (_, _) => _store.AccessOf(2).GetCurrentTableAsync(default));
    }

    public void Dispose() => _store.Dispose();

    [Fact]
    public void SameId_WritesOnceForEachUser_AlsoAfterANewTokenAndAChangeOfTheMode()
    {
        var now = _store.AccessOf(1).Wall();
        RequestId[] ids =
        [
            RequestId.ForKey("same"),
            RequestId.ForKey(Guid.CreateVersion7(DateTimeOffset.FromUnixTimeMilliseconds(now.UnixMilliseconds)).ToString()),
            RequestId.ForSession(SessionId.Create(now, 1, 2), 1),
        ];
        foreach (var id in ids)
        {
            _store.SetMode(AccessMode.Off);
            Assert.All([_alice, _bob, _store.Anonymous], caller => Assert.Equal(id, Increment(caller, id, through: 1)));
            _store.SetMode(AccessMode.On);
            Increment(_store.Authenticate(_store.AddToken("alice"), through: 2), id, through: 2);
        }

        Assert.Equal("9"u8.ToArray(), _store.Execute(_alice, Get("n")).Result.Record!.Value.ToArray());

        RequestId Increment(ClaimsPrincipal caller, RequestId id, int through)
        {
            var reply = _store.Execute(caller, new CommitRequest(Transaction.Of(Operation.Increment(Key("n"))), new(id)), through);
            Assert.Equal(WriteStatus.Applied, reply.Result.Status);
            return reply.RequestId;
        }
    }

    [Fact]
    public void OutcomeQuery_NeitherReadsNorSettlesTheWriteOfAnotherUser()
    {
        var (done, pending) = (RequestId.ForKey("done"), RequestId.ForKey("pending"));
        _store.Execute(_alice, Put("k", done));

        Assert.NotEqual(OutcomeStatus.Applied, Outcome(_bob, done));
        Assert.NotEqual(OutcomeStatus.Applied, Outcome(_store.Anonymous, new RequestScope(_alice.UserId).Apply(done)));
        Assert.Equal(OutcomeStatus.NeverApplied, Outcome(_bob, pending));

        Assert.Equal(OutcomeStatus.Applied, Outcome(_alice, done));
        Assert.Equal(WriteStatus.Applied, _store.Execute(_alice, Put("k", pending)).Result.Status);
    }

    [Fact]
    public void IdThatTheRouterAssigned_WorksOnlyForItsUser_AndLeadsToNoWriteOfAnother()
    {
        var ofBob = _store.Execute(_bob, Put("k")).RequestId;
        var ofAlice = _store.Execute(_alice, Put("k")).RequestId;

        Assert.Equal(OutcomeStatus.Applied, Outcome(_alice, ofAlice));
        Assert.NotEqual(OutcomeStatus.Applied, Outcome(_bob, ofAlice));
        Assert.NotEqual(OutcomeStatus.Applied, Outcome(_store.Anonymous, ofAlice));
        Assert.NotEqual(OutcomeStatus.Applied, Outcome(_bob, RequestId.ForSession(ofBob.Session, ofBob.Sequence + 1)));

        // Settling Alice's next id would make the router give up her session.
        Outcome(_bob, RequestId.ForSession(ofAlice.Session, ofAlice.Sequence + 1));
        Assert.Equal(RequestId.ForSession(ofAlice.Session, ofAlice.Sequence + 1), _store.Execute(_alice, Put("k")).RequestId);
    }

    [Fact]
    public void ManyUsersAtOnce_OpenFewSessions_AndAllOfThemWrite()
    {
        var stored = Enumerable.Range(1, 1100).Select(static id => new AccessUser($"u{id}") { Id = (ulong)id }).ToList();
        var table = AccessRecords.Preview(AccessTable.Empty, stored.Select(AccessRecords.Put));
        var users = stored.ConvertAll(user => Caller.Of(table, user, null, null));

        var replies = users.ConvertAll(user => _store.Start(user, Put("k"))).ConvertAll(_store.Finish);

        Assert.All(replies, static reply => Assert.Equal(WriteStatus.Applied, reply.Result.Status));
        Assert.InRange(replies.Count(static reply => reply.RequestId.Form == RequestIdForm.Session), 1, 16);
        Assert.Equal(OutcomeStatus.Applied, Outcome(users[^1], replies[^1].RequestId));
        Assert.Equal(replies[0].RequestId.Session, _store.Execute(users[0], Put("k")).RequestId.Session);
    }

    [Fact]
    public void RetryAfterTheTokenHasExpired_WritesOnce_InModeOff()
    {
        var (token, id) = (_store.AddToken("alice", TimeSpan.FromSeconds(1)), RequestId.ForKey("once"));
        var first = _store.Execute(_store.Authenticate(token), Put("k", id)).Result;
        _store.RunFor(1);

        var expired = _store.Authenticate(token);

        Assert.Equal(CallerKind.Rejected, expired.Kind);
        Assert.Equal(first.Revision, _store.Execute(expired, Put("k", id)).Result.Revision);
    }

    [Fact]
    public void TransactionOverBuckets_Deletion_LockAndLease_AreScopedToo()
    {
        var keys = Enumerable.Range(0, 8).Select(static i => $"t/{i}").ToList();
        var time = _store.Datacenters.ProcessOf(1).Time;
        List<(ulong Nonce, LeaseId Lease)> granted = [];
        foreach (var caller in new[] { _alice, _bob })
        {
            var written = _store.Execute(caller, new CommitRequest(new([], [.. keys.Select(static key => PutOf(key))]), Id("write")));
            Assert.Equal(OutcomeStatus.Applied, Outcome(caller, written.RequestId, keys[0]));
            Assert.Equal(8, _store.Execute(caller, new DeletePrefixRequest(new(NamespaceId.Default, "t/"u8.ToArray()) { Id = "delete" })).Count);
            Assert.Empty(_store.Execute(caller, new ScanPageRequest(new(NamespaceId.Default))).Records);

            var held = _store.Execute(caller, new AcquireLockRequest("default", Key("l"), TimeSpan.FromMinutes(1), Id("lock"), time) { Permits = 2 });
            granted.Add((held.Value.Nonce, Grant(caller)));
            Assert.Equal(granted[^1].Lease, Grant(caller));
        }

        Assert.Equal(2, _store.Execute(_alice, new GetLockRequest(Key("l"))).Value!.Holders);
        Assert.True(granted[0].Nonce != granted[1].Nonce && granted[0].Lease != granted[1].Lease);

        LeaseId Grant(Caller caller) => _store.Execute(caller, new GrantLeaseRequest(TimeSpan.FromMinutes(1), Id("lease"))).Value;

        static RequestIdentity Id(string key) => new(RequestId.ForKey(key));
    }

    [Theory]
    [InlineData(AccessMode.Off)]
    [InlineData(AccessMode.Audit)]
    public void UnverifiedCaller_CannotUseAnId_BecauseItsUserIsUnknown(AccessMode mode)
    {
        _store.SetMode(mode);
        var (caller, id) = (Caller.Unverified(), new RequestIdentity(RequestId.ForKey("id")));

        StoreException[] refusals =
        [
            _store.Refuse(caller, Put("k", id.Id)),
            _store.Refuse(caller, new GetOutcomeRequest(Key("k"), id.Id, null)),
            _store.Refuse(caller, new DeletePrefixRequest(new(NamespaceId.Default, "k"u8.ToArray()) { Id = "id" })),
            _store.Refuse(caller, new AcquireLockRequest("default", Key("l"), TimeSpan.FromMinutes(1), id, TimeProvider.System)),
            _store.Refuse(caller, new ReleaseLockRequest(new LockToken(Key("l"), new Revision(1), 1), id)),
            _store.Refuse(caller, new BreakLockRequest(Key("l"), null, id, TimeProvider.System)),
            _store.Refuse(caller, new GrantLeaseRequest(TimeSpan.FromMinutes(1), id)),
            _store.Refuse(caller, new RevokeLeaseRequest(new LeaseId(1), id)),
        ];

        Assert.All(refusals, static refusal => Assert.Equal((ErrorCode.AccessStale, true), (refusal.Code, refusal.IsTransient)));
        Assert.Equal(WriteStatus.Applied, _store.Execute(caller, Put("k")).Result.Status);
    }

    // Datacenters of different releases must agree on these. They were computed with Python's hashlib.
    [Theory]
    [InlineData("k:order-1", "k:~user~ac724b774f059003a1b1995ecbb9890f")]
    [InlineData("k:018f3c5e-7b2a-7c3d-9e4f-0123456789ab", "k:018f3c5e-7b2a-7846-f071-bba190f144eb")]
    [InlineData("s:018f3c5e7b2a00010000000000000002:3", "s:018f3c5e7b2ad695a3fbd46740402a84:3")]
    public void ScopedId_NeverChanges_AndKeepsItsTime(string given, string expected)
    {
        Assert.True(RequestId.TryParse(given, out var id));

        var scoped = new RequestScope(7).Apply(id);

        Assert.Equal(expected, scoped.ToString());
        Assert.Equal((id.Session.Created, TimeBasedKey.MadeAt(id.Key)), (scoped.Session.Created, TimeBasedKey.MadeAt(scoped.Key)));
        Assert.Equal(id, default(RequestScope).Apply(id));
        Assert.True(id.Key is null || default(RequestScope).Apply(scoped) != scoped);
    }

    private OutcomeStatus Outcome(ClaimsPrincipal caller, RequestId id, string key = "k") =>
        _store.Execute(caller, new GetOutcomeRequest(Key(key), id, firstSent: null), through: 2).Result.Status;
}
