using System.Collections.Immutable;
using OrleansStore.Service.Access.Tables;
using static OrleansStore.Service.Access.Changes.AccessValidation;

namespace OrleansStore.Service.Access.Changes;

/// <summary>Plans the changes of roles.</summary>
internal static class RoleChanges
{
    /// <summary>Creates a role, or replaces its rights.</summary>
    public static TableChange<(AccessRole Role, bool IsNew)> Put(AccessTable table, AccessRole role, bool mustBeNew)
    {
        CheckChangeable(role.Name);
        CheckRights(role);
        var isNew = table.FindRole(role.Name) is null;
        if (mustBeNew && !isNew)
        {
            throw new StoreException(ErrorCode.PreconditionFailed, $"The role '{role.Name}' already exists. Nothing changed.");
        }

        CheckCount(table.RoleCount + (isNew ? 1 : 0), AccessLimits.MaxRoles, "roles");
        var stored = role with { Rules = Merge(role.Rules) };
        return new((stored, isNew), [AccessRecords.Put(stored)]);
    }

    /// <summary>Adds rights to the role of the same name, and creates that role if it does not exist.</summary>
    public static TableChange<(AccessRole Role, bool IsNew)> Grant(AccessTable table, AccessRole rights)
    {
        CheckRights(rights);
        var role = table.FindRole(rights.Name) ?? new AccessRole(rights.Name);
        return Put(table, role with { Rights = role.Rights | rights.Rights, Rules = Merge([.. role.Rules, .. rights.Rules]) }, mustBeNew: false);
    }

    /// <summary>Removes rights from the role of the same name.</summary>
    /// <remarks>Each right must be in a rule with exactly that keyspace and prefix, or a typing error would leave the right in place unnoticed.</remarks>
    public static TableChange<(AccessRole Role, bool IsNew)> Revoke(AccessTable table, AccessRole rights)
    {
        CheckChangeable(rights.Name);
        CheckRights(rights);
        var role = Find(table, rights.Name);
        var revoked = Merge(rights.Rules);
        if (!role.Rights.HasFlag(rights.Rights) || !revoked.All(rule => RightsIn(role.Rules, rule).HasFlag(rule.Rights)))
        {
            throw new StoreException(
                ErrorCode.NotFound,
                $"The role '{role.Name}' does not have all of these rights. A revocation must name the keyspace, prefix and right of a rule exactly. " +
                "Nothing changed.");
        }

        var rules = role.Rules.Select(rule => rule with { Rights = rule.Rights & ~RightsIn(revoked, rule) }).Where(static rule => rule.Rights != 0);
        return Put(table, role with { Rights = role.Rights & ~rights.Rights, Rules = [.. rules] }, mustBeNew: false);
    }

    /// <summary>Deletes a role that no user has. If users kept its name, they would get the rights of a later role with that name.</summary>
    public static TableChange<bool> Delete(AccessTable table, string name)
    {
        CheckChangeable(name);
        var role = Find(table, name);
        var users = table.Users.Where(user => user.Roles.Contains(name)).Select(static user => user.Name).Order(StringComparer.Ordinal).ToList();
        if (users.Count > 0)
        {
            throw new StoreException(
                ErrorCode.PreconditionFailed,
                $"The role '{name}' is still in use by {string.Join(", ", users.Take(5))}{(users.Count > 5 ? $" and {users.Count - 5} more" : "")}. " +
                "Remove it from these users first.");
        }

        return new(true, [AccessRecords.Delete(role)]);
    }

    public static AccessRole Find(AccessTable table, string name)
    {
        CheckName("role", name);
        return table.FindRole(name) ?? throw new StoreException(ErrorCode.NotFound, $"The store has no role '{name}'.");
    }

    private static void CheckChangeable(string name)
    {
        CheckName("role", name);
        if (name == AccessRole.AdminName)
        {
            throw Invalid($"The role '{name}' is built in, and cannot be changed or deleted.");
        }
    }

    private static KeyRights RightsIn(ImmutableArray<AccessRule> rules, AccessRule keys) =>
        rules.Where(keys.HasKeysOf).Aggregate(KeyRights.None, static (sum, rule) => sum | rule.Rights);

    /// <summary>Combines the rules that have the same keyspace and prefix.</summary>
    private static ImmutableArray<AccessRule> Merge(ImmutableArray<AccessRule> rules) =>
        [.. rules.Select(rule => rule with { Rights = RightsIn(rules, rule) }).Distinct()];
}
