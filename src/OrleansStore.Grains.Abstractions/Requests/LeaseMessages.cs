namespace OrleansStore.Grains.Abstractions.Requests;

/// <summary>Creates a lease from an id that the caller has chosen at random. The store may replace a part of it, to record the owner.</summary>
[GenerateSerializer, Immutable, Alias("orleansstore.grant-lease")]
internal sealed record GrantLease(UInt128 Id, TimeSpan TimeToLive, RequestIdentity Identity) : RouterRequest<GrantedLease>
{
    public LeaseId Lease => new(Id);
}

/// <summary>The result of a grant, and the id of the lease if it was applied.</summary>
[GenerateSerializer, Immutable, Alias("orleansstore.granted-lease")]
internal sealed record GrantedLease(WriteResult Write, UInt128 Id);

/// <summary>Keeps a lease alive. The result is <see cref="ReadStatus.NotFound"/> if it has ended.</summary>
[GenerateSerializer, Immutable, Alias("orleansstore.keep-lease")]
internal sealed record KeepLease(UInt128 Id) : RouterRequest<ReadResult>
{
    public LeaseId Lease => new(Id);
}

/// <summary>Reads the state of a lease, which <see cref="LeaseState.Of"/> decodes.</summary>
[GenerateSerializer, Immutable, Alias("orleansstore.get-lease")]
internal sealed record GetLease(UInt128 Id) : RouterRequest<ReadResult>
{
    public LeaseId Lease => new(Id);
}

/// <summary>Ends a lease.</summary>
[GenerateSerializer, Immutable, Alias("orleansstore.revoke-lease")]
internal sealed record RevokeLease(UInt128 Id, RequestIdentity Identity) : RouterRequest<WriteResult>
{
    public LeaseId Lease => new(Id);
}

/// <summary>Lists a page of leases. The position of the first page is empty.</summary>
[GenerateSerializer, Immutable, Alias("orleansstore.list-leases")]
internal sealed record ListLeases(byte[] Position) : RouterRequest<ListingPage<LeaseSummary>>;

/// <summary>A lease and its time to live.</summary>
[GenerateSerializer, Immutable, Alias("orleansstore.lease-summary")]
internal sealed record LeaseSummary(UInt128 Id, TimeSpan TimeToLive);
