using System.Buffers.Binary;
using System.Collections.Immutable;
using System.Security.Claims;
using OrleansStore.Service.Pipeline;
using OrleansStore.Service.Routing.Access;
using OrleansStore.Service.Routing.Keyspaces;

namespace OrleansStore.Service.Requests;

/// <summary>Creates a local lease in a keyspace with one bucket. The status is <see cref="CoordinationStatus.Busy"/> if the id is in use.</summary>
internal sealed class GrantLocalLeaseRequest(LocalLease terms) : CompositeRequest<CoordinationReply<LeaseId>>
{
    private (LeaseId Lease, Transaction Write)? _grant;
    private int _buckets;

    /// <summary>The id. If it is null, the lease gets a random id and belongs to the caller.</summary>
    public LeaseId? Lease { get; init; }

    /// <summary>Further conditions of the grant. The first has the index 1 in the result.</summary>
    public ImmutableArray<Guard> Guards { get; init; } = [];

    /// <summary>Returns the changes to make together with the grant, given the id. Rights are checked only for keys of the default namespace.</summary>
    public Func<LeaseId, ImmutableArray<Operation>>? Records { get; init; }

    public override string AuditName => "grant-lease";

    public override ValueTask ValidateAsync(KeyspaceRouter router, RequestContext context, CancellationToken cancellationToken)
    {
        _buckets = router.Map.Slots.BucketCount.Value;
        return default;
    }

    public override void RequireAccess(AccessCheck access)
    {
        var (lease, write) = GrantFor(access.Principal);
        access.GrantLeases();
        access.Lease(lease);
        foreach (var guard in Guards.Where(static guard => guard.Key.Namespace == NamespaceId.Default))
        {
            access.Record(StoreAction.Read, guard.Key);
        }

        foreach (var operation in write.Operations.Where(static operation => operation.Key.Namespace == NamespaceId.Default))
        {
            access.Record(StoreAction.Write, operation.Key);
        }
    }

    public override async ValueTask<CoordinationReply<LeaseId>> RunAsync(IStoreService store, RequestContext context, CancellationToken cancellationToken)
    {
        if (_buckets > 1)
        {
            throw new StoreException(ErrorCode.BadRequest, $"A lease of etcd or Consul needs a keyspace with one bucket, but this one has {_buckets}.");
        }

        var (lease, write) = GrantFor(context.Principal);
        var (bucket, id, result) = await store.WriteAsync(write, default, context, cancellationToken);
        var status = result switch
        {
            { Status: WriteStatus.Applied } => CoordinationStatus.Ok,
            { Status: WriteStatus.PreconditionFailed, FailedGuard: 0 } => CoordinationStatus.Busy,
            _ => CoordinationStatus.Failed,
        };
        return new(status, bucket, id) { Write = result, Value = lease };
    }

    private (LeaseId Lease, Transaction Write) GrantFor(ClaimsPrincipal principal)
    {
        if (_grant is null)
        {
            var lease = Lease ?? LeaseOwnership.Create(
                InternalPrincipal.UserIdOf(principal), BinaryPrimitives.ReadUInt128BigEndian(CoordinationSteps.BitsOf(RequestId.None, principal)));
            var nonce = BinaryPrimitives.ReadUInt64BigEndian(CoordinationSteps.BitsOf(RequestId.None, principal));
            _grant = (lease, new Transaction([Guard.NotExists(lease.Key), .. Guards], [terms.Grant(lease, nonce), .. Records?.Invoke(lease) ?? []]));
        }

        return _grant.Value;
    }
}
