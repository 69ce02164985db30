using Google.Protobuf;
using OrleansStore.Etcd.Protocol;
using OrleansStore.Service.Access.Changes;
using PermissionType = OrleansStore.Etcd.Protocol.Permission.Types.Type;

namespace OrleansStore.Etcd.Users;

/// <summary>Converts between etcd's permissions and the rules of a role. A permission that no rule expresses exactly is refused, never widened.</summary>
internal static class Permissions
{
    public const KeyRights ReadWrite = KeyRights.Read | KeyRights.Write;

    /// <summary>Returns all that a role may read or write in a keyspace, including its rights for the whole store.</summary>
    public static IEnumerable<Permission> Of(AccessRole role, string keyspace) => role.Rules.Where(rule => rule.Keyspace == keyspace).Concat(Everywhere(role))
        .Where(static rule => (rule.Rights & ReadWrite) != 0)
        .OrderBy(static rule => Convert.ToHexString(rule.Prefix.Span), StringComparer.Ordinal)
        .Select(static rule => new Permission
        {
            PermType = rule.Rights.HasFlag(KeyRights.Write) ? PermissionType.Readwrite : PermissionType.Read,
            Key = BoundOf(rule.Prefix),
            RangeEnd = EndOf(rule.Prefix),
        });

    /// <exception cref="Grpc.Core.RpcException">The range is not that of a prefix.</exception>
    public static ReadOnlyMemory<byte> PrefixOf(ByteString key, ByteString end) =>
        key.Span is [] or [0] && end == Translation.NoBound ? ReadOnlyMemory<byte>.Empty
        : end == EndOf(Translation.KeyOf(key).Bytes) ? key.ToByteArray()
        : throw EtcdErrors.Unimplemented("permissions for a single key or an arbitrary range. Name a prefix, with --prefix or `ostore access role grant`");

    /// <exception cref="Grpc.Core.RpcException">The store has no such right.</exception>
    public static KeyRights RightsOf(Permission permission) => permission.PermType switch
    {
        PermissionType.Read => KeyRights.Read,
        PermissionType.Readwrite => ReadWrite,
        _ => throw EtcdErrors.Unimplemented("a permission to write without reading. Grant readwrite"),
    };

    /// <summary>Replaces the rights to read and write one prefix, as etcd does. A rule without rights revokes them. The right to lock stays.</summary>
    /// <exception cref="StoreException">There is nothing to revoke, or the role would keep more rights on that prefix through all keyspaces.</exception>
    public static AccessRole Set(AccessRole role, AccessRule rule)
    {
        if (Everywhere(role).Any(wide => wide.Prefix.Span.SequenceEqual(rule.Prefix.Span) && (wide.Rights & ReadWrite & ~rule.Rights) != 0))
        {
            throw AccessValidation.Invalid($"The role '{role.Name}' has this permission in all keyspaces. Remove it with `ostore access role revoke`.");
        }

        var before = role.Rules.FirstOrDefault(rule.HasKeysOf)?.Rights ?? KeyRights.None;
        if (((before | rule.Rights) & ReadWrite) == 0)
        {
            throw new StoreException(ErrorCode.NotFound, "etcdserver: permission is not granted to the role");
        }

        var (others, after) = (role.Rules.RemoveAll(rule.HasKeysOf), (before & ~ReadWrite) | rule.Rights);
        return role with { Rules = after == KeyRights.None ? others : others.Add(rule with { Rights = after }) };
    }

    private static IEnumerable<AccessRule> Everywhere(AccessRole role)
    {
        var implied = role.Rights.HasFlag(StoreRights.Admin) ? ReadWrite : role.Rights.HasFlag(StoreRights.Backup) ? KeyRights.Read : KeyRights.None;
        return role.Rules.Where(static rule => rule.Keyspace == AccessRule.AnyKeyspace).Append(new AccessRule(AccessRule.AnyKeyspace, default, implied));
    }

    private static ByteString EndOf(ReadOnlyMemory<byte> prefix) => BoundOf(KeyRange.Of(NamespaceId.Default, prefix).End);

    private static ByteString BoundOf(ReadOnlyMemory<byte> bound) => bound.IsEmpty ? Translation.NoBound : Translation.BytesOf(bound);
}
