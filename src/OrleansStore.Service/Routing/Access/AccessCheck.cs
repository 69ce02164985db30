using System.Security.Claims;
using OrleansStore.Service.Access;

namespace OrleansStore.Service.Routing.Access;

/// <summary>Checks the access that a request declares. Each method throws <see cref="ErrorCode.Forbidden"/> if the caller lacks it.</summary>
internal readonly struct AccessCheck(IAccessPolicy policy, AccessControl control, ClaimsPrincipal principal, KeyspaceId keyspace)
{
    /// <summary>Returns the check for the same caller in another keyspace.</summary>
    public AccessCheck In(KeyspaceId other) => new(policy, control, principal, other);

    public void Records(StoreAction action, StoreKey key) => Require(AccessScope.Records, action, key.Namespace, key.Bytes);

    public void Records(StoreAction action, NamespaceId space, ReadOnlyMemory<byte> prefix) => Require(AccessScope.Records, action, space, prefix);

    public void Lock(StoreAction action, StoreKey name) => Require(AccessScope.Lock, action, name.Namespace, name.Bytes);

    public void ListLocks(ReadOnlyMemory<byte> prefix) => Require(AccessScope.Lock, StoreAction.Scan, NamespaceId.Default, prefix);

    public void Lease(StoreAction action, LeaseId lease) => Require(AccessScope.Lease, action, NamespaceId.System, lease.Key.Bytes);

    public void ListLeases() => Require(AccessScope.Lease, StoreAction.Scan, NamespaceId.System, CoordinationListing.LeasePrefix);

    /// <summary>Requires the right to read the status and configuration of the store.</summary>
    public void Monitor() => Require(AccessScope.Store, StoreAction.Read, NamespaceId.Default, default);

    /// <summary>Requires the right to change datacenters, keyspaces, buckets and the feature level.</summary>
    public void Operate() => Require(AccessScope.Store, StoreAction.Write, NamespaceId.Default, default);

    /// <summary>Requires a credential with the right <c>admin</c>, in every mode.</summary>
    public void Administer() => control.RequireAdministrator(principal);

    /// <summary>Requires a valid credential, in every mode.</summary>
    public void Authenticate() => control.RequireAuthenticated(principal);

    /// <summary>Requires that the credential is valid if the caller presented one, in every mode.</summary>
    public void Identify() => control.RequireAccepted(principal);

    private void Require(AccessScope scope, StoreAction action, NamespaceId space, ReadOnlyMemory<byte> key)
    {
        if (principal is InternalPrincipal || policy.Allows(principal, scope, new AccessRequest(action, space, key) { Keyspace = keyspace }))
        {
            return;
        }

        throw new StoreException(ErrorCode.Forbidden, scope switch
        {
            AccessScope.Store => $"The caller is not allowed to {(action == StoreAction.Read ? "monitor" : "operate")} the store.",
            AccessScope.Records => $"The caller lacks the right {action} for these keys in namespace {space}.",
            _ => $"The caller lacks the right {action} for this {(scope == AccessScope.Lock ? "lock" : "lease")}.",
        });
    }
}
