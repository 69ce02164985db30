using System.Collections.Immutable;
using OrleansStore.Service.Access.Changes;
using OrleansStore.Service.Access.Tables;

namespace OrleansStore.Backup.Restores;

/// <summary>Plans which users, roles and credentials of a backup a store lacks. It never changes or removes one that the store has. Pure.</summary>
/// <param name="saved">The table in the backup.</param>
/// <param name="withCredentials">Whether to add credentials. The roles of the anonymous user count as one, because they also let a caller in.</param>
internal sealed class AccessMerge(AccessTable saved, bool withCredentials)
{
    // One operation of the transaction writes the version of the table.
    private const int MaxWrites = StoreLimits.MaxOperations - 1;
    private const int MaxWriteBytes = 1024 * 1024;
    private const int MaxNamesInNote = 10;

    /// <summary>Plans the next change: roles first, then users, then credentials. The result is false when nothing is missing.</summary>
    /// <exception cref="StoreException">The store would exceed a limit.</exception>
    public TableChange<bool> PlanNext(AccessTable present, WallTime now)
    {
        var bytes = 0;
        var writes = PlanAll(present, now)
            .TakeWhile((write, index) => index < MaxWrites && (bytes += write.Value.Length) - write.Value.Length < MaxWriteBytes)
            .ToImmutableArray();
        return new TableChange<bool>(!writes.IsEmpty, writes);
    }

    /// <summary>Checks that the whole merge fits, before a restore changes anything.</summary>
    /// <exception cref="StoreException">The table would exceed a limit.</exception>
    public void Check(AccessTable present, WallTime now, MemoryPlan memory) =>
        AccessValidation.CheckMemory(present, AccessRecords.Preview(present, PlanAll(present, now)), memory);

    /// <summary>Describes for the operator what the merge adds to a table, and what it leaves as it is.</summary>
    public IEnumerable<string> Describe(AccessTable present, WallTime now)
    {
        var (roles, users, credentials) = (MissingRoles(present).Count, MissingUsers(present).Count, MissingCredentials(present, now).Count);
        if (roles + users + credentials > 0)
        {
            yield return $"Added users: {users}, roles: {roles}, credentials: {credentials}."
                + (withCredentials ? " Revoke again the credentials that were revoked after the backup." : " The users need new credentials.");
        }

        var otherRoles = saved.Roles.Where(role => present.FindRole(role.Name) is { } own && !AreEqual(AccessRecords.Put(own), AccessRecords.Put(role)));
        if (List(otherRoles.Select(static role => role.Name)) is { } roleNames)
        {
            yield return $"These roles exist with other rights than in the backup, and keep them: {roleNames}.";
        }

        var otherUsers = saved.Users.Where(user =>
            user.Id != 0 && present.FindUser(user.Name) is { } own && !AreEqual(AccessRecords.Put(own), AccessRecords.Put(user)));
        if (List(otherUsers.Select(static user => user.Name)) is { } userNames)
        {
            yield return $"These users exist with other roles or another id than in the backup, and stay as they are: {userNames}.";
        }

        if (!withCredentials && !saved.Anonymous.Roles.IsEmpty && present.Anonymous.Roles.IsEmpty)
        {
            yield return $"The user {AccessUser.AnonymousName} did not get its roles back: {List(saved.Anonymous.Roles)}.";
        }
    }

    private static bool AreEqual(Operation left, Operation right) => left.Value.Span.SequenceEqual(right.Value.Span);

    private static string? List(IEnumerable<string> names) => names.Order(StringComparer.Ordinal).ToList() is { Count: > 0 } all
        ? string.Join(", ", all.Take(MaxNamesInNote)) + (all.Count > MaxNamesInNote ? $" and {all.Count - MaxNamesInNote} more" : string.Empty)
        : null;

    private IEnumerable<Operation> PlanAll(AccessTable present, WallTime now)
    {
        var (roles, users, credentials) = (MissingRoles(present), MissingUsers(present), MissingCredentials(present, now));
        AccessValidation.CheckCount(present.RoleCount + roles.Count, AccessLimits.MaxRoles, "roles");
        AccessValidation.CheckCount(present.UserCount + users.Count(static user => user.Id != 0), AccessLimits.MaxUsers, "users");
        AccessValidation.CheckCount(present.CredentialCount + credentials.Count, AccessLimits.MaxCredentials, "credentials");
        return roles.Select(AccessRecords.Put).Concat(users.Select(AccessRecords.Put)).Concat(credentials.Select(AccessRecords.Put));
    }

    private List<AccessRole> MissingRoles(AccessTable present) =>
        [.. saved.Roles.Where(role => present.FindRole(role.Name) is null).OrderBy(static role => role.Name, StringComparer.Ordinal)];

    private List<AccessUser> MissingUsers(AccessTable present) =>
    [
        .. saved.Users
            .Where(user => user.Id == 0
                ? withCredentials && !user.Roles.IsEmpty && present.Anonymous.Roles.IsEmpty
                : present.FindUser(user.Name) is null && present.FindUser(user.Id) is null)
            .OrderBy(static user => user.Name, StringComparer.Ordinal),
    ];

    // A credential never goes to another user that has the same name.
    private List<StoredCredential> MissingCredentials(AccessTable present, WallTime now) =>
    [
        .. saved.Credentials
            .Where(each => withCredentials && !each.IsLogin && !each.IsExpired(now) && present.FindCredential(each.Info.Id) is null
                && (present.FindUser(each.Info.User)?.Id ?? each.UserId) == each.UserId
                && (each.Salt is null || present.FindPassword(each.UserId) is null)
                && (each.Hash is not { } hash || present.FindToken(hash) is null)
                && (each.Info.Subject is not { } subject || present.FindSubject(each.Info.Kind, subject, each.Info.Issuer) is null))
            .OrderBy(static each => each.Info.Id, StringComparer.Ordinal),
    ];
}
