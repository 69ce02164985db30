using System.Buffers.Binary;
using System.Collections.Immutable;
using System.Security.Claims;
using OrleansStore.Service.Admission;
using OrleansStore.Service.Pipeline;
using OrleansStore.Service.Routing.Access;
using OrleansStore.Service.Routing.Keyspaces;

namespace OrleansStore.Service.Requests;

/// <summary>Creates a lease. Its id is derived from the request id, so a repeated request gets the same lease.</summary>
internal sealed class GrantLeaseRequest(TimeSpan timeToLive, RequestIdentity identity) : CompositeRequest<CoordinationReply<LeaseId>>
{
    private LeaseId? _granted;

    /// <summary>The id that the caller proposes, if any. The upper half is replaced with the id of an authenticated user, so use the id of the reply.</summary>
    public LeaseId? Lease { get; init; }

    public override string AuditName => "grant-lease";

    public override void RequireAccess(AccessCheck access)
    {
        access.OwnId(identity.Id);
        access.GrantLeases();
        access.Lease(IdFor(access.Principal));
        access.Lease(IdFor(access.Principal));
    }

    public override async ValueTask<CoordinationReply<LeaseId>> RunAsync(IStoreService store, RequestContext context, CancellationToken cancellationToken)
    {
        var lease = IdFor(context.Principal);
        var grant = Transaction.Of(Operation.Grant(lease, timeToLive), Guard.NotExists(lease.Key));
        var (bucket, id, result) = await store.WriteAsync(grant, identity, context, cancellationToken);
        return new(result.Status == WriteStatus.Applied ? CoordinationStatus.Ok : CoordinationStatus.Failed, bucket, id) { Write = result, Value = lease };
    }

    private LeaseId IdFor(ClaimsPrincipal principal) => _granted ??= LeaseOwnership.Create(
        InternalPrincipal.UserIdOf(principal), Lease?.Value ?? BinaryPrimitives.ReadUInt128BigEndian(CoordinationSteps.BitsOf(identity.Id, principal)));
}

/// <summary>Keeps one lease alive. The value of the reply is its renewed time to live.</summary>
internal sealed class KeepLeaseRequest(LeaseId lease) : CompositeRequest<CoordinationReply<TimeSpan>>
{
    public override string AuditName => "keep-lease";

    public override void RequireAccess(AccessCheck access) => access.Lease(lease);

    public override ValueTask<CoordinationReply<TimeSpan>> RunAsync(IStoreService store, RequestContext context, CancellationToken cancellationToken) =>
        CoordinationSteps.ReadAsync(
            store, lease.KeepAliveKey, static record => LeaseState.TimeToLiveOf(record.Value.Span), CoordinationStatus.NotFound, context, cancellationToken);
}

/// <summary>Keeps many leases alive. It sends one request to each bucket that owns any of them.</summary>
/// <remarks>The result is the renewed time to live of each lease: zero if the lease has ended, and null if its bucket did not respond.</remarks>
internal sealed class KeepLeasesRequest(ImmutableArray<LeaseId> leases) : DataRequest<ImmutableArray<TimeSpan?>>
{
    public ImmutableArray<LeaseId> Leases => leases;

    public override string OperationName => "keep-leases";

    protected override (WorkKind Kind, int Cost) Work => (WorkKind.Renewal, 1);

    public override ValueTask ValidateAsync(KeyspaceRouter router, RequestContext context, CancellationToken cancellationToken)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(leases.Length, StoreLimits.MaxKeptLeases, nameof(leases));
        return base.ValidateAsync(router, context, cancellationToken);
    }

    public override void RequireAccess(AccessCheck access)
    {
        foreach (var lease in leases)
        {
            access.Lease(lease);
        }
    }

    public override ValueTask<ImmutableArray<TimeSpan?>> RouteAsync(KeyspaceRouter router, RequestContext context, CancellationToken cancellationToken) =>
        router.Leases.KeepAliveAsync(leases, context, cancellationToken);

    public override string StatusOf(ImmutableArray<TimeSpan?> result) => nameof(ReadStatus.Found);

    protected override ImmutableArray<TimeSpan?> Throttled(KeyspaceRouter router) => [.. new TimeSpan?[leases.Length]];
}

/// <summary>Returns the remaining time and the keys of a lease, without keeping it alive.</summary>
internal sealed class GetLeaseRequest(LeaseId lease) : CompositeRequest<CoordinationReply<LeaseState>>
{
    private KeyspaceRights? _limits;

    public override string AuditName => "get-lease";

    public override void RequireAccess(AccessCheck access)
    {
        access.Lease(lease);
        _limits = access.Limits;
    }

    public override async ValueTask<CoordinationReply<LeaseState>> RunAsync(IStoreService store, RequestContext context, CancellationToken cancellationToken)
    {
        var reply = await CoordinationSteps.ReadAsync(store, lease.StateKey, LeaseState.Of, CoordinationStatus.NotFound, context, cancellationToken);
        if (reply.Value is not { } state || _limits is not { } rights || rights.Covers(KeyRights.Read, new KeyRange(NamespaceId.Default)))
        {
            return reply;
        }

        // Keys that did not fit into the list cannot be checked, so they are not counted.
        var keys = state.Keys.RemoveAll(key => !rights.Covers(KeyRights.Read, key.Bytes.Span));
        state = state with { Keys = keys, KeyCount = keys.Length };
        return reply with { Value = state, Read = reply.Read! with { Record = state.InPlaceOf(reply.Read.Record!) } };
    }
}

/// <summary>Ends a lease, which deletes the records that are attached to it.</summary>
internal sealed class RevokeLeaseRequest(LeaseId lease, RequestIdentity identity) : CompositeRequest<CoordinationReply<bool>>
{
    public override string AuditName => "revoke-lease";

    public override void RequireAccess(AccessCheck access)
    {
        access.OwnId(identity.Id);
        access.Revoke(lease);
    }

    public override ValueTask<CoordinationReply<bool>> RunAsync(IStoreService store, RequestContext context, CancellationToken cancellationToken) =>
        CoordinationSteps.DeleteAsync(store, lease.Key, identity, CoordinationStatus.NotFound, context, cancellationToken);
}

/// <summary>Lists a page of the leases that the caller may use. The position is the next position of the previous page, or empty at first.</summary>
internal sealed class ListLeasesRequest(ReadOnlyMemory<byte> position, int limit) : CompositeRequest<CoordinationPage<(LeaseId Id, TimeSpan TimeToLive)>>
{
    private KeyspaceRights? _limits;

    public override string AuditName => "list-leases";

    /// <summary>Whether the bytes can be a next position that this listing returned.</summary>
    public static bool IsPosition(byte[] position) => position.AsSpan().StartsWith(CoordinationListing.LeasePrefix.Span);

    public override void RequireAccess(AccessCheck access)
    {
        access.GrantLeases();
        _limits = access.Limits;
    }

    public override async ValueTask<CoordinationPage<(LeaseId Id, TimeSpan TimeToLive)>> RunAsync(
        IStoreService store, RequestContext context, CancellationToken cancellationToken)
    {
        var page = await store.ScanAsync(CoordinationListing.ScanLeases(position), context, cancellationToken);
        if (page.Status != ReadStatus.Found)
        {
            return new(page.Status, [], RetryAfter: page.RetryAfter);
        }

        var (leases, next) = CoordinationListing.SelectLeases(page.Records, page.Next?.ToArray(), limit);
        return new(ReadStatus.Found, _limits is { } rights ? leases.FindAll(lease => rights.MayUse(lease.Id)) : leases, next) { Revision = page.Revision };
    }
}
