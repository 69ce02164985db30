namespace OrleansStore.Service.Access.Tables;

/// <summary>The rules of one role, prepared for quick checks. All users of the role share it. Immutable.</summary>
internal sealed class RoleGrants
{
    private readonly Dictionary<string, KeyspaceGrants> _named;
    private readonly KeyspaceGrants _everywhere;

    public RoleGrants(AccessRole role)
    {
        Role = role;
        var implied = role.Rights.HasFlag(StoreRights.Admin) ? Grants.AllKeyRights : role.Rights.HasFlag(StoreRights.Backup) ? KeyRights.Read : KeyRights.None;
        _named = role.Rules.Add(new AccessRule(AccessRule.AnyKeyspace, default, implied))
            .GroupBy(static rule => rule.Keyspace, static rule => (KeyRange.Of(NamespaceId.Default, rule.Prefix), rule.Rights), StringComparer.Ordinal)
            .ToDictionary(static group => group.Key, static group => new KeyspaceGrants([.. group]), StringComparer.Ordinal);
        _everywhere = _named[AccessRule.AnyKeyspace];
    }

    public static RoleGrants Admin { get; } = new(new AccessRole(AccessRole.AdminName) { Rights = StoreRights.Admin });

    public AccessRole Role { get; }

    /// <summary>Returns the keys that have a right in all keyspaces.</summary>
    public KeyRangeSet KeysWith(KeyRights right) => _everywhere.KeysWith(right);

    /// <summary>Returns the keys that have a right through the rules that name a keyspace.</summary>
    public KeyRangeSet KeysWith(KeyRights right, string keyspace) => _named.TryGetValue(keyspace, out var named) ? named.KeysWith(right) : KeyRangeSet.Empty;

    private sealed class KeyspaceGrants((KeyRange Keys, KeyRights Rights)[] rules)
    {
        private readonly KeyRangeSet _readable = WithAny(rules, KeyRights.Read | KeyRights.Write);
        private readonly KeyRangeSet _writable = WithAny(rules, KeyRights.Write);
        private readonly KeyRangeSet _lockable = WithAny(rules, KeyRights.Lock);
        private readonly KeyRangeSet _enqueueable = WithAny(rules, KeyRights.Enqueue | KeyRights.Write);

        public KeyRangeSet KeysWith(KeyRights right) => right switch
        {
            KeyRights.Read => _readable,
            KeyRights.Write => _writable,
            KeyRights.Lock => _lockable,
            KeyRights.Enqueue => _enqueueable,
            _ => throw new ArgumentOutOfRangeException(nameof(right), right, "A check takes exactly one right."),
        };

        private static KeyRangeSet WithAny((KeyRange Keys, KeyRights Rights)[] rules, KeyRights rights) =>
            new(rules.Where(rule => (rule.Rights & rights) != 0).Select(static rule => (rule.Keys.Start, rule.Keys.End)));
    }
}
