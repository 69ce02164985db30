using System.Collections.Immutable;

namespace OrleansStore.Client;

/// <summary>
/// The lease operations that a store implementation provides. Each can be repeated. Applications call <see cref="LeaseExtensions"/>, which is built on them.
/// </summary>
public interface ILeaseSource
{
    /// <summary>The clock that measures the time to live of leases in this process.</summary>
    TimeProvider LeaseClock { get; }

    /// <summary>Grants a lease.</summary>
    /// <param name="timeToLive">How long it outlives the last keep-alive.</param>
    /// <param name="timeout">The timeout of the call; null for the client's default.</param>
    /// <param name="cancellationToken">Cancels the call. A lease that was granted anyway expires after its time to live.</param>
    /// <exception cref="StoreException">The store was unavailable or refused the request.</exception>
    ValueTask<LeaseId> MakeLeaseAsync(TimeSpan timeToLive, TimeSpan? timeout, CancellationToken cancellationToken);

    /// <summary>Sends a keep-alive.</summary>
    /// <remarks>Pass the time to live as the timeout: an address that takes more than a sixth of it is abandoned for the next.</remarks>
    /// <returns>Whether the lease is alive. If so, it has its full time to live, counted from before this call.</returns>
    /// <exception cref="StoreException">The call timed out.</exception>
    ValueTask<bool> KeepLeaseAsync(LeaseId lease, TimeSpan? timeout, CancellationToken cancellationToken);

    /// <summary>Sends keep-alives for many leases in one request.</summary>
    /// <param name="leases">From 1 to <see cref="StoreLimits.MaxKeptLeases"/> leases.</param>
    /// <param name="timeout">The timeout of the call; null for the client's default.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <returns>For each lease, whether it is alive, as <see cref="KeepLeaseAsync"/> returns it; null if that could not be determined in time.</returns>
    /// <exception cref="StoreException">The call timed out.</exception>
    async ValueTask<ImmutableArray<bool?>> KeepLeasesAsync(ImmutableArray<LeaseId> leases, TimeSpan? timeout, CancellationToken cancellationToken)
    {
        var lives = ImmutableArray.CreateBuilder<bool?>(leases.Length);
        foreach (var lease in leases)
        {
            lives.Add(await KeepLeaseAsync(lease, timeout, cancellationToken).ConfigureAwait(false));
        }

        return lives.MoveToImmutable();
    }

    /// <summary>Sends a keep-alive in one batch with others that are due at the same time. Batching adds a few milliseconds and saves many requests.</summary>
    /// <returns>As <see cref="KeepLeaseAsync"/>.</returns>
    /// <exception cref="StoreException">The call timed out.</exception>
    ValueTask<bool> KeepLeaseWithOthersAsync(LeaseId lease, TimeSpan timeout, CancellationToken cancellationToken) =>
        KeepLeaseAsync(lease, timeout, cancellationToken);

    /// <summary>Returns the state and keys of a lease without renewing it.</summary>
    /// <returns>Null if the lease has ended.</returns>
    /// <exception cref="StoreException">The call timed out.</exception>
    ValueTask<LeaseState?> FindLeaseAsync(LeaseId lease, TimeSpan? timeout, CancellationToken cancellationToken);

    /// <summary>Lists all leases.</summary>
    /// <exception cref="StoreException">The call timed out.</exception>
    IAsyncEnumerable<ListedLease> ScanLeasesAsync(CancellationToken cancellationToken) =>
        throw new NotSupportedException($"{GetType().Name} cannot list leases.");

    /// <summary>Revokes a lease.</summary>
    /// <returns>False if the lease had already ended.</returns>
    /// <exception cref="StoreException">The store was unavailable.</exception>
    ValueTask<bool> EndLeaseAsync(LeaseId lease, TimeSpan? timeout, CancellationToken cancellationToken);
}
