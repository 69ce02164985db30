using System.Buffers.Binary;
using System.Collections.Immutable;
using OrleansStore.Service.Pipeline;
using OrleansStore.Service.Routing.Access;
using OrleansStore.Service.Routing.Keyspaces;

namespace OrleansStore.Service.Requests;

/// <summary>Creates a lease. Its id is derived from the request id, so a repeated request gets the same lease.</summary>
internal sealed class GrantLeaseRequest(TimeSpan timeToLive, RequestIdentity identity) : CompositeRequest<CoordinationReply<LeaseId>>
{
    /// <summary>The id of the new lease.</summary>
    public LeaseId Lease { get; init; } = new(BinaryPrimitives.ReadUInt128BigEndian(CoordinationSteps.BitsOf(identity.Id)));

    public override void RequireAccess(AccessCheck access)
    {
        access.Lease(StoreAction.Read, Lease);
        access.Lease(StoreAction.Write, Lease);
    }

    public override async ValueTask<CoordinationReply<LeaseId>> RunAsync(IStoreService store, RequestContext context, CancellationToken cancellationToken)
    {
        var grant = Transaction.Of(Operation.Grant(Lease, timeToLive), Guard.NotExists(Lease.Key));
        var (bucket, id, result) = await store.WriteAsync(grant, identity, context, cancellationToken);
        return new(result.Status == WriteStatus.Applied ? CoordinationStatus.Ok : CoordinationStatus.Failed, bucket, id) { Write = result, Value = Lease };
    }
}

/// <summary>Keeps one lease alive. The value of the reply is its renewed time to live.</summary>
internal sealed class KeepLeaseRequest(LeaseId lease) : CompositeRequest<CoordinationReply<TimeSpan>>
{
    public override void RequireAccess(AccessCheck access) => access.Lease(StoreAction.Read, lease);

    public override ValueTask<CoordinationReply<TimeSpan>> RunAsync(IStoreService store, RequestContext context, CancellationToken cancellationToken) =>
        CoordinationSteps.ReadAsync(
            store, lease.KeepAliveKey, static record => LeaseState.TimeToLiveOf(record.Value.Span), CoordinationStatus.NotFound, context, cancellationToken);
}

/// <summary>Keeps many leases alive. The result is that of <see cref="IStoreService.KeepLeasesAsync"/>.</summary>
internal sealed class KeepLeasesRequest(ImmutableArray<LeaseId> leases) : DataRequest<ImmutableArray<TimeSpan?>>
{
    public ImmutableArray<LeaseId> Leases => leases;

    public override string OperationName => "keep-leases";

    public override ValueTask ValidateAsync(KeyspaceRouter router, RequestContext context, CancellationToken cancellationToken)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(leases.Length, StoreLimits.MaxKeptLeases, nameof(leases));
        return base.ValidateAsync(router, context, cancellationToken);
    }

    public override void RequireAccess(AccessCheck access)
    {
        foreach (var lease in leases)
        {
            access.Lease(StoreAction.Read, lease);
        }
    }

    public override ValueTask<ImmutableArray<TimeSpan?>> RouteAsync(KeyspaceRouter router, RequestContext context, CancellationToken cancellationToken) =>
        router.KeepLeasesAsync(leases, context, cancellationToken);

    public override string StatusOf(ImmutableArray<TimeSpan?> result) => nameof(ReadStatus.Found);

    protected override ImmutableArray<TimeSpan?> Throttled(KeyspaceRouter router) => [.. new TimeSpan?[leases.Length]];
}

/// <summary>Returns the remaining time and the keys of a lease, without keeping it alive.</summary>
internal sealed class GetLeaseRequest(LeaseId lease) : CompositeRequest<CoordinationReply<LeaseState>>
{
    public override void RequireAccess(AccessCheck access) => access.Lease(StoreAction.Read, lease);

    public override ValueTask<CoordinationReply<LeaseState>> RunAsync(IStoreService store, RequestContext context, CancellationToken cancellationToken) =>
        CoordinationSteps.ReadAsync(store, lease.StateKey, LeaseState.Of, CoordinationStatus.NotFound, context, cancellationToken);
}

/// <summary>Ends a lease, which deletes the records that are attached to it.</summary>
internal sealed class RevokeLeaseRequest(LeaseId lease, RequestIdentity identity) : CompositeRequest<CoordinationReply<bool>>
{
    public override void RequireAccess(AccessCheck access) => access.Lease(StoreAction.Write, lease);

    public override ValueTask<CoordinationReply<bool>> RunAsync(IStoreService store, RequestContext context, CancellationToken cancellationToken) =>
        CoordinationSteps.DeleteAsync(store, lease.Key, identity, CoordinationStatus.NotFound, context, cancellationToken);
}

/// <summary>Lists a page of leases. The position is the next position of the previous page, or empty for the first page.</summary>
internal sealed class ListLeasesRequest(ReadOnlyMemory<byte> position, int limit) : CompositeRequest<CoordinationPage<(LeaseId Id, TimeSpan TimeToLive)>>
{
    /// <summary>Whether the bytes can be a next position that this listing returned.</summary>
    public static bool IsPosition(byte[] position) => position.AsSpan().StartsWith(CoordinationListing.LeasePrefix.Span);

    public override void RequireAccess(AccessCheck access) => access.ListLeases();

    public override async ValueTask<CoordinationPage<(LeaseId Id, TimeSpan TimeToLive)>> RunAsync(
        IStoreService store, RequestContext context, CancellationToken cancellationToken)
    {
        var page = await store.ScanAsync(CoordinationListing.ScanLeases(position), context, cancellationToken);
        if (page.Status != ReadStatus.Found)
        {
            return new(page.Status, [], RetryAfter: page.RetryAfter);
        }

        var (leases, next) = CoordinationListing.SelectLeases(page.Records, page.Next?.ToArray(), limit);
        return new(ReadStatus.Found, leases, next);
    }
}
