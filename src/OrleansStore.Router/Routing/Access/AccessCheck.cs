using System.Security.Claims;
using OrleansStore.Placement;
using OrleansStore.Service.Access;
using OrleansStore.Service.Access.Tables;

namespace OrleansStore.Service.Routing.Access;

/// <summary>Checks each access that a request declares, and records what the caller lacks in an <see cref="AccessDecision"/>.</summary>
/// <remarks>An allowed access to a key allocates nothing.</remarks>
internal readonly ref struct AccessCheck
{
    private static readonly KeyRange TableKeys = KeyRange.Of(NamespaceId.System, AccessRecords.Prefix);

    private readonly ref AccessDecision _decision;
    private readonly CheckedKeyspace _keyspace;

    public AccessCheck(ref AccessDecision decision, CheckedKeyspace keyspace)
    {
        _decision = ref decision;
        _keyspace = keyspace;
    }

    public ClaimsPrincipal Principal => _decision.Principal;

    /// <summary>The rights by which a request limits its result; null if the mode limits nothing.</summary>
    public KeyspaceRights? Limits => _decision.Mode == AccessMode.On ? Rights : null;

    /// <summary>Whether <see cref="OldFiles"/> would refuse the caller.</summary>
    public bool SeesOnlyCurrentFiles => _decision.Mode == AccessMode.On && _decision.Caller.Kind == CallerKind.Anonymous;

    private bool IsChecking => _decision.Mode != AccessMode.Off;

    private KeyspaceRights Rights => new(_decision.Caller, _keyspace.Name);

    /// <summary>Returns the check for the same caller in another keyspace.</summary>
    public AccessCheck In(CheckedKeyspace keyspace) => new(ref _decision, keyspace);

    /// <summary>Returns the check for a keyspace that may not exist. It leaves the age of the table to the check of the opened keyspace.</summary>
    public AccessCheck InUnopened(string name) => In(new CheckedKeyspace(name, IsServedInGrace: true));

    /// <summary>Returns the check for a read with a consistency level.</summary>
    public AccessCheck At(ReadConsistency consistency) =>
        consistency is ReadConsistency.Eventual or ReadConsistency.Bounded ? In(_keyspace with { IsServedInGrace = true }) : this;

    /// <summary>Requires a right for one key.</summary>
    public void Record(StoreAction action, StoreKey key)
    {
        if (action == StoreAction.Read && LockDelay.IsKey(key))
        {
            // The record is empty, and only a caller that knows the delayed key can name it.
            RequireTable();
        }
        else if (key.Namespace == NamespaceId.System)
        {
            DenySystem(KeyRange.Of(key));
        }
        else if (key.Namespace.BelongsToFiles)
        {
            FileRecords();
        }
        else if (key.Namespace == NamespaceId.Indexes)
        {
            IndexRecords();
        }
        else if (key.Namespace == NamespaceId.Fronts)
        {
            FrontRecords(action);
        }
        else if (action != StoreAction.SettleOutcome || !IsChecking || !Rights.Covers(KeyRights.Lock, key.Bytes.Span))
        {
            // The outcome of a request for a lock is found by the name of the lock.
            Key(RightFor(action), key);
        }
        else
        {
            RequireTable();
        }
    }

    /// <summary>Requires a right for all keys that have a prefix and lie in <c>[start, end)</c>. An empty bound is no bound.</summary>
    public void Records(
        StoreAction action, NamespaceId space, ReadOnlyMemory<byte> prefix, ReadOnlyMemory<byte> start = default, ReadOnlyMemory<byte> end = default)
    {
        // A watch of names shows no more than a list of the files does.
        space = space == NamespaceId.Files && action == StoreAction.Watch ? NamespaceId.Default : space;
        if (space == NamespaceId.System)
        {
            DenySystem(KeyRange.Of(space, prefix, start, end));
        }
        else if (space.BelongsToFiles)
        {
            FileRecords();
        }
        else if (space == NamespaceId.Indexes)
        {
            IndexRecords();
        }
        else if (space == NamespaceId.Fronts)
        {
            FrontRecords(action);
        }
        else
        {
            In(action == StoreAction.Watch ? _keyspace with { IsServedInGrace = false } : _keyspace).Range(RightFor(action), prefix, start, end);
        }
    }

    /// <summary>Requires a right for all keys of a range.</summary>
    public void Records(StoreAction action, KeyRange range) => Records(action, range.Namespace, range.CommonPrefix, range.Start, range.End);

    /// <summary>Requires the rights to change the jobs of a queue.</summary>
    /// <param name="keys">The prefix of all keys of the queue.</param>
    /// <param name="onlyEnqueues">Whether the request only adds a job without an id, which reveals nothing about other jobs.</param>
    public void Queue(ReadOnlyMemory<byte> keys, bool onlyEnqueues) => Range(onlyEnqueues ? KeyRights.Enqueue : KeyRights.Write, keys);

    /// <summary>Requires the right to query the outcome of the caller's own request on a queue.</summary>
    public void OutcomeInQueue(StoreKey key) => Key(KeyRights.Enqueue, key);

    /// <summary>Requires for the path of a file the right that the key with the same bytes needs.</summary>
    public void File(StoreAction action, StoreKey name) => Record(action, new StoreKey(NamespaceId.Default, name.Bytes));

    /// <summary>As <see cref="File"/>, for all paths with a prefix.</summary>
    public void Files(StoreAction action, ReadOnlyMemory<byte> prefix) => Records(action, NamespaceId.Default, prefix);

    /// <summary>Requires a credential. The rights of the anonymous user publish files, and deleting or replacing one must end that.</summary>
    public void OldFiles()
    {
        if (RequireTable() && _decision.Caller.Kind == CallerKind.Anonymous)
        {
            _decision.Deny(_decision.Lacks("rights on these paths, because deleted files and old versions are never public"));
        }
    }

    /// <summary>Refuses the direct use of the records of files, in every mode.</summary>
    public void FileRecords() => _decision.Deny(
        new Denial(_decision.Caller, ErrorCode.Forbidden, "Only the store can use the records of files. Use the file API.") { IsEnforced = true });

    /// <summary>Refuses the direct use of the records of indexes, in every mode.</summary>
    public void IndexRecords() => _decision.Deny(
        new Denial(_decision.Caller, ErrorCode.Forbidden, "Only the store can use the records of indexes. Query the collection.") { IsEnforced = true });

    /// <summary>Requires a right for one key or lock name.</summary>
    public void Key(KeyRights right, StoreKey key)
    {
        if (RequireTable() && !Rights.Covers(right, key.Bytes.Span))
        {
            DenyKeys(right, $"the {(right == KeyRights.Lock ? "lock" : "key")} '{AccessTexts.Of(key.Bytes)}'", key.Bytes);
        }
    }

    /// <summary>Requires a right for a whole range of keys or lock names.</summary>
    public void Range(KeyRights right, ReadOnlyMemory<byte> prefix, ReadOnlyMemory<byte> start = default, ReadOnlyMemory<byte> end = default)
    {
        if (!RequireTable())
        {
            return;
        }

        // A cursor beyond the prefix leaves an empty range, whose start may be anywhere.
        var range = KeyRange.Of(NamespaceId.Default, prefix, start, end);
        if (Rights.Covers(right, range) || (range.IsEmpty && Rights.Covers(right, KeyRange.Of(NamespaceId.Default, prefix))))
        {
            return;
        }

        var (common, noun) = (AccessTexts.CommonPrefixOf(range, prefix), right == KeyRights.Lock ? "locks" : "keys");
        var target = range.IsOneKey ? $"the key '{AccessTexts.Of(common)}'"
            : common.IsEmpty ? $"all {noun}"
            : $"all {noun} with the prefix '{AccessTexts.Of(common)}'";
        DenyKeys(right, target, common);
    }

    public void Lock(StoreKey name) => Key(KeyRights.Lock, name);

    /// <summary>Requires the right to protect a write with a lock. The token alone grants nothing.</summary>
    /// <param name="entry">The system key of the holder's queue entry.</param>
    public void HeldLock(StoreKey entry)
    {
        if (IsChecking)
        {
            Key(KeyRights.Lock, LockToken.OfKey(entry).Name);
        }
    }

    /// <summary>Refuses a token that names another keyspace before that is looked up. Otherwise a made-up token would reveal whether it exists.</summary>
    public void LockOfOtherKeyspace(LockToken token)
    {
        if (LockNonce.MayNameKeyspace(token.Nonce) && !LockNonce.Names(token.Nonce, _keyspace.Name) && !Rights.MayLocate(token))
        {
            var denial = _decision.Lacks($"the right lock on the lock '{AccessTexts.Of(token.Name.Bytes)}' in the keyspace in which it was acquired");
            _decision.Deny(denial with { Right = "lock", Key = token.Name.Bytes.ToArray() });
        }
    }

    public void ListLocks(ReadOnlyMemory<byte> prefix) => Range(KeyRights.Lock, prefix[..Math.Min(prefix.Length, StoreLimits.MaxKeyBytes)]);

    /// <summary>Requires the right to end a lease.</summary>
    public void Revoke(LeaseId lease)
    {
        Lease(lease);
        DeferKeysOf(lease, isRevoked: true);
    }

    /// <summary>Requires the right to attach a record to a lease.</summary>
    public void Attach(LeaseId lease)
    {
        Lease(lease);
        DeferKeysOf(lease, isRevoked: false);
    }

    /// <summary>Requires the right to write the keys of a lease. The denial names none of them, because the caller may lack the right to read them.</summary>
    public void KeysOf(LeaseId lease, IEnumerable<StoreKey> keys, bool hasMore)
    {
        var rights = Rights;
        if (RequireTable() && (hasMore || keys.Any(key => key.Namespace == NamespaceId.Default && !rights.Covers(KeyRights.Write, key.Bytes.Span))))
        {
            Deny($"the right write on all keys that are attached to the lease {lease}", "write");
        }
    }

    private void DeferKeysOf(LeaseId lease, bool isRevoked)
    {
        if (IsChecking && (LocalLease.NumberOf(lease) is not null || (isRevoked && !Rights.HasOwner(lease)))
            && !Rights.Covers(KeyRights.Write, new KeyRange(NamespaceId.Default)))
        {
            (_decision.UncheckedLeases ??= []).Add((lease, isRevoked));
        }
    }

    /// <summary>Requires the right to use a lease.</summary>
    public void Lease(LeaseId lease)
    {
        if (!RequireTable() || Rights.MayUse(lease))
        {
            return;
        }

        if (Rights.HasOwner(lease))
        {
            Deny($"the right admin to use the lease {lease}, which belongs to another user", "admin");
        }
        else
        {
            GrantLeases();
        }
    }

    public void GrantLeases()
    {
        if (RequireTable() && !Rights.MayGrantLeases)
        {
            Deny($"the right write or lock on some prefix in keyspace '{AccessTexts.OfKeyspace(_keyspace.Name)}' to use leases", "write");
        }
    }

    /// <summary>Requires the right to read the status and configuration of the store. Operators need them in an outage, so the grace period applies.</summary>
    public void Monitor() => Store(StoreRights.Monitor, "monitor", TableFreshness.InGrace);

    /// <summary>Requires the right to change datacenters, keyspaces, buckets and the feature level.</summary>
    public void Operate() => Store(StoreRights.Operate, "operate", TableFreshness.Fresh);

    /// <summary>Requires the right <c>admin</c>. Unlike <see cref="Administer"/>, it needs no credential while the mode is off.</summary>
    public void Admin() => Store(StoreRights.Admin, "admin", TableFreshness.Fresh);

    /// <summary>Requires a credential, or an anonymous user that has some right. It suits information that every client needs.</summary>
    public void Client()
    {
        if (In(_keyspace with { IsServedInGrace = true }).RequireTable())
        {
            Enter(Keyspace.DefaultName);
        }
    }

    /// <summary>Requires some right in the keyspace, as suits a request that reveals only its revision.</summary>
    public void InKeyspace()
    {
        if (RequireTable())
        {
            Enter(_keyspace.Name);
        }
    }

    /// <summary>As <see cref="InKeyspace"/>, but a user without rights is also refused in the default keyspace.</summary>
    public void SomeKeys()
    {
        if (RequireTable())
        {
            RequireSomeRight(_keyspace.Name);
        }
    }

    /// <summary>Requires that the caller may learn whether a keyspace exists, and why a request to it is invalid.</summary>
    public void Enter(string keyspace)
    {
        var caller = _decision.Caller;
        if (keyspace != Keyspace.DefaultName && new KeyspaceRights(caller, keyspace).MayEnqueue)
        {
            // This right shows nothing else of the keyspace, so it does not count as some right.
            return;
        }

        if (keyspace != Keyspace.DefaultName)
        {
            RequireSomeRight(keyspace);
        }
        else if (caller.Kind is not (CallerKind.User or CallerKind.Root) && caller.Grants is { Rights: StoreRights.None, HasRules: false })
        {
            _decision.Deny(_decision.Lacks("the right for this request"));
        }
    }

    /// <summary>Requires a credential with the right <c>admin</c>, in every mode. Roles of the anonymous user do not count.</summary>
    public void Administer()
    {
        Authenticate();
        _decision.RequireTable(TableFreshness.Fresh);
        if (!_decision.Caller.Grants.Has(StoreRights.Admin))
        {
            _decision.Deny(_decision.Lacks("the right admin") with { IsEnforced = true, Right = "admin" });
        }
    }

    /// <summary>Requires a valid credential, in every mode.</summary>
    public void Authenticate()
    {
        Identify();
        if (_decision.Caller is { Kind: CallerKind.Anonymous } caller)
        {
            _decision.Deny(new Denial(caller, ErrorCode.Unauthenticated, "This request needs a credential. Send a token.") { IsEnforced = true });
        }
    }

    /// <summary>Requires that the credential is valid if the caller presented one, in every mode.</summary>
    public void Identify()
    {
        if (_decision.Caller.Rejection is not null)
        {
            _decision.Deny(_decision.Lacks("a valid credential") with { IsEnforced = true });
        }
    }

    /// <summary>Requires, in every mode, that the user to which a request id belongs is known. Otherwise a retry could be applied a second time.</summary>
    public void OwnId(RequestId id)
    {
        if (id.Form != RequestIdForm.None)
        {
            OwnId();
        }
    }

    /// <inheritdoc cref="OwnId(RequestId)"/>
    public void OwnId()
    {
        if (_decision.Principal is Caller { Kind: CallerKind.Unverified })
        {
            Identify();
        }
    }

    /// <summary>Refuses a change of a system record that belongs to no lock or lease, in every mode.</summary>
    public void ChangeSystemRecord() =>
        _decision.Deny(new Denial(_decision.Caller, ErrorCode.Forbidden, "Only the store can change its system records.") { IsEnforced = true });

    private static KeyRights RightFor(StoreAction action) =>
        action is StoreAction.Read or StoreAction.Scan or StoreAction.Watch ? KeyRights.Read : KeyRights.Write;

    /// <summary>Requires a table that is recent enough for the keyspace, and returns whether the mode checks rights at all.</summary>
    private bool RequireTable()
    {
        if (_decision.Mode == AccessMode.On)
        {
            _decision.RequireTable(_keyspace.IsServedInGrace ? TableFreshness.InGrace : TableFreshness.Fresh);
        }

        return IsChecking;
    }

    // These keys are not those that rules name, so any right of the matching kind is enough. A front checks finer rights itself.
    private void FrontRecords(StoreAction action)
    {
        if (!_decision.UsesFrontRecords)
        {
            const string Message = "Only the etcd and Consul fronts and service discovery can use the records of this namespace. Use their APIs.";
            _decision.Deny(new Denial(_decision.Caller, ErrorCode.Forbidden, Message) { IsEnforced = true });
        }
        else if (RequireTable() && RightFor(action) is var right && !(right == KeyRights.Read ? Rights.MayEnter : Rights.MayGrantLeases))
        {
            var name = AccessTexts.Of(right);
            Deny($"the right {name} on some prefix in keyspace '{AccessTexts.OfKeyspace(_keyspace.Name)}'", name);
        }
    }

    private void Store(StoreRights right, string name, TableFreshness tolerated)
    {
        if (In(_keyspace with { IsServedInGrace = tolerated == TableFreshness.InGrace }).RequireTable() && !_decision.Caller.Grants.Has(right))
        {
            _decision.Deny(_decision.Lacks($"the right {name}") with { Right = name });
        }
    }

    private void Deny(string need, string right) =>
        _decision.Deny(_decision.Lacks(need) with { Right = right, Keyspace = AccessTexts.OfKeyspace(_keyspace.Name) });

    private void DenyKeys(KeyRights right, string target, ReadOnlyMemory<byte> key)
    {
        var (name, keyspace) = (AccessTexts.Of(right), AccessTexts.OfKeyspace(_keyspace.Name));
        var denial = _decision.Lacks($"the right {name} on {target} in keyspace '{keyspace}'");
        _decision.Deny(denial with { Right = name, Keyspace = keyspace, Key = key.ToArray() });
    }

    // The key is left out of the denial, because the key of a queue entry is the token of a lock.
    private void DenySystem(KeyRange range)
    {
        var isTable = _keyspace.Name == Keyspace.DefaultName && range.Start.Span.SequenceCompareTo(TableKeys.End.Span) < 0
            && (range.End.IsEmpty || range.End.Span.SequenceCompareTo(TableKeys.Start.Span) > 0);
        if (isTable || IsChecking)
        {
            var message = isTable
                ? "The request includes the system records of users, roles and credentials, which no caller can use. Use the access API."
                : "With access control on, no caller can name a key of the system namespace. If a client does this for locks or leases, upgrade it.";
            _decision.Deny(new Denial(_decision.Caller, ErrorCode.Forbidden, message)
            {
                IsEnforced = isTable || _decision.Mode == AccessMode.On,
                Right = "system",
                Keyspace = AccessTexts.OfKeyspace(_keyspace.Name),
            });
        }
    }

    private void RequireSomeRight(string keyspace)
    {
        if (!new KeyspaceRights(_decision.Caller, keyspace).MayEnter)
        {
            InUnopened(keyspace).Deny($"the right read, write or lock on some prefix in keyspace '{AccessTexts.OfKeyspace(keyspace)}'", "read");
        }
    }
}
