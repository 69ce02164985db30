using System.Collections.Immutable;

namespace OrleansStore.Service.Access.Tables;

/// <summary>The rights of a set of roles, prepared for quick checks. Immutable.</summary>
/// <remarks>Each method takes a single right. Rules apply in every namespace that callers may use; the pipeline keeps them out of the system's.</remarks>
internal sealed class Grants
{
    public const KeyRights AllKeyRights = KeyRights.Read | KeyRights.Write | KeyRights.Lock;
    public const StoreRights AllStoreRights = StoreRights.Monitor | StoreRights.Operate | StoreRights.Backup | StoreRights.Impersonate | StoreRights.Admin;

    private readonly Dictionary<string, KeyspaceGrants> _named;
    private readonly KeyspaceGrants _others;

    public Grants(IReadOnlyCollection<AccessRole> roles)
    {
        var rights = roles.Aggregate(StoreRights.None, static (sum, role) => sum | role.Rights);
        Rights = rights.HasFlag(StoreRights.Admin) ? AllStoreRights
            : (rights & (StoreRights.Operate | StoreRights.Backup)) != 0 ? rights | StoreRights.Monitor
            : rights;
        var everywhere = Has(StoreRights.Admin) ? AllKeyRights : Has(StoreRights.Backup) ? KeyRights.Read : KeyRights.None;
        Rules = [.. roles.SelectMany(static role => role.Rules).Distinct()];
        var rules = Rules.Add(new AccessRule(AccessRule.AnyKeyspace, default, everywhere)).ToLookup(static rule => rule.Keyspace, StringComparer.Ordinal);
        _others = new KeyspaceGrants([.. rules[AccessRule.AnyKeyspace]]);
        _named = rules.Where(static group => group.Key != AccessRule.AnyKeyspace).ToDictionary(
            static group => group.Key, group => new KeyspaceGrants([.. group, .. rules[AccessRule.AnyKeyspace]]), StringComparer.Ordinal);
    }

    public static Grants None { get; } = new([]);

    public static Grants All { get; } = new([new AccessRole(AccessRole.AdminName) { Rights = StoreRights.Admin }]);

    /// <summary>The rights for the whole store, including those that other rights imply.</summary>
    public StoreRights Rights { get; }

    public ImmutableArray<AccessRule> Rules { get; }

    public bool Has(StoreRights right) => (Rights & right) == right;

    /// <summary>Whether the right applies to a key or lock name.</summary>
    public bool Covers(string keyspace, KeyRights right, ReadOnlySpan<byte> key) => KeysWith(keyspace, right).Contains(key);

    /// <summary>Whether the right applies to the whole range.</summary>
    public bool Covers(string keyspace, KeyRights right, KeyRange range) => KeysWith(keyspace, right).Contains(range.Start.Span, range.End.Span);

    /// <summary>Whether the right applies to any key of a keyspace.</summary>
    public bool CoversAny(string keyspace, KeyRights right) => !KeysWith(keyspace, right).IsEmpty;

    /// <summary>Returns the parts of a range to which the right applies, in order.</summary>
    public IEnumerable<KeyRange> PartsOf(string keyspace, KeyRights right, KeyRange range) => KeysWith(keyspace, right).Intersect(range);

    private KeyRangeSet KeysWith(string keyspace, KeyRights right)
    {
        var grants = _named.TryGetValue(keyspace, out var named) ? named : _others;
        return right switch
        {
            KeyRights.Read => grants.Readable,
            KeyRights.Write => grants.Writable,
            KeyRights.Lock => grants.Lockable,
            _ => throw new ArgumentOutOfRangeException(nameof(right), right, "A check takes exactly one right."),
        };
    }

    private sealed class KeyspaceGrants(AccessRule[] rules)
    {
        public KeyRangeSet Readable { get; } = WithAny(rules, KeyRights.Read | KeyRights.Write);

        public KeyRangeSet Writable { get; } = WithAny(rules, KeyRights.Write);

        public KeyRangeSet Lockable { get; } = WithAny(rules, KeyRights.Lock);

        private static KeyRangeSet WithAny(AccessRule[] rules, KeyRights rights) =>
            new(rules.Where(rule => (rule.Rights & rights) != 0).Select(static rule => rule.Prefix));
    }
}
