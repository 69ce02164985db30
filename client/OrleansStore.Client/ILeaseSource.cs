using System.Collections.Immutable;

namespace OrleansStore.Client;

/// <summary>What a flavour of the store does for leases: the steps that <see cref="LeaseExtensions"/> is made of, each of which may be repeated. Programs call those extensions.</summary>
public interface ILeaseSource
{
    /// <summary>The clock by which the time of a lease is counted here.</summary>
    TimeProvider LeaseClock { get; }

    /// <summary>Makes a lease.</summary>
    /// <param name="timeToLive">How long it outlives the last keep-alive.</param>
    /// <param name="timeout">How long the call may take; null for the default of the store object.</param>
    /// <param name="cancellationToken">Ends the waiting. A lease that was made all the same ends after its time to live.</param>
    /// <exception cref="StoreException">The store could not take the request, or refused it.</exception>
    ValueTask<LeaseId> MakeLeaseAsync(TimeSpan timeToLive, TimeSpan? timeout, CancellationToken cancellationToken);

    /// <summary>Gives a keep-alive.</summary>
    /// <remarks>Pass the time to live as the timeout: an address that takes more than a sixth of it is abandoned for the next.</remarks>
    /// <returns>Whether the lease lives: for its whole time to live, counted from before this call.</returns>
    /// <exception cref="StoreException">There was no answer in time.</exception>
    ValueTask<bool> KeepLeaseAsync(LeaseId lease, TimeSpan? timeout, CancellationToken cancellationToken);

    /// <summary>Gives keep-alives of many leases, with one request.</summary>
    /// <param name="leases">From 1 to <see cref="StoreLimits.MaxKeptLeases"/> leases.</param>
    /// <param name="timeout">How long the call may take; null for the default of the store object.</param>
    /// <param name="cancellationToken">Ends the waiting.</param>
    /// <returns>For each whether it lives, as <see cref="KeepLeaseAsync"/> tells it; null where that could not be found out in time.</returns>
    /// <exception cref="StoreException">There was no answer in time.</exception>
    async ValueTask<ImmutableArray<bool?>> KeepLeasesAsync(ImmutableArray<LeaseId> leases, TimeSpan? timeout, CancellationToken cancellationToken)
    {
        var lives = ImmutableArray.CreateBuilder<bool?>(leases.Length);
        foreach (var lease in leases)
        {
            lives.Add(await KeepLeaseAsync(lease, timeout, cancellationToken).ConfigureAwait(false));
        }

        return lives.MoveToImmutable();
    }

    /// <summary>Gives the keep-alive of a lease together with those of others that fall due at the same time: later by some milliseconds, and for much less.</summary>
    /// <returns>As <see cref="KeepLeaseAsync"/>.</returns>
    /// <exception cref="StoreException">There was no answer in time.</exception>
    ValueTask<bool> KeepLeaseWithOthersAsync(LeaseId lease, TimeSpan timeout, CancellationToken cancellationToken) => KeepLeaseAsync(lease, timeout, cancellationToken);

    /// <summary>Tells what belongs to a lease; no keep-alive.</summary>
    /// <returns>Null where it has ended.</returns>
    /// <exception cref="StoreException">There was no answer in time.</exception>
    ValueTask<LeaseState?> FindLeaseAsync(LeaseId lease, TimeSpan? timeout, CancellationToken cancellationToken);

    /// <summary>Lists all leases.</summary>
    /// <exception cref="StoreException">There was no answer in time.</exception>
    IAsyncEnumerable<ListedLease> ScanLeasesAsync(CancellationToken cancellationToken) =>
        throw new NotSupportedException($"{GetType().Name} cannot list leases.");

    /// <summary>Ends a lease.</summary>
    /// <returns>False where it had ended before.</returns>
    /// <exception cref="StoreException">The store could not take the request.</exception>
    ValueTask<bool> EndLeaseAsync(LeaseId lease, TimeSpan? timeout, CancellationToken cancellationToken);
}
