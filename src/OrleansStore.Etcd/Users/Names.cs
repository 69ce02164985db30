using OrleansStore.Service.Access.Tables;

namespace OrleansStore.Etcd.Users;

/// <summary>Maps the names of users and roles between etcd and the store. They are equal, except for etcd's user and role <c>root</c>.</summary>
internal static class Names
{
    public const string Root = "root";

    // The store reserves the name root for the root token.
    private const string StoredRootUser = "root@etcd";

    public static string StoredUser(string name) => name == Root ? StoredRootUser : name;

    public static string ShownUser(string stored) => stored == StoredRootUser ? Root : stored;

    /// <summary>Maps <c>root</c> to the built-in role. If the store has its own role of that name, that role is meant.</summary>
    public static string StoredRole(AccessTable table, string name) => name == Root && table.FindRole(Root) is null ? AccessRole.AdminName : name;

    public static string ShownRole(AccessTable table, string stored) => stored == StoredRole(table, Root) ? Root : stored;

    public static AccessUser FindUser(AccessTable table, string name) =>
        table.FindUser(StoredUser(name)) ?? throw new StoreException(ErrorCode.NotFound, "etcdserver: user name not found");

    /// <remarks>In etcd, <c>admin</c> is an ordinary name. A script that grants a limited role of that name must not create an administrator.</remarks>
    public static AccessRole FindRole(AccessTable table, string name) => name == AccessRole.AdminName
        ? throw ReservedRole()
        : table.FindRole(StoredRole(table, name)) ?? throw new StoreException(ErrorCode.NotFound, "etcdserver: role name not found");

    public static StoreException ReservedRole() =>
        new(ErrorCode.BadRequest, $"The role name {AccessRole.AdminName} is reserved. Use {Root} for all rights in the store, or choose another name.");
}
