using System.Text;
using OrleansStore.Etcd.Calls;
using OrleansStore.Etcd.Protocol;
using OrleansStore.Service.Access.Changes;
using OrleansStore.Service.Access.Tables;

namespace OrleansStore.Etcd.Users;

/// <summary>Serves etcd's calls for users, which are the users of the store.</summary>
internal static class UserHandler
{
    public static async ValueTask<AuthUserAddResponse> AddAsync(EtcdCall call, AuthUserAddRequest request)
    {
        var name = request.Name.Length > 0 ? Names.StoredUser(request.Name) : throw EtcdErrors.Invalid("The new user needs a name.");
        var password = request.Options is { NoPassword: true } ? null : await DeriveAsync(call, request.Password, request.HashedPassword);
        var header = await call.ChangeTableAsync($"user {name}", (table, now) =>
        {
            var ((user, _), writes) = table.FindUser(name) is null
                ? UserChanges.Put(table, name, [], mustBeNew: true)
                : throw new StoreException(ErrorCode.PreconditionFailed, "etcdserver: user name already exists");
            return password is null ? writes : writes.AddRange(CredentialChanges.SetPassword(table, user, password, now).Writes);
        });
        return new() { Header = header };
    }

    public static async ValueTask<AuthUserChangePasswordResponse> ChangePasswordAsync(EtcdCall call, AuthUserChangePasswordRequest request)
    {
        var password = await DeriveAsync(call, request.Password, request.HashedPassword);
        var header = await call.ChangeTableAsync(
            $"user {Names.StoredUser(request.Name)}",
            (table, now) => CredentialChanges.SetPassword(table, Names.FindUser(table, request.Name), password, now).Writes);
        return new() { Header = header };
    }

    public static ValueTask<AuthUserGetResponse> GetAsync(EtcdCall call, AuthUserGetRequest request) => call.ReadOwnAsync(
        user => user.Name == Names.StoredUser(request.Name),
        table => new AuthUserGetResponse
        {
            Header = call.Header(Revision.None),
            Roles = { Names.FindUser(table, request.Name).Roles.Select(role => Names.ShownRole(table, role)).Order(StringComparer.Ordinal) },
        });

    /// <summary>Lists the users. The anonymous user is left out unless it has a role.</summary>
    public static ValueTask<AuthUserListResponse> ListAsync(EtcdCall call, AuthUserListRequest _) => call.ReadTableAsync(table =>
    {
        var names = table.Users.Where(static user => user.Id != 0 || !user.Roles.IsEmpty).Select(static user => Names.ShownUser(user.Name));
        return new AuthUserListResponse { Header = call.Header(Revision.None), Users = { names.Order(StringComparer.Ordinal) } };
    });

    public static async ValueTask<AuthUserDeleteResponse> DeleteAsync(EtcdCall call, AuthUserDeleteRequest request) => new()
    {
        Header = await call.ChangeTableAsync(
            $"user {Names.StoredUser(request.Name)}", (table, _) => UserChanges.Delete(table, Names.FindUser(table, request.Name).Name).Writes),
    };

    public static async ValueTask<AuthUserGrantRoleResponse> GrantAsync(EtcdCall call, AuthUserGrantRoleRequest request) => new()
    {
        Header = await call.ChangeTableAsync(
            $"user {Names.StoredUser(request.User)}: role {request.Role}",
            (table, _) => UserChanges.ChangeRoles(table, Names.FindUser(table, request.User).Name, [Names.FindRole(table, request.Role).Name], []).Writes),
    };

    public static async ValueTask<AuthUserRevokeRoleResponse> RevokeAsync(EtcdCall call, AuthUserRevokeRoleRequest request) => new()
    {
        Header = await call.ChangeTableAsync($"user {Names.StoredUser(request.Name)}: role {request.Role}", (table, _) =>
        {
            var (user, role) = (Names.FindUser(table, request.Name), Names.StoredRole(table, request.Role));
            return user.Roles.Contains(role)
                ? UserChanges.ChangeRoles(table, user.Name, [], [role]).Writes
                : throw new StoreException(ErrorCode.NotFound, "etcdserver: role is not granted to the user");
        }),
    };

    private static async ValueTask<PasswordToken> DeriveAsync(EtcdCall call, string password, string hashed)
    {
        // The derivation is slow, so other callers are refused before it.
        await call.RequireAdministratorAsync();
        if (hashed.Length > 0)
        {
            throw EtcdErrors.Unimplemented("hashedPassword. Send the password itself, or use `ostore access token create`");
        }

        return Encoding.UTF8.GetByteCount(password) is > 0 and <= PasswordToken.MaxPasswordBytes && !AccessTokens.IsToken(password)
            ? PasswordToken.Derive(password)
            : throw EtcdErrors.Invalid($"A password must have 1 to {PasswordToken.MaxPasswordBytes} bytes, and must not be a token of the store.");
    }
}
