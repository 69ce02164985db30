using System.Collections.Immutable;
using OrleansStore.Service.Access.Changes;
using OrleansStore.Service.Access.Tables;

namespace OrleansStore.Service.Requests.Access;

/// <summary>Lists all roles by name.</summary>
internal sealed class ListRolesRequest : TableRequest<ImmutableArray<AccessRole>>
{
    public override string OperationName => "list-roles";

    protected override TableChange<ImmutableArray<AccessRole>> Plan(AccessTable table, WallTime now) =>
        new([.. table.Roles], []);
}

/// <summary>Returns one role.</summary>
internal sealed class GetRoleRequest(string name) : TableRequest<AccessRole>
{
    public override string OperationName => "get-role";

    protected override TableChange<AccessRole> Plan(AccessTable table, WallTime now) => new(RoleChanges.Find(table, name), []);
}

/// <summary>Changes the rights of a role.</summary>
internal abstract class RoleChangeRequest(AccessRole role) : TableRequest<(AccessRole Role, bool IsNew)>
{
    public sealed override string ChangeDescription =>
        $"role {Role.Name}: {string.Join("; ", Role.Rules.Select(Describe).Prepend($"store rights [{Role.Rights}]"))}";

    protected AccessRole Role { get; } = role;

    private static string Describe(AccessRule rule) => $"[{rule.Rights}] in {rule.Keyspace} on " + (rule.Prefix.Length is 0 or > StoreLimits.MaxKeyBytes
        ? $"a prefix of {rule.Prefix.Length} bytes"
        : $"prefix {KeyDisplay.Format(new StoreKey(NamespaceId.Default, rule.Prefix))}");
}

/// <inheritdoc cref="RoleChanges.Put"/>
internal sealed class PutRoleRequest(AccessRole role, bool mustBeNew) : RoleChangeRequest(role)
{
    public override string OperationName => "put-role";

    protected override TableChange<(AccessRole Role, bool IsNew)> Plan(AccessTable table, WallTime now) => RoleChanges.Put(table, Role, mustBeNew);
}

/// <inheritdoc cref="RoleChanges.Grant"/>
internal sealed class GrantRightsRequest(AccessRole rights) : RoleChangeRequest(rights)
{
    public override string OperationName => "grant-rights";

    protected override TableChange<(AccessRole Role, bool IsNew)> Plan(AccessTable table, WallTime now) => RoleChanges.Grant(table, Role);
}

/// <inheritdoc cref="RoleChanges.Revoke"/>
internal sealed class RevokeRightsRequest(AccessRole rights) : RoleChangeRequest(rights)
{
    public override string OperationName => "revoke-rights";

    protected override TableChange<(AccessRole Role, bool IsNew)> Plan(AccessTable table, WallTime now) => RoleChanges.Revoke(table, Role);
}

/// <inheritdoc cref="RoleChanges.Delete"/>
internal sealed class DeleteRoleRequest(string name) : TableRequest<bool>
{
    public override string OperationName => "delete-role";

    public override string ChangeDescription => $"role {name}";

    protected override TableChange<bool> Plan(AccessTable table, WallTime now) => RoleChanges.Delete(table, name);
}
