using System.Collections.Immutable;

namespace OrleansStore.Service.Access.Tables;

/// <summary>All users, roles and credentials of a store at one version. Immutable.</summary>
/// <remarks>Versions share what has not changed, because an open request keeps the version with which it was authenticated.</remarks>
internal sealed class AccessTable
{
    private static readonly AccessUser DefaultAnonymous = new(AccessUser.AnonymousName);

    private ImmutableSortedDictionary<string, AccessEntry> _entries = ByName<AccessEntry>();
    private ImmutableSortedDictionary<string, AccessUser> _users = ByName<AccessUser>().Add(AccessUser.AnonymousName, DefaultAnonymous);
    private ImmutableSortedDictionary<string, RoleGrants> _roles = ByName<RoleGrants>().Add(AccessRole.AdminName, RoleGrants.Admin);
    private ImmutableSortedDictionary<string, StoredCredential> _credentials = ByName<StoredCredential>();
    private ImmutableDictionary<ulong, AccessUser> _usersById = [];
    private ImmutableDictionary<ulong, ImmutableArray<StoredCredential>> _credentialsByUser = [];
    private ImmutableDictionary<TokenHash, StoredCredential> _tokens = [];
    private ImmutableSortedDictionary<string, StoredCredential> _subjects = ByName<StoredCredential>();

    private AccessTable()
    {
    }

    /// <summary>The table of a store in which nothing was created yet.</summary>
    public static AccessTable Empty { get; } = new();

    /// <summary>The revision of the last change; <see cref="Revision.None"/> before the first.</summary>
    public Revision Version { get; private set; }

    /// <summary>The number of records that were left out because they cannot be read.</summary>
    public int UnreadableRecords { get; private set; }

    /// <summary>An estimate of the memory that the table takes.</summary>
    public long MemoryBytes { get; private set; }

    public int UserCount => _users.Count;

    public int RoleCount => _roles.Count;

    /// <summary>The number of credentials other than logins.</summary>
    public int CredentialCount { get; private set; }

    /// <summary>The stored records, by their keys without the common prefix.</summary>
    public IReadOnlyDictionary<string, AccessEntry> Entries => _entries;

    /// <summary>All users by name, including the anonymous user.</summary>
    public IEnumerable<AccessUser> Users => _users.Values;

    /// <summary>All roles by name, including the built-in role.</summary>
    public IEnumerable<AccessRole> Roles => _roles.Values.Select(static grants => grants.Role);

    /// <summary>All credentials by id, including logins and expired ones.</summary>
    public IEnumerable<StoredCredential> Credentials => _credentials.Values.Where(HasUser);

    public AccessUser Anonymous => _users[AccessUser.AnonymousName];

    public AccessUser? FindUser(string name) => _users.GetValueOrDefault(name);

    /// <summary>Finds a user by its id. The anonymous user has none.</summary>
    public AccessUser? FindUser(ulong id) => id == 0 ? null : _usersById.GetValueOrDefault(id);

    public AccessRole? FindRole(string name) => _roles.GetValueOrDefault(name)?.Role;

    public StoredCredential? FindCredential(string id) => FindIn(_credentials, id);

    public StoredCredential? FindToken(TokenHash hash) => FindIn(_tokens, hash);

    public StoredCredential? FindSubject(CredentialKind kind, string subject, string? issuer = null) => FindIn(_subjects, KeyOf(kind, subject, issuer));

    public StoredCredential? FindPassword(ulong userId) => CredentialsOf(userId).LastOrDefault(each => each.Salt is not null && HasUser(each));

    /// <summary>Returns the credentials of a user in no particular order, including logins and expired ones.</summary>
    public ImmutableArray<StoredCredential> CredentialsOf(ulong userId) => _credentialsByUser.GetValueOrDefault(userId, []);

    public Grants GrantsOf(AccessUser user) => new([.. user.Roles.Select(name => _roles.GetValueOrDefault(name)).OfType<RoleGrants>()]);

    /// <summary>Returns whether a valid credential has the right <c>admin</c>.</summary>
    public bool HasAdministrator(WallTime now)
    {
        Func<string, bool> isAdmin = Roles.Where(static role => role.Rights.HasFlag(StoreRights.Admin)).Select(static role => role.Name).ToHashSet().Contains;
        return Users.Any(user => user.Id != 0 && user.Roles.Any(isAdmin) && CredentialsOf(user.Id).Any(each => !each.IsExpired(now)));
    }

    public AccessTable WithVersion(Revision version)
    {
        var next = (AccessTable)MemberwiseClone();
        next.Version = version;
        return next;
    }

    /// <summary>Returns the table in which a record is replaced, or deleted if the entry is null.</summary>
    public AccessTable With(string key, AccessEntry? entry)
    {
        var next = (AccessTable)MemberwiseClone();
        next._entries = entry is null ? _entries.Remove(key) : _entries.SetItem(key, entry);
        if (_entries.TryGetValue(key, out var previous))
        {
            next.UpdateIndexes(previous, isAdded: false);
        }

        if (entry is not null)
        {
            next.UpdateIndexes(entry, isAdded: true);
        }

        return next;
    }

    private static ImmutableSortedDictionary<string, T> ByName<T>()
        where T : class => ImmutableSortedDictionary.Create<string, T>(StringComparer.Ordinal, ReferenceEqualityComparer.Instance);

    // A load applies deletions last, so another record may have taken over the id or the subject already.
    private static TIndex Update<TIndex, TKey, T>(TIndex index, TKey key, T item, bool isAdded)
        where TIndex : IImmutableDictionary<TKey, T> =>
        (TIndex)(isAdded ? index.SetItem(key, item) : index.TryGetValue(key, out var known) && ReferenceEquals(known, item) ? index.Remove(key) : index);

    private static string KeyOf(CredentialKind kind, string subject, string? issuer) => $"{kind}:{issuer?.Length}:{issuer}{subject}";

    private bool HasUser(StoredCredential credential) => FindUser(credential.UserId) is not null;

    private StoredCredential? FindIn<TKey>(IReadOnlyDictionary<TKey, StoredCredential> index, TKey key) =>
        index.TryGetValue(key, out var found) && HasUser(found) ? found : null;

    private void UpdateIndexes(AccessEntry entry, bool isAdded)
    {
        var sign = isAdded ? 1 : -1;
        MemoryBytes += sign * entry.MemoryBytes;
        switch (entry.Item)
        {
            case AccessUser user:
                _users = isAdded ? _users.SetItem(user.Name, user)
                    : user.Name == AccessUser.AnonymousName ? _users.SetItem(user.Name, DefaultAnonymous)
                    : _users.Remove(user.Name);
                _usersById = Update(_usersById, user.Id, user, isAdded);
                break;
            case AccessRole { Name: not AccessRole.AdminName } role:
                _roles = isAdded ? _roles.SetItem(role.Name, new RoleGrants(role)) : _roles.Remove(role.Name);
                break;
            case StoredCredential credential:
                CredentialCount += credential.IsLogin ? 0 : sign;
                UpdateIndexes(credential, isAdded);
                break;
            default:
                UnreadableRecords += sign;
                break;
        }
    }

    private void UpdateIndexes(StoredCredential credential, bool isAdded)
    {
        var (info, user) = (credential.Info, credential.UserId);
        var own = isAdded ? CredentialsOf(user).Add(credential) : CredentialsOf(user).Remove(credential);
        _credentialsByUser = own.IsEmpty ? _credentialsByUser.Remove(user) : _credentialsByUser.SetItem(user, own);
        _credentials = isAdded ? _credentials.SetItem(info.Id, credential) : _credentials.Remove(info.Id);
        if (credential.Hash is { } hash)
        {
            _tokens = Update(_tokens, hash, credential, isAdded);
        }
        else if (info.Subject is { } subject)
        {
            _subjects = Update(_subjects, KeyOf(info.Kind, subject, info.Issuer), credential, isAdded);
        }
    }
}
