using System.Collections.Immutable;
using OrleansStore.Service.Access.Tables;
using static OrleansStore.Service.Access.Changes.AccessValidation;

namespace OrleansStore.Service.Access.Changes;

/// <summary>Plans the changes of users.</summary>
internal static class UserChanges
{
    /// <summary>Creates a user, or replaces its roles.</summary>
    public static TableChange<(AccessUser User, bool IsNew)> Put(AccessTable table, string name, ImmutableArray<string> roles, bool mustBeNew)
    {
        CheckName("user", name);
        if (name == AccessUser.RootName)
        {
            throw Invalid($"The name '{name}' is reserved for the root token. Choose another name.");
        }

        var existing = table.FindUser(name);
        if (mustBeNew && existing is not null)
        {
            throw new StoreException(ErrorCode.PreconditionFailed, $"The user '{name}' already exists. Nothing changed.");
        }

        roles = [.. roles.Distinct().Order(StringComparer.Ordinal)];
        CheckCount(roles.Length, AccessLimits.MaxRolesPerUser, "roles of a user");
        CheckCount(table.UserCount + (existing is null ? 1 : 0), AccessLimits.MaxUsers, "users");
        foreach (var role in roles)
        {
            RoleChanges.Find(table, role);
        }

        var user = new AccessUser(name) { Id = existing?.Id ?? RandomIds.NewUserId(), Roles = roles };
        return new((user, existing is null), [AccessRecords.Put(user)]);
    }

    /// <summary>Adds roles to a user and removes others, which the user must have.</summary>
    public static TableChange<(AccessUser User, bool IsNew)> ChangeRoles(
        AccessTable table, string name, ImmutableArray<string> added, ImmutableArray<string> removed)
    {
        var user = Find(table, name);
        if (removed.FirstOrDefault(role => !user.Roles.Contains(role)) is { } missing)
        {
            CheckName("role", missing);
            throw new StoreException(ErrorCode.NotFound, $"The user '{name}' does not have the role '{missing}'. Nothing changed.");
        }

        return Put(table, name, [.. user.Roles.Except(removed), .. added], mustBeNew: false);
    }

    /// <summary>Deletes a user with all its credentials.</summary>
    public static TableChange<bool> Delete(AccessTable table, string name)
    {
        var user = Find(table, name);
        if (name == AccessUser.AnonymousName)
        {
            throw Invalid($"The user '{name}' is built in, and cannot be deleted. Remove its roles instead.");
        }

        return new(true, [AccessRecords.Delete(user), .. table.CredentialsOf(user.Id).Select(AccessRecords.Delete)]);
    }

    public static AccessUser Find(AccessTable table, string name)
    {
        CheckName("user", name);
        return table.FindUser(name) ?? throw new StoreException(ErrorCode.NotFound, $"The store has no user '{name}'.");
    }
}
