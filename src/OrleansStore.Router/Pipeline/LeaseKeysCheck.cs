using OrleansStore.Service.Routing.Access;

namespace OrleansStore.Service.Pipeline;

/// <summary>Revoking a lease without an owner needs the right <c>write</c> on its keys. As in etcd, so does attaching a key to one with an etcd id.</summary>
/// <param name="auditName">The name of the request that uses the lease.</param>
/// <param name="lease">The lease.</param>
/// <param name="state">Its state, whose list of keys may be incomplete.</param>
/// <param name="isRevoked">Whether the request deletes the keys, including those that are not listed.</param>
internal sealed class LeaseKeysCheck(string auditName, LeaseId lease, LeaseState state, bool isRevoked) : GuardedRequest
{
    public override string AuditName => auditName;

    public override void RequireAccess(AccessCheck access) => access.KeysOf(lease, state.Keys, hasMore: isRevoked && state.Keys.Length < state.KeyCount);
}
