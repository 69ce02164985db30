using OrleansStore.Placement;
using OrleansStore.Service.Access.Tables;

namespace OrleansStore.Service.Access.Changes;

/// <summary>Checks the arguments of changes. Unless it says otherwise, a method throws <see cref="ErrorCode.BadRequest"/>.</summary>
internal static class AccessValidation
{
    public static void CheckName(string noun, string? name)
    {
        if (name is not { Length: >= 1 and <= AccessLimits.MaxNameLength }
            || !char.IsAsciiLetterOrDigit(name[0])
            || !name.All(static character => char.IsAsciiLetterOrDigit(character) || character is '-' or '_' or '.' or '@'))
        {
            throw Invalid(
                $"The name of a {noun} must have 1 to {AccessLimits.MaxNameLength} ASCII letters, digits and the characters -_.@, " +
                "and start with a letter or digit.");
        }
    }

    public static void CheckText(string noun, string? text)
    {
        if (text is { Length: 0 or > AccessLimits.MaxTextLength } || text?.Any(char.IsControl) == true)
        {
            throw Invalid($"The {noun} must have 1 to {AccessLimits.MaxTextLength} characters, and no control characters.");
        }
    }

    public static void CheckRights(AccessRole role)
    {
        CheckCount(role.Rules.Length, AccessLimits.MaxRulesPerRole, "rules in a role");
        if ((role.Rights & ~Grants.AllStoreRights) != 0)
        {
            throw Invalid("The rights for the store are monitor, operate, backup, impersonate and admin.");
        }

        foreach (var rule in role.Rules)
        {
            if (rule.Keyspace != AccessRule.AnyKeyspace && !Keyspace.IsName(rule.Keyspace))
            {
                throw Invalid($"The keyspace of a rule must be a valid keyspace name, or {AccessRule.AnyKeyspace} for all keyspaces.");
            }

            if (rule.Rights == KeyRights.None || (rule.Rights & ~Grants.AllKeyRights) != 0)
            {
                throw Invalid("A rule must grant at least one of the rights read, write, lock and enqueue.");
            }

            CheckCount(rule.Prefix.Length, StoreLimits.MaxKeyBytes, "bytes in the prefix of a rule");
        }
    }

    public static void CheckCount(int count, int limit, string what)
    {
        if (count > limit)
        {
            throw Invalid($"There can be at most {limit} {what}, but there would be {count}. Nothing changed.");
        }
    }

    /// <summary>Refuses a table that grows beyond its share of the memory, with <see cref="ErrorCode.QuotaExceeded"/>.</summary>
    public static void CheckMemory(AccessTable present, AccessTable next, MemoryPlan memory)
    {
        if (next.MemoryBytes > Math.Max(present.MemoryBytes, memory.AccessBytes))
        {
            throw new StoreException(
                ErrorCode.QuotaExceeded,
                $"The users, roles, credentials and logins would take more than their {memory.AccessBytes >> 20} MiB of memory. Nothing changed. "
                    + "Delete some of them, or give the silos more memory.");
        }
    }

    public static StoreException Invalid(string message) => new(ErrorCode.BadRequest, message);
}
