using System.Text;
using OrleansStore.Service.Access;
using OrleansStore.Service.Access.Changes;

namespace OrleansStore.Service.Tests.Access;

[Trait("Category", "Unit")]
public sealed class TableChangeTests
{
    private static readonly WallTime Now = new(1_000_000);

    private readonly StoredTable _stored = new();

    public TableChangeTests()
    {
        _stored.Apply(table => RoleChanges.Grant(table, Writer(KeyRights.Write)));
        _stored.Apply(table => UserChanges.Put(table, "app", ["writer"], mustBeNew: true));
    }

    [Theory]
    [InlineData("")]
    [InlineData("root")]
    [InlineData("a b")]
    [InlineData("a/b")]
    [InlineData("-a")]
    [InlineData("a\n")]
    [InlineData("ädmin")]
    public void InvalidUserName_IsRefused(string name) =>
        Assert.Equal(ErrorCode.BadRequest, _stored.Refusal(table => UserChanges.Put(table, name, [], mustBeNew: false)));

    [Fact]
    public void BuiltInUserAndRole_CannotBeDeleted_AndAnonymousHasNoCredential()
    {
        Assert.Equal(ErrorCode.BadRequest, _stored.Refusal(table => UserChanges.Delete(table, "anonymous")));
        Assert.Equal(ErrorCode.BadRequest, _stored.Refusal(table => RoleChanges.Delete(table, "admin")));
        Assert.Equal(ErrorCode.BadRequest, _stored.Refusal(table => RoleChanges.Put(table, new AccessRole("admin"), mustBeNew: false)));
        Assert.Equal(ErrorCode.BadRequest, _stored.Refusal(table => CredentialChanges.Create(table, new("anonymous"), Now)));
    }

    [Fact]
    public void UserThatIsCreatedAgain_HasANewId_AndNoneOfTheOldCredentials()
    {
        var id = _stored.Table.FindUser("app")!.Id;
        var token = Create(new("app")).Token!;
        Assert.Equal(id, _stored.Apply(table => UserChanges.Put(table, "app", [], mustBeNew: false)).User.Id);

        _stored.Apply(table => UserChanges.Delete(table, "app"));
        var (again, isNew) = _stored.Apply(table => UserChanges.Put(table, "app", [], mustBeNew: true));

        Assert.True(isNew);
        Assert.NotEqual(id, again.Id);
        Assert.Null(_stored.Table.FindToken(TokenHash.Of(token)));
    }

    [Fact]
    public void Role_MustExistToBeAssigned_AndBeUnusedToBeDeleted()
    {
        Assert.Equal(ErrorCode.NotFound, _stored.Refusal(table => UserChanges.ChangeRoles(table, "app", ["missing"], [])));
        Assert.Equal(ErrorCode.NotFound, _stored.Refusal(table => UserChanges.ChangeRoles(table, "app", [], ["admin"])));
        Assert.Equal(ErrorCode.PreconditionFailed, _stored.Refusal(table => RoleChanges.Delete(table, "writer")));

        _stored.Apply(table => UserChanges.ChangeRoles(table, "app", [], ["writer"]));
        _stored.Apply(table => RoleChanges.Delete(table, "writer"));

        Assert.Null(_stored.Table.FindRole("writer"));
    }

    [Fact]
    public void GrantAndRevoke_ChangeOneRule_AndARevocationThatMatchesNothingFails()
    {
        var granted = _stored.Apply(table => RoleChanges.Grant(table, Writer(KeyRights.Lock))).Role;
        Assert.Equal(KeyRights.Write | KeyRights.Lock, Assert.Single(granted.Rules).Rights);

        Assert.Equal(ErrorCode.NotFound, _stored.Refusal(table => RoleChanges.Revoke(table, Writer(KeyRights.Write, "app/secret/"))));
        Assert.Equal(ErrorCode.NotFound, _stored.Refusal(table => RoleChanges.Revoke(table, Writer(KeyRights.Read))));
        Assert.Equal(KeyRights.Lock, Assert.Single(_stored.Apply(table => RoleChanges.Revoke(table, Writer(KeyRights.Write))).Role.Rules).Rights);
        Assert.Empty(_stored.Apply(table => RoleChanges.Revoke(table, Writer(KeyRights.Lock))).Role.Rules);
    }

    [Fact]
    public void Token_IsNeverStored()
    {
        var token = Create(new("app")).Token!;

        Assert.NotNull(_stored.Table.FindToken(TokenHash.Of(token)));
        Assert.All(_stored.Records, record => Assert.DoesNotContain(token[4..], Encoding.UTF8.GetString(record.Value.Span), StringComparison.Ordinal));
        var refusal = Assert.Throws<StoreException>(() => CredentialChanges.Delete(_stored.Table, token));
        Assert.DoesNotContain(token, refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Subject_BelongsToOneUser_AlsoAfterItsCredentialHasExpired()
    {
        _stored.Apply(table => UserChanges.Put(table, "other", [], mustBeNew: true));
        Create(new("app", CredentialKind.OpenId, "s-1", TimeSpan.FromSeconds(1)));
        var later = Now + TimeSpan.FromHours(1);

        Assert.Equal(
            ErrorCode.PreconditionFailed, _stored.Refusal(table => CredentialChanges.Create(table, new("other", CredentialKind.OpenId, "s-1"), later)));
        _stored.Apply(table => CredentialChanges.Create(table, new("app", CredentialKind.OpenId, "s-1"), later));

        Assert.Null(Assert.Single(_stored.Table.Credentials).Info.ExpiresAt);
    }

    [Fact]
    public void UserAtItsLimitsOfCredentialsAndLogins_CanStillBeDeletedInOneTransaction()
    {
        var issued = Enumerable.Range(0, AccessLimits.MaxCredentialsPerUser).Select(_ => Create(new("app"))).ToList();
        var logins = Enumerable.Range(0, AccessLimits.MaxLoginsPerUser + 2).Select(i => Login(issued[0], Now + TimeSpan.FromSeconds(i))).ToList();

        Assert.Equal(ErrorCode.BadRequest, _stored.Refusal(table => CredentialChanges.Create(table, new("app"), Now)));
        Assert.Equal(logins[2..], logins.Where(login => _stored.Table.FindCredential(login.Credential.Id) is not null));
        _stored.Apply(table => UserChanges.Delete(table, "app"));
        Assert.Single(_stored.Records);
    }

    [Fact]
    public void Login_NeverOutlivesItsCredential()
    {
        var parent = Create(new("app", TimeToLive: TimeSpan.FromMinutes(5)));

        Assert.Equal(parent.Credential.ExpiresAt, Login(parent, Now).Credential.ExpiresAt);
        _stored.Apply(table => CredentialChanges.Delete(table, parent.Credential.Id));
        Assert.Empty(_stored.Table.Credentials);
    }

    private static AccessRole Writer(KeyRights rights, string prefix = "app/") => new("writer") { Rules = [AccessRule.Of(prefix, rights)] };

    private IssuedCredential Create(CredentialSpec spec) => _stored.Apply(table => CredentialChanges.Create(table, spec, Now));

    private IssuedCredential Login(IssuedCredential with, WallTime now) => _stored.Apply(
        table => CredentialChanges.Login(table, Caller.Of(table, table.FindUser("app")!, with.Credential, with.Credential.ExpiresAt), now));
}
