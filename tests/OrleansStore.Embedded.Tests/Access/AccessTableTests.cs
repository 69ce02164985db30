using OrleansStore.Embedded.Testing;
using OrleansStore.Service;
using OrleansStore.Service.Access;
using OrleansStore.Service.Access.Changes;
using OrleansStore.Service.Access.Tables;
using OrleansStore.Service.Pipeline;
using OrleansStore.Service.Requests;
using OrleansStore.Service.Requests.Access;
using OrleansStore.Storage.Testing;

namespace OrleansStore.Embedded.Tests.Access;

/// <summary>The table of users, roles and credentials in three datacenters. The mode is off, in which its administration is protected too.</summary>
[Trait("Category", "Simulation")]
public sealed class AccessTableTests : IDisposable
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    private readonly VirtualCluster _store = new(new() { BucketCount = 2 });
    private readonly IssuedCredential _admin;

    public AccessTableTests()
    {
        Commit(1, table => UserChanges.Put(table, "alice", ["admin"], mustBeNew: true));
        _admin = Commit(1, table => CredentialChanges.Create(table, new("alice"), WallTime.Zero));
    }

    public void Dispose() => _store.Dispose();

    [Fact]
    public void Token_WorksInAnotherDatacenter_RightAfterItWasCreated()
    {
        Assert.Equal("alice", Execute(3, _admin, new WhoAmIRequest()).User);
        Execute(1, _admin, new PutUserRequest("bob", [], mustBeNew: true));

        var token = Execute(1, _admin, new CreateCredentialRequest(new("bob")));

        Assert.Equal("bob", Authenticate(3, token.Token!).Name);
        Assert.Equal(CallerKind.Rejected, Authenticate(3, AccessTokens.Create()).Kind);
        Assert.Equal(ErrorCode.Forbidden, Refusal(3, Authenticate(3, token.Token!), new ListUsersRequest()));
    }

    [Fact]
    public void RevokedAdministrator_ChangesNothing_ThroughADatacenterThatStillKnowsItsToken()
    {
        var outdated = Authenticate(3, _admin.Token!);
        Execute(1, _admin, new DeleteCredentialRequest(_admin.Credential.Id));

        Assert.Equal(ErrorCode.Unauthenticated, Refusal(3, outdated, new CreateCredentialRequest(new("alice"))));
        Assert.Empty(AccessOf(3).Table.Credentials);
    }

    [Fact]
    public void ConcurrentGrants_ThroughAllDatacenters_AreAllKept()
    {
        var callers = Enumerable.Range(1, 3).Select(number => Authenticate(number, _admin.Token!)).ToList();
        var grants = Enumerable.Range(0, 12).Select(i => _store.ProcessOf((i % 3) + 1).Start(() => _store[(i % 3) + 1].Store.ExecuteAsync(
            new GrantRightsRequest(new("shared") { Rules = [AccessRule.Of($"p{i}/", KeyRights.Read)] }), new(Timeout, callers[i % 3]), default).AsTask()))
            .ToList();

        _store.World.RunUntil(() => grants.TrueForAll(static grant => grant.IsCompleted), TimeSpan.FromSeconds(30));

        Assert.All(grants, static grant => Assert.True(grant.IsCompletedSuccessfully, grant.Exception?.ToString()));
        Assert.Equal(12, Execute(2, _admin, new GetRoleRequest("shared")).Rules.Length);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public void NewVersionOfTheTable_SharesTheUnchangedRecords(int number)
    {
        var before = _store.Run(number, (_, _) => AccessOf(number).GetCurrentTableAsync(default));

        Commit(1, table => UserChanges.Put(table, "bob", [], mustBeNew: true));

        var after = _store.Run(number, (_, _) => AccessOf(number).GetCurrentTableAsync(default));
        Assert.Equal((2, 3), (before.UserCount, after.UserCount));
        Assert.Same(before.Credentials.Single(), after.Credentials.Single());
    }

    [Fact]
    public void TableOfSeveralPages_IsLoadedWhole_WhileItKeepsChanging()
    {
        for (var batch = 0; batch < 11; batch++)
        {
            var users = Enumerable.Range(batch * 100, 100).Select(static i => new AccessUser($"u{i}") { Id = (ulong)i + 1 });
            Commit(1, _ => new TableChange<bool>(true, [.. users.Select(AccessRecords.Put)]));
        }

        var isLoaded = false;
        var changes = _store.ProcessOf(1).Start(async () =>
        {
            while (!isLoaded)
            {
                await AccessOf(1).Records.WriteAsync(Transaction.Of(Operation.Put(AccessRecords.VersionKey, default)), Timeout, default);
            }
        });

        var table = _store.Run(3, (_, _) => AccessOf(3).GetCurrentTableAsync(default));
        isLoaded = true;

        Assert.False(changes.IsCompleted);
        Assert.Equal(1102, table.UserCount);
    }

    [Fact]
    public void WithoutAMajority_AKnownTokenStaysKnown_AndAnUnknownOneIsNotCalledInvalid()
    {
        Authenticate(3, _admin.Token!);
        _store.Kill(1, CrashLoss.All);
        _store.Kill(2, CrashLoss.All);
        _store.Run(3, async (_, _) =>
        {
            await Task.Delay(AccessControl.MaxTableAge, _store.ProcessOf(3).Time);
            return true;
        });

        Assert.Equal(CallerKind.User, Authenticate(3, _admin.Token!).Kind);
        Assert.Equal(CallerKind.Unverified, Authenticate(3, AccessTokens.Create()).Kind);
        Assert.Equal(TableFreshness.InGrace, AccessOf(3).Freshness);
    }

    [Fact]
    public void Login_EndsWithLogout_AndCannotBeExtended()
    {
        var login = Execute(1, _admin, new LoginRequest());

        Assert.Equal(ErrorCode.Forbidden, Refusal(2, Authenticate(2, login.Token!), new LoginRequest()));
        Assert.False(Execute(2, _admin, new LogoutRequest()));
        Assert.True(Execute(2, login, new LogoutRequest()));
        Assert.Equal(CallerKind.Rejected, Authenticate(2, login.Token!).Kind);
    }

    [Fact]
    public void InModeOff_ADatacenterThatSeesNoTokenOfTheStore_NeverReadsTheTable()
    {
        Assert.Equal(CallerKind.Rejected, Authenticate(2, "a token of a proxy").Kind);

        Assert.Null(AccessOf(2).TableAge);
    }

    private AccessControl AccessOf(int number) => _store[number].Store.Access!;

    private T Commit<T>(int number, Func<AccessTable, TableChange<T>> plan) =>
        _store.Run(number, (_, _) => TableWriter.CommitAsync(AccessOf(number), plan, Timeout, default));

    private Caller Authenticate(int number, string token) =>
        _store.Run(number, (_, _) => AccessOf(number).Authenticator.AuthenticateTokenAsync(token, default));

    private T Execute<T>(int number, IssuedCredential credential, StoreRequest<T> request)
    {
        var context = new RequestContext(Timeout, Authenticate(number, credential.Token!));
        return _store.Run(number, (store, _) => store.ExecuteAsync(request, context, default));
    }

    private ErrorCode Refusal<T>(int number, Caller caller, StoreRequest<T> request) => _store.Run(
        number,
        async (store, _) => (await Assert.ThrowsAsync<StoreException>(() => store.ExecuteAsync(request, new(Timeout, caller), default).AsTask())).Code);
}
