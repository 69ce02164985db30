using System.Collections.Immutable;

namespace OrleansStore.Client;

/// <summary>Extension methods for leases. A lease is a time to live that records of any bucket share and that a running process renews.</summary>
public static class LeaseExtensions
{
    /// <summary>
    /// Grants a lease and keeps it alive: <c>await using var lease = await store.GrantLeaseAsync(TimeSpan.FromSeconds(30));</c>. Attach records to it with
    /// <see cref="WriteOptions.Lease"/>.
    /// </summary>
    /// <param name="store">The store.</param>
    /// <param name="timeToLive">
    /// How long its records outlive this process; in [<see cref="StoreLimits.MinLeaseTimeToLive"/>, <see cref="StoreLimits.MaxLeaseTimeToLive"/>].
    /// </param>
    /// <param name="cancellationToken">Cancels the call. A lease that was granted anyway expires after its time to live.</param>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="timeToLive"/> is out of range.</exception>
    /// <exception cref="StoreException">The store was unavailable or refused the request.</exception>
    /// <exception cref="NotSupportedException">This store implementation does not support leases.</exception>
    public static async Task<StoreLease> GrantLeaseAsync(this IStore store, TimeSpan timeToLive, CancellationToken cancellationToken = default)
    {
        Arguments.InRange(timeToLive, StoreLimits.MinLeaseTimeToLive, StoreLimits.MaxLeaseTimeToLive);
        var source = SourceOf(store);
        while (true)
        {
            var sentAt = source.LeaseClock.GetTimestamp();
            var lease = await source.MakeLeaseAsync(timeToLive, timeout: null, cancellationToken).ConfigureAwait(false);
            var lives = true;
            if (source.LeaseClock.GetElapsedTime(sentAt) > timeToLive / 2)
            {
                // After a slow response the lease may be close to expiry, so renew it first.
                sentAt = source.LeaseClock.GetTimestamp();
                lives = await source.KeepLeaseAsync(lease, timeout: null, cancellationToken).ConfigureAwait(false);
            }

            if (lives)
            {
                return new StoreLease(source, lease, timeToLive, sentAt);
            }
        }
    }

    /// <summary>Grants a lease without automatic renewal. Keep it alive with <see cref="KeepLeaseAsync"/>.</summary>
    /// <inheritdoc cref="GrantLeaseAsync"/>
    public static ValueTask<LeaseId> MakeLeaseAsync(this IStore store, TimeSpan timeToLive, CancellationToken cancellationToken = default)
    {
        Arguments.InRange(timeToLive, StoreLimits.MinLeaseTimeToLive, StoreLimits.MaxLeaseTimeToLive);
        return SourceOf(store).MakeLeaseAsync(timeToLive, timeout: null, cancellationToken);
    }

    /// <summary>Sends a keep-alive for a lease that was granted elsewhere.</summary>
    /// <param name="store">The store.</param>
    /// <param name="lease">The lease.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <returns>Whether the lease is alive. If so, it has its full time to live, counted from before this call.</returns>
    /// <exception cref="StoreException">The call timed out.</exception>
    public static ValueTask<bool> KeepLeaseAsync(this IStore store, LeaseId lease, CancellationToken cancellationToken = default) =>
        SourceOf(store).KeepLeaseAsync(lease, timeout: null, cancellationToken);

    /// <summary>Sends keep-alives for leases that were granted elsewhere, up to <see cref="StoreLimits.MaxKeptLeases"/> per request.</summary>
    /// <param name="store">The store.</param>
    /// <param name="leases">The leases.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <returns>For each lease, whether it is alive, as <see cref="KeepLeaseAsync"/> returns it; null if that could not be determined in time.</returns>
    /// <exception cref="StoreException">The call timed out.</exception>
    public static async ValueTask<ImmutableArray<bool?>> KeepLeasesAsync(
        this IStore store, IEnumerable<LeaseId> leases, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(leases);
        var source = SourceOf(store);
        var lives = ImmutableArray.CreateBuilder<bool?>();
        foreach (var part in leases.Chunk(StoreLimits.MaxKeptLeases))
        {
            lives.AddRange(await source.KeepLeasesAsync([.. part], timeout: null, cancellationToken).ConfigureAwait(false));
        }

        return lives.ToImmutable();
    }

    /// <summary>Returns the state and keys of a lease.</summary>
    /// <param name="store">The store.</param>
    /// <param name="lease">The lease.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <returns>Null if the lease has ended.</returns>
    /// <exception cref="StoreException">The call timed out.</exception>
    public static ValueTask<LeaseState?> FindLeaseAsync(this IStore store, LeaseId lease, CancellationToken cancellationToken = default) =>
        SourceOf(store).FindLeaseAsync(lease, timeout: null, cancellationToken);

    /// <summary>Lists the leases of the keyspace in the order of their ids, page by page. Listing extends no lease.</summary>
    /// <param name="store">The store.</param>
    /// <param name="cancellationToken">Ends the listing.</param>
    /// <remarks>The result is not a snapshot: a lease that is granted or ends during the listing may or may not be in it.</remarks>
    /// <exception cref="StoreException">There was no answer in time, or the datacenter runs a release that cannot list leases.</exception>
    public static IAsyncEnumerable<ListedLease> ListLeasesAsync(this IStore store, CancellationToken cancellationToken = default) =>
        SourceOf(store).ScanLeasesAsync(cancellationToken);

    /// <summary>Revokes a lease by its id, for example one that another process keeps alive.</summary>
    /// <param name="store">The store.</param>
    /// <param name="lease">The lease.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <returns>False if the lease had already ended.</returns>
    /// <exception cref="StoreException">The store was unavailable.</exception>
    public static ValueTask<bool> RevokeLeaseAsync(this IStore store, LeaseId lease, CancellationToken cancellationToken = default) =>
        SourceOf(store).EndLeaseAsync(lease, timeout: null, cancellationToken);

    internal static ILeaseSource SourceOf(IStore store)
    {
        ArgumentNullException.ThrowIfNull(store);
        return store as ILeaseSource ?? throw new NotSupportedException(
            $"{store.GetType().Name} does not support leases. It must implement {nameof(ILeaseSource)}.");
    }
}
