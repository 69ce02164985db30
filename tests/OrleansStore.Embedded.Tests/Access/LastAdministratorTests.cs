using OrleansStore.Service.Access;
using OrleansStore.Service.Requests.Access;

namespace OrleansStore.Embedded.Tests.Access;

[Trait("Category", "Simulation")]
public sealed class LastAdministratorTests : IDisposable
{
    private readonly GuardedStore _store = new();
    private readonly Caller _alice;

    public LastAdministratorTests()
    {
        _alice = _store.AddUser("alice", StoreRights.Admin);
        _store.SetMode(AccessMode.On);
    }

    public static TheoryData<string> Removals { get; } = ["delete-user", "put-user", "change-user", "put-role", "revoke-rights", "delete-credential"];

    public void Dispose() => _store.Dispose();

    [Theory, MemberData(nameof(Removals))]
    public void Removal_IsRefused_UntilAnotherAdministratorHasAValidCredential(string removal)
    {
        _store.SetRights("bob", StoreRights.Admin);
        _store.AddToken("bob", TimeSpan.FromSeconds(1));
        _store.RunFor(2);

        Assert.Equal(ErrorCode.Unsafe, Assert.Throws<StoreException>(() => Remove(_alice, removal)).Code);
        _store.Execute(_alice, new CreateCredentialRequest(new("bob")));
        Remove(_alice, removal);

        Assert.Contains(_store.Refuse(_alice, new ListUsersRequest()).Code, (ErrorCode[])[ErrorCode.Unauthenticated, ErrorCode.Forbidden]);
    }

    [Fact]
    public void RootToken_RemovesTheLastAdministrator()
    {
        Remove(_store.Root, "delete-user");

        Assert.Empty(_store.AccessOf(1).Table.Credentials);
    }

    private object Remove(Caller caller, string removal) => removal switch
    {
        "delete-user" => _store.Execute(caller, new DeleteUserRequest("alice")),
        "put-user" => _store.Execute(caller, new PutUserRequest("alice", [], mustBeNew: false)),
        "change-user" => _store.Execute(caller, new ChangeUserRolesRequest("alice", [], ["of-alice"])),
        "put-role" => _store.Execute(caller, new PutRoleRequest(new("of-alice"), mustBeNew: false)),
        "revoke-rights" => _store.Execute(caller, new RevokeRightsRequest(new("of-alice") { Rights = StoreRights.Admin })),
        _ => _store.Execute(caller, new DeleteCredentialRequest(_alice.Credential!.Id)),
    };
}
