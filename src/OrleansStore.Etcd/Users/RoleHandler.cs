using OrleansStore.Etcd.Calls;
using OrleansStore.Etcd.Protocol;
using OrleansStore.Service.Access.Changes;
using OrleansStore.Service.Access.Tables;

namespace OrleansStore.Etcd.Users;

/// <summary>Serves etcd's calls for roles, which are the roles of the store.</summary>
internal static class RoleHandler
{
    // The same transaction deletes the role and writes the version of the table.
    private const int MaxUsersOfDeletedRole = StoreLimits.MaxOperations - 2;

    /// <summary>Creates a role. Scripts for etcd create the role <c>root</c>, which is built in here, so that succeeds without a change.</summary>
    public static async ValueTask<AuthRoleAddResponse> AddAsync(EtcdCall call, AuthRoleAddRequest request) => new()
    {
        Header = await call.ChangeTableAsync($"role {request.Name}", (table, _) => request.Name switch
        {
            AccessRole.AdminName => throw Names.ReservedRole(),
            var name when table.FindRole(name) is not null => throw new StoreException(ErrorCode.PreconditionFailed, "etcdserver: role name already exists"),
            Names.Root => [],
            var name => RoleChanges.Put(table, new AccessRole(name), mustBeNew: true).Writes,
        }),
    };

    public static ValueTask<AuthRoleGetResponse> GetAsync(EtcdCall call, AuthRoleGetRequest request) => call.ReadOwnAsync(
        user => user.Roles.Contains(request.Role),
        table => new AuthRoleGetResponse
        {
            Header = call.Header(Revision.None),
            Perm = { Permissions.Of(Names.FindRole(table, request.Role), call.Front.Keyspace.Name) },
        });

    /// <summary>Lists the roles, except the built-in one.</summary>
    public static ValueTask<AuthRoleListResponse> ListAsync(EtcdCall call, AuthRoleListRequest _) => call.ReadTableAsync(table => new AuthRoleListResponse
    {
        Header = call.Header(Revision.None),
        Roles = { table.Roles.Select(static role => role.Name).Where(static name => name != AccessRole.AdminName).Order(StringComparer.Ordinal) },
    });

    /// <summary>Deletes a role, and removes it from its users in the same change.</summary>
    public static async ValueTask<AuthRoleDeleteResponse> DeleteAsync(EtcdCall call, AuthRoleDeleteRequest request) => new()
    {
        Header = await call.ChangeTableAsync($"role {request.Role}", (table, _) =>
        {
            var role = FindChangeable(table, request.Role);
            var users = table.Users.Where(user => user.Roles.Contains(role.Name)).ToList();
            AccessValidation.CheckCount(users.Count, MaxUsersOfDeletedRole, "users that lose a role by its deletion");
            return [AccessRecords.Delete(role), .. users.Select(user => AccessRecords.Put(user with { Roles = user.Roles.Remove(role.Name) }))];
        }),
    };

    public static async ValueTask<AuthRoleGrantPermissionResponse> GrantAsync(EtcdCall call, AuthRoleGrantPermissionRequest request)
    {
        var permission = request.Perm ?? throw EtcdErrors.Invalid("etcdserver: permission not given");
        var rule = new AccessRule(call.Front.Keyspace.Name, Permissions.PrefixOf(permission.Key, permission.RangeEnd), Permissions.RightsOf(permission));
        return new() { Header = await SetAsync(call, request.Name, rule) };
    }

    public static async ValueTask<AuthRoleRevokePermissionResponse> RevokeAsync(EtcdCall call, AuthRoleRevokePermissionRequest request)
    {
        var rule = new AccessRule(call.Front.Keyspace.Name, Permissions.PrefixOf(request.Key, request.RangeEnd), KeyRights.None);
        return new() { Header = await SetAsync(call, request.Role, rule) };
    }

    private static ValueTask<ResponseHeader> SetAsync(EtcdCall call, string name, AccessRule rule)
    {
        var keys = rule.Prefix.IsEmpty ? "all keys" : $"prefix {KeyDisplay.Format(new StoreKey(NamespaceId.Default, rule.Prefix))}";
        return call.ChangeTableAsync(
            $"role {name}: [{rule.Rights}] in {rule.Keyspace} on {keys}",
            (table, _) => rule.Rights == Permissions.ReadWrite && Names.FindRole(table, name).Name == AccessRole.AdminName
                ? []
                : RoleChanges.Put(table, Permissions.Set(FindChangeable(table, name), rule), mustBeNew: false).Writes);
    }

    private static AccessRole FindChangeable(AccessTable table, string name) => Names.FindRole(table, name) is { Name: not AccessRole.AdminName } role
        ? role
        : throw AccessValidation.Invalid($"The role '{name}' is built in, and cannot be restricted or deleted.");
}
