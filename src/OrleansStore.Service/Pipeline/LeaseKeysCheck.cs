using OrleansStore.Service.Routing.Access;

namespace OrleansStore.Service.Pipeline;

/// <summary>A lease with an id of etcd has no owner. As in etcd, attaching a key to it or revoking it needs the right <c>write</c> on its keys.</summary>
/// <param name="auditName">The name of the request that uses the lease.</param>
/// <param name="lease">The lease.</param>
/// <param name="state">Its state, whose list of keys may be incomplete.</param>
/// <param name="isRevoked">Whether the request deletes the keys, including those that are not listed.</param>
internal sealed class LeaseKeysCheck(string auditName, LeaseId lease, LeaseState state, bool isRevoked) : GuardedRequest
{
    public override string AuditName => auditName;

    public override void RequireAccess(AccessCheck access) => access.KeysOf(lease, state.Keys, hasMore: isRevoked && state.Keys.Length < state.KeyCount);
}
