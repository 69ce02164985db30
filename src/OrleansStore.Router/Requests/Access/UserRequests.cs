using System.Collections.Immutable;
using OrleansStore.Service.Access.Changes;
using OrleansStore.Service.Access.Tables;

namespace OrleansStore.Service.Requests.Access;

/// <summary>Lists all users by name.</summary>
internal sealed class ListUsersRequest : TableRequest<ImmutableArray<AccessUser>>
{
    public override string OperationName => "list-users";

    protected override TableChange<ImmutableArray<AccessUser>> Plan(AccessTable table, WallTime now) =>
        new([.. table.Users], []);
}

/// <summary>Returns one user.</summary>
internal sealed class GetUserRequest(string name) : TableRequest<AccessUser>
{
    public override string OperationName => "get-user";

    protected override TableChange<AccessUser> Plan(AccessTable table, WallTime now) => new(UserChanges.Find(table, name), []);
}

/// <inheritdoc cref="UserChanges.Put"/>
internal sealed class PutUserRequest(string name, ImmutableArray<string> roles, bool mustBeNew) : TableRequest<(AccessUser User, bool IsNew)>
{
    public override string OperationName => "put-user";

    public override string ChangeDescription => $"user {name}: roles [{string.Join(", ", roles)}]";

    protected override TableChange<(AccessUser User, bool IsNew)> Plan(AccessTable table, WallTime now) => UserChanges.Put(table, name, roles, mustBeNew);
}

/// <inheritdoc cref="UserChanges.ChangeRoles"/>
internal sealed class ChangeUserRolesRequest(string name, ImmutableArray<string> added, ImmutableArray<string> removed)
    : TableRequest<(AccessUser User, bool IsNew)>
{
    public override string OperationName => "change-user";

    public override string ChangeDescription => $"user {name}: add roles [{string.Join(", ", added)}], remove roles [{string.Join(", ", removed)}]";

    protected override TableChange<(AccessUser User, bool IsNew)> Plan(AccessTable table, WallTime now) => UserChanges.ChangeRoles(table, name, added, removed);
}

/// <inheritdoc cref="UserChanges.Delete"/>
internal sealed class DeleteUserRequest(string name) : TableRequest<bool>
{
    public override string OperationName => "delete-user";

    public override string ChangeDescription => $"user {name}";

    protected override TableChange<bool> Plan(AccessTable table, WallTime now) => UserChanges.Delete(table, name);
}
