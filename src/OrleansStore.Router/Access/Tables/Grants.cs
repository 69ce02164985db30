namespace OrleansStore.Service.Access.Tables;

/// <summary>The rights of a set of roles. Immutable.</summary>
/// <remarks>Each method takes a single right. Rules apply in every namespace that callers may use; the pipeline keeps them out of the system's.</remarks>
internal sealed class Grants
{
    public const KeyRights AllKeyRights = KeyRights.Read | KeyRights.Write | KeyRights.Lock | KeyRights.Enqueue;
    public const StoreRights AllStoreRights = StoreRights.Monitor | StoreRights.Operate | StoreRights.Backup | StoreRights.Impersonate | StoreRights.Admin;

    private readonly RoleGrants[] _roles;

    public Grants(RoleGrants[] roles)
    {
        _roles = roles;
        var rights = roles.Aggregate(StoreRights.None, static (sum, each) => sum | each.Role.Rights);
        Rights = rights.HasFlag(StoreRights.Admin) ? AllStoreRights
            : (rights & (StoreRights.Operate | StoreRights.Backup)) != 0 ? rights | StoreRights.Monitor
            : rights;
    }

    public static Grants None { get; } = new([]);

    public static Grants All { get; } = new([RoleGrants.Admin]);

    /// <summary>The rights for the whole store, including those that other rights imply.</summary>
    public StoreRights Rights { get; }

    public IEnumerable<AccessRule> Rules => _roles.SelectMany(static each => each.Role.Rules);

    public bool HasRules => Array.Exists(_roles, static each => !each.Role.Rules.IsEmpty);

    public bool Has(StoreRights right) => (Rights & right) == right;

    /// <summary>Whether the right applies to a key or lock name.</summary>
    public bool Covers(string keyspace, KeyRights right, ReadOnlySpan<byte> key) =>
        AnySet(keyspace, right, key, static (keys, wanted) => keys.Contains(wanted));

    /// <summary>Whether the right applies to the whole range, which may span the rules of several roles.</summary>
    public bool Covers(string keyspace, KeyRights right, KeyRange range) =>
        AnySet(keyspace, right, range, static (keys, wanted) => keys.Contains(wanted.Start.Span, wanted.End.Span))
        || (Covers(keyspace, right, range.Start.Span) && KeysWith(keyspace, right).Contains(range.Start.Span, range.End.Span));

    /// <summary>Whether the right applies to any key of a keyspace.</summary>
    public bool CoversAny(string keyspace, KeyRights right) => AnySet(keyspace, right, argument: 0, static (keys, _) => !keys.IsEmpty);

    /// <summary>Returns the parts of a range to which the right applies, in order.</summary>
    public IEnumerable<KeyRange> PartsOf(string keyspace, KeyRights right, KeyRange range) => KeysWith(keyspace, right).Intersect(range);

    // The union is not kept, because it would take memory for each user.
    private KeyRangeSet KeysWith(string keyspace, KeyRights right) =>
        KeyRangeSet.Union(_roles.SelectMany(role => new[] { role.KeysWith(right), role.KeysWith(right, keyspace) }));

    private bool AnySet<T>(string keyspace, KeyRights right, T argument, Func<KeyRangeSet, T, bool> test)
        where T : allows ref struct
    {
        foreach (var role in _roles)
        {
            if (test(role.KeysWith(right), argument) || test(role.KeysWith(right, keyspace), argument))
            {
                return true;
            }
        }

        return false;
    }
}
