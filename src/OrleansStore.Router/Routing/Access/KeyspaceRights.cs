using OrleansStore.Service.Access;

namespace OrleansStore.Service.Routing.Access;

/// <summary>The rights of one caller in one keyspace.</summary>
internal readonly struct KeyspaceRights(Caller caller, string keyspace)
{
    /// <summary>Whether the caller may learn that the keyspace exists.</summary>
    public bool MayEnter => caller.Grants.Has(StoreRights.Monitor) || HasAny(KeyRights.Read) || HasAny(KeyRights.Lock);

    public bool MayEnqueue => HasAny(KeyRights.Enqueue);

    public bool MayGrantLeases => HasAny(KeyRights.Write) || HasAny(KeyRights.Lock);

    public bool Covers(KeyRights right, ReadOnlySpan<byte> key) => caller.Grants.Covers(keyspace, right, key);

    public bool Covers(KeyRights right, KeyRange range) => caller.Grants.Covers(keyspace, right, range);

    public IEnumerable<KeyRange> ReadablePartsOf(KeyRange range) => caller.Grants.PartsOf(keyspace, KeyRights.Read, range);

    /// <summary>Whether the caller may have the keyspace of a lock looked up.</summary>
    /// <remarks>A right in this keyspace is enough, because the random token of an earlier release can seem to name another one.</remarks>
    public bool MayLocate(LockToken token) => caller.Grants.Has(StoreRights.Monitor) || Covers(KeyRights.Lock, token.Name.Bytes.Span)
        || caller.Grants.Rules.Any(rule => rule.Keyspace == AccessRule.AnyKeyspace || LockNonce.Names(token.Nonce, rule.Keyspace));

    /// <summary>Whether a lease belongs to a user. Older leases, and those of anonymous callers and deleted users, do not.</summary>
    public bool HasOwner(LeaseId lease) => LeaseOwnership.OwnerOf(lease) is var id && (id == Caller.RootId || caller.Table?.FindUser(id) is not null);

    /// <summary>Whether the caller may attach records to a lease, and keep, show, list and revoke it.</summary>
    public bool MayUse(LeaseId lease) =>
        caller.Grants.Has(StoreRights.Admin) || (HasOwner(lease) ? LeaseOwnership.OwnerOf(lease) == caller.UserId : MayGrantLeases);

    private bool HasAny(KeyRights right) => caller.Grants.CoversAny(keyspace, right);
}
