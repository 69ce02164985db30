using System.Collections.Immutable;

namespace OrleansStore.Client;

/// <summary>Leases: a time to live that records of all buckets share, and that a living process extends.</summary>
public static class LeaseExtensions
{
    /// <summary>Makes a lease and keeps it alive: <c>await using var lease = await store.GrantLeaseAsync(TimeSpan.FromSeconds(30));</c>, and then puts with <see cref="WriteOptions.Lease"/>.</summary>
    /// <param name="store">The store.</param>
    /// <param name="timeToLive">How long its records outlive this process; in [<see cref="StoreLimits.MinLeaseTimeToLive"/>, <see cref="StoreLimits.MaxLeaseTimeToLive"/>].</param>
    /// <param name="cancellationToken">Ends the waiting. A lease that was made at that very moment ends after its time to live.</param>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="timeToLive"/> is out of range.</exception>
    /// <exception cref="StoreException">The store refused the request, or could not take it.</exception>
    /// <exception cref="NotSupportedException">This flavour of the store has no leases.</exception>
    public static async Task<StoreLease> GrantLeaseAsync(this IStore store, TimeSpan timeToLive, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(timeToLive, StoreLimits.MinLeaseTimeToLive);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(timeToLive, StoreLimits.MaxLeaseTimeToLive);
        var source = SourceOf(store);
        while (true)
        {
            var sentAt = source.LeaseClock.GetTimestamp();
            var lease = await source.MakeLeaseAsync(timeToLive, timeout: null, cancellationToken).ConfigureAwait(false);
            var lives = true;
            if (source.LeaseClock.GetElapsedTime(sentAt) > timeToLive / 2)
            {
                // An answer that took long says little of now.
                sentAt = source.LeaseClock.GetTimestamp();
                lives = await source.KeepLeaseAsync(lease, timeout: null, cancellationToken).ConfigureAwait(false);
            }

            if (lives)
            {
                return new StoreLease(source, lease, timeToLive, sentAt);
            }
        }
    }

    /// <summary>Makes a lease that somebody keeps alive with <see cref="KeepLeaseAsync"/>.</summary>
    /// <inheritdoc cref="GrantLeaseAsync"/>
    public static ValueTask<LeaseId> MakeLeaseAsync(this IStore store, TimeSpan timeToLive, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(timeToLive, StoreLimits.MinLeaseTimeToLive);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(timeToLive, StoreLimits.MaxLeaseTimeToLive);
        return SourceOf(store).MakeLeaseAsync(timeToLive, timeout: null, cancellationToken);
    }

    /// <summary>Gives a keep-alive for a lease that was made elsewhere.</summary>
    /// <param name="store">The store.</param>
    /// <param name="lease">The lease.</param>
    /// <param name="cancellationToken">Ends the waiting.</param>
    /// <returns>Whether the lease lives: for its whole time to live, counted from before this call.</returns>
    /// <exception cref="StoreException">There was no answer in time.</exception>
    public static ValueTask<bool> KeepLeaseAsync(this IStore store, LeaseId lease, CancellationToken cancellationToken = default) =>
        SourceOf(store).KeepLeaseAsync(lease, timeout: null, cancellationToken);

    /// <summary>Gives keep-alives of leases that were made elsewhere, up to <see cref="StoreLimits.MaxKeptLeases"/> with one request.</summary>
    /// <param name="store">The store.</param>
    /// <param name="leases">The leases.</param>
    /// <param name="cancellationToken">Ends the waiting.</param>
    /// <returns>For each whether it lives, as <see cref="KeepLeaseAsync"/> tells it; null where that could not be found out in time.</returns>
    /// <exception cref="StoreException">There was no answer in time.</exception>
    public static async ValueTask<ImmutableArray<bool?>> KeepLeasesAsync(this IStore store, IEnumerable<LeaseId> leases, CancellationToken cancellationToken = default)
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

    /// <summary>Tells what belongs to a lease.</summary>
    /// <param name="store">The store.</param>
    /// <param name="lease">The lease.</param>
    /// <param name="cancellationToken">Ends the waiting.</param>
    /// <returns>Null where it has ended.</returns>
    /// <exception cref="StoreException">There was no answer in time.</exception>
    public static ValueTask<LeaseState?> FindLeaseAsync(this IStore store, LeaseId lease, CancellationToken cancellationToken = default) =>
        SourceOf(store).FindLeaseAsync(lease, timeout: null, cancellationToken);

    /// <summary>Lists the leases of the keyspace in the order of their ids, page by page. Listing extends no lease.</summary>
    /// <param name="store">The store.</param>
    /// <param name="cancellationToken">Ends the listing.</param>
    /// <remarks>The result is not a snapshot: a lease that is granted or ends during the listing may or may not be in it.</remarks>
    /// <exception cref="StoreException">There was no answer in time, or the datacenter runs a release that cannot list leases.</exception>
    public static IAsyncEnumerable<ListedLease> ListLeasesAsync(this IStore store, CancellationToken cancellationToken = default) =>
        SourceOf(store).ScanLeasesAsync(cancellationToken);

    /// <summary>Ends a lease that somebody else keeps.</summary>
    /// <param name="store">The store.</param>
    /// <param name="lease">The lease.</param>
    /// <param name="cancellationToken">Ends the waiting.</param>
    /// <returns>False where it had ended before.</returns>
    /// <exception cref="StoreException">The store could not take the request.</exception>
    public static ValueTask<bool> RevokeLeaseAsync(this IStore store, LeaseId lease, CancellationToken cancellationToken = default) =>
        SourceOf(store).EndLeaseAsync(lease, timeout: null, cancellationToken);

    internal static ILeaseSource SourceOf(IStore store)
    {
        ArgumentNullException.ThrowIfNull(store);
        return store as ILeaseSource ?? throw new NotSupportedException($"{store.GetType().Name} has no leases: it does not implement {nameof(ILeaseSource)}.");
    }

    /// <summary>Nobody can say what became of a request for a lease: it may be asked for again, and what was made ends by itself.</summary>
    internal static StoreException Unknown(WriteOutcome outcome) => new(
        ErrorCode.Unavailable, "The store did not answer in time. A lease that was made all the same ends after its time to live.", isTransient: true, (outcome as WriteOutcome.Unknown)?.Cause);
}
