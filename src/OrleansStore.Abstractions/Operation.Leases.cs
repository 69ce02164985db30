namespace OrleansStore;

/// <content>Leases.</content>
public sealed partial class Operation
{
    /// <summary>Creates a lease. Deleting <see cref="LeaseId.Key"/> revokes it.</summary>
    /// <param name="lease">The lease id, which must not have been used before.</param>
    /// <param name="timeToLive">
    /// How long it outlives the last keep-alive; in [<see cref="StoreLimits.MinLeaseTimeToLive"/>, <see cref="StoreLimits.MaxLeaseTimeToLive"/>].
    /// </param>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="timeToLive"/> is out of range.</exception>
    public static Operation Grant(LeaseId lease, TimeSpan timeToLive) => Put(lease.Key, LeaseState.Encode(timeToLive));
}
