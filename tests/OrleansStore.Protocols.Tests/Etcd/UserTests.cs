using Etcdserverpb;
using Grpc.Core;
using OrleansStore.Etcd.Tests.Support;
using OrleansStore.Service.Access.Tables;
using static OrleansStore.Etcd.Tests.Support.Connection;
using PermissionType = Authpb.Permission.Types.Type;

namespace OrleansStore.Etcd.Tests;

[Trait("Category", "Integration")]
public sealed class UserTests(EtcdFixture store) : IClassFixture<EtcdFixture>, IDisposable
{
    private readonly Connection _root = store.Connect(store.RootToken);
    private readonly string _name = store.NewName();

    private Auth.AuthClient Admin => new(_root.Channel);

    public void Dispose() => _root.Dispose();

    // The expected token was computed with Python's hashlib.
    [Fact]
    public void TokenOfAPassword_NeverChanges() =>
        Assert.Equal("zVnIGtVpduQMAczBcAbG1YW3sVpPhPPHM-bSLBBYfEk", PasswordToken.Derive("pässword", new byte[32]).Token[AccessTokens.Prefix.Length..]);

    [Fact]
    public async Task OpenStore_LetsOnlyAdministratorsManageUsers()
    {
        using var stranger = store.Connect();
        var auth = new Auth.AuthClient(stranger.Channel);

        var adding = auth.UserAddAsync(new() { Name = _name, Password = "secret" }).ResponseAsync;
        await RefusedAsync(StatusCode.PermissionDenied, "etcdserver: permission denied: only administrators", adding);
        await RefusedAsync(StatusCode.FailedPrecondition, "etcdserver: authentication is not enabled", LogInAsync(_name, "secret"));
        using var root = await LogInAsync("root", store.RootToken);
        Assert.DoesNotContain(_name, (await new Auth.AuthClient(root.Channel).UserListAsync(new())).Users);
    }

    [Fact, Trait("Category", "Slow")]
    public async Task SetupOfEtcd_ClosesTheStore_AndANewPasswordEndsTheOldOne()
    {
        await Admin.UserAddAsync(new() { Name = "root", Password = "first secret" });
        await Admin.RoleAddAsync(new() { Name = "root" });
        await Admin.UserGrantRoleAsync(new() { User = "root", Role = "root" });
        await Admin.AuthEnableAsync(new());
        using Connection first = await LogInAsync("root", "first secret"), stranger = store.Connect();
        await first.PutAsync("a");
        await RefusedAsync(StatusCode.InvalidArgument, "etcdserver: user name is empty", stranger.PutAsync("a"));

        await Admin.UserChangePasswordAsync(new() { Name = "root", Password = "second secret" });

        await RefusedAsync(StatusCode.Unauthenticated, "etcdserver: invalid auth token", first.PutAsync("a"));
        await RefusedAsync(StatusCode.InvalidArgument, "etcdserver: authentication failed", LogInAsync("root", "first secret"));
        using var second = await LogInAsync("root", "second secret");
        await new Auth.AuthClient(second.Channel).AuthDisableAsync(new());
        await stranger.PutAsync("a");
        Assert.Equal(["root"], (await Admin.UserGetAsync(new() { Name = "root" })).Roles);
        Assert.Single(await store.Administrator.Access.ListCredentialsAsync("root@etcd"));
        await Until.TrueAsync("the change is logged", async () => (await store.ReadAuditLogAsync()).Contains("UserChangePassword", StringComparison.Ordinal));
        Assert.DoesNotContain("secret", await store.ReadAuditLogAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Grant_ReplacesThePermissionOfItsPrefix_AndLeavesOtherRulesAlone()
    {
        AccessRule[] others = [AccessRule.Of("a/", KeyRights.Write), AccessRule.Of("b/", KeyRights.Read, "*"), AccessRule.Of("a/", KeyRights.Lock, "etcd")];
        await store.Administrator.Access.PutRoleAsync(new(_name) { Rules = [.. others] });

        await GrantAsync(PermissionType.Readwrite, "a/", "a0");
        await GrantAsync(PermissionType.Read, "a/", "a0");
        var shown = (await Admin.RoleGetAsync(new() { Role = _name })).Perm;
        await RevokeAsync("a/", "a0");

        Assert.Equal(["Read a/", "Read b/"], shown.Select(each => $"{each.PermType} {each.Key.ToStringUtf8()}"));
        Assert.Equal(others, (await store.Administrator.Access.GetRoleAsync(_name))!.Rules);
        await RefusedAsync(StatusCode.FailedPrecondition, "etcdserver: permission is not granted to the role", RevokeAsync("a/", "a0"));
        await RefusedAsync(StatusCode.InvalidArgument, $"The role '{_name}' has this permission in all keyspaces", RevokeAsync("b/", "b0"));

        Task RevokeAsync(string key, string end) =>
            Admin.RoleRevokePermissionAsync(new() { Role = _name, Key = Bytes(key), RangeEnd = Bytes(end) }).ResponseAsync;
    }

    [Theory]
    [InlineData(PermissionType.Read, "a", "")]
    [InlineData(PermissionType.Read, "a", "c")]
    [InlineData(PermissionType.Read, "a", "\0")]
    [InlineData(PermissionType.Write, "a", "b")]
    public Task Permission_ThatNoRuleExpresses_IsRefused(PermissionType type, string key, string end) =>
        RefusedAsync(StatusCode.Unimplemented, "OrleansStore does not implement", GrantAsync(type, key, end));

    [Fact]
    public async Task DeletedRole_LeavesItsUsers_AndMistakesHaveTheTextsOfEtcd()
    {
        var user = new AuthUserAddRequest { Name = _name, Options = new() { NoPassword = true } };
        await Admin.UserAddAsync(user);
        await Admin.RoleAddAsync(new() { Name = _name });
        await Admin.UserGrantRoleAsync(new() { User = _name, Role = _name });
        await FailsAsync("user name already exists", Admin.UserAddAsync(user));
        await FailsAsync("role name already exists", Admin.RoleAddAsync(new() { Name = _name }));
        var reserved = Admin.UserGrantRoleAsync(new() { User = _name, Role = "admin" }).ResponseAsync;
        await RefusedAsync(StatusCode.InvalidArgument, "The role name admin is reserved", reserved);

        await Admin.RoleDeleteAsync(new() { Role = _name });

        await FailsAsync("role is not granted to the user", Admin.UserRevokeRoleAsync(new() { Name = _name, Role = _name }));
        await FailsAsync("role name not found", Admin.UserGrantRoleAsync(new() { User = _name, Role = _name }));
        await Admin.UserDeleteAsync(new() { Name = _name });
        await FailsAsync("user name not found", Admin.UserGetAsync(new() { Name = _name }));

        static Task FailsAsync<T>(string text, AsyncUnaryCall<T> call) =>
            RefusedAsync(StatusCode.FailedPrecondition, $"etcdserver: {text}", call.ResponseAsync);
    }

    private async Task GrantAsync(PermissionType type, string key, string end) =>
        await Admin.RoleGrantPermissionAsync(new() { Name = _name, Perm = new() { PermType = type, Key = Bytes(key), RangeEnd = Bytes(end) } });

    private async Task<Connection> LogInAsync(string user, string password)
    {
        using var stranger = store.Connect();
        return store.Connect((await new Auth.AuthClient(stranger.Channel).AuthenticateAsync(new() { Name = user, Password = password })).Token);
    }
}
