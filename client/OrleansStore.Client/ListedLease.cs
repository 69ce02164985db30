namespace OrleansStore.Client;

/// <summary>A lease in the result of <see cref="LeaseExtensions.ListLeasesAsync"/>.</summary>
/// <param name="Id">The id of the lease. <see cref="LeaseExtensions.FindLeaseAsync"/> returns its records and its remaining time.</param>
/// <param name="TimeToLive">How long the lease outlives its last keep-alive.</param>
public sealed record ListedLease(LeaseId Id, TimeSpan TimeToLive);
