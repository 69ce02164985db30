namespace OrleansStore.Service.Access.Tables;

/// <summary>All users, roles and credentials of a store at one version. Immutable.</summary>
internal sealed class AccessTable
{
    private readonly Dictionary<string, AccessUser> _users;
    private readonly Dictionary<string, AccessRole> _roles;
    private readonly Dictionary<string, StoredCredential> _credentials;
    private readonly Dictionary<ulong, AccessUser> _usersById = [];
    private readonly Dictionary<TokenHash, StoredCredential> _tokens = [];
    private readonly Dictionary<ulong, StoredCredential> _passwords = [];
    private readonly Dictionary<(CredentialKind Kind, string Subject, string? Issuer), StoredCredential> _subjects = [];

    // Computed on first use, because most users never call a given process.
    private readonly Dictionary<string, Lazy<Grants>> _grants;

    public AccessTable(Revision version, IEnumerable<AccessUser> users, IEnumerable<AccessRole> roles, IEnumerable<StoredCredential> credentials)
    {
        Version = version;
        _roles = roles.ToDictionary(static role => role.Name, StringComparer.Ordinal);
        _roles[AccessRole.AdminName] = new AccessRole(AccessRole.AdminName) { Rights = StoreRights.Admin };
        _users = users.ToDictionary(static user => user.Name, StringComparer.Ordinal);
        _users.TryAdd(AccessUser.AnonymousName, new AccessUser(AccessUser.AnonymousName));
        _grants = _users.Values.ToDictionary(static user => user.Name, user => new Lazy<Grants>(() => Combine(user)), StringComparer.Ordinal);
        foreach (var user in _users.Values.Where(static user => user.Id != 0))
        {
            _usersById[user.Id] = user;
        }

        _credentials = credentials.Where(each => _usersById.ContainsKey(each.UserId)).ToDictionary(static each => each.Info.Id, StringComparer.Ordinal);
        foreach (var credential in _credentials.Values)
        {
            if (credential.Salt is not null)
            {
                _passwords[credential.UserId] = credential;
            }

            if (credential.Hash is { } hash)
            {
                _tokens[hash] = credential;
            }
            else if (credential.Info.Subject is { } subject)
            {
                _subjects[(credential.Info.Kind, subject, credential.Info.Issuer)] = credential;
            }
        }
    }

    /// <summary>The table of a store in which nothing was created yet.</summary>
    public static AccessTable Empty { get; } = new(Revision.None, [], [], []);

    /// <summary>The revision of the last change; <see cref="Revision.None"/> before the first.</summary>
    public Revision Version { get; }

    /// <summary>The number of records that were left out because they cannot be read.</summary>
    public int UnreadableRecords { get; init; }

    /// <summary>All users in no particular order, including the anonymous user.</summary>
    public IReadOnlyCollection<AccessUser> Users => _users.Values;

    /// <summary>All roles in no particular order, including the built-in role.</summary>
    public IReadOnlyCollection<AccessRole> Roles => _roles.Values;

    /// <summary>All credentials in no particular order, including logins and expired ones.</summary>
    public IReadOnlyCollection<StoredCredential> Credentials => _credentials.Values;

    public AccessUser Anonymous => _users[AccessUser.AnonymousName];

    public AccessUser? FindUser(string name) => _users.GetValueOrDefault(name);

    /// <summary>Finds a user by its id. The anonymous user has none.</summary>
    public AccessUser? FindUser(ulong id) => _usersById.GetValueOrDefault(id);

    public AccessRole? FindRole(string name) => _roles.GetValueOrDefault(name);

    public StoredCredential? FindCredential(string id) => _credentials.GetValueOrDefault(id);

    public StoredCredential? FindToken(TokenHash hash) => _tokens.GetValueOrDefault(hash);

    public StoredCredential? FindPassword(ulong userId) => _passwords.GetValueOrDefault(userId);

    public StoredCredential? FindSubject(CredentialKind kind, string subject, string? issuer = null) => _subjects.GetValueOrDefault((kind, subject, issuer));

    /// <summary>Returns the rights of a user of this table.</summary>
    public Grants GrantsOf(AccessUser user) => _grants[user.Name].Value;

    /// <summary>Returns whether a valid credential has the right <c>admin</c>.</summary>
    public bool HasAdministrator(WallTime now) => Credentials.Any(each => !each.IsExpired(now) && GrantsOf(_usersById[each.UserId]).Has(StoreRights.Admin));

    private Grants Combine(AccessUser user) => new([.. user.Roles.Select(FindRole).OfType<AccessRole>()]);
}
