namespace OrleansStore.Service.Routing.Access;

/// <summary>The upper 64 bits of a lease id are the id of the user that owns the lease, so that a check needs no read.</summary>
internal static class LeaseOwnership
{
    public static ulong OwnerOf(LeaseId lease) => (ulong)(lease.Value >> 64);

    /// <summary>Returns the id of a new lease. A caller that is not authenticated has the user id 0, and its lease has no owner.</summary>
    public static LeaseId Create(ulong userId, UInt128 random) => new(userId == 0 ? random : new UInt128(userId, unchecked((ulong)random)));
}
