using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using OrleansStore.Client.Orleans.Calls;

namespace OrleansStore.Client.Orleans;

/// <content>Leases.</content>
public sealed partial class GrainStore : ILeaseSource
{
    /// <inheritdoc/>
    TimeProvider ILeaseSource.LeaseClock => _settings.Time;

    /// <inheritdoc/>
    async ValueTask<LeaseId> ILeaseSource.MakeLeaseAsync(TimeSpan timeToLive, TimeSpan? timeout, CancellationToken cancellationToken)
    {
        var lease = new LeaseId(new UInt128(_settings.Random.NextUInt64(), _settings.Random.NextUInt64()));
        return await CommitLockAsync(
            Transaction.Of(Operation.Grant(lease, timeToLive), Guard.NotExists(lease.Key)), timeout, cancellationToken) is WriteOutcome.Applied
            ? lease
            : throw new StoreException(
                ErrorCode.Unavailable, "The store did not answer in time. A lease that was made all the same ends after its time to live.", isTransient: true);
    }

    /// <inheritdoc/>
    async ValueTask<bool> ILeaseSource.KeepLeaseAsync(LeaseId lease, TimeSpan? timeout, CancellationToken cancellationToken) =>
        await new GetCall(_router, lease.KeepAliveKey, options: null) { KeepAliveTimeout = timeout }
            .RunAsync(_settings, timeout ?? _settings.Options.Timeout, cancellationToken) is not null;

    /// <inheritdoc/>
    ValueTask<ImmutableArray<bool?>> ILeaseSource.KeepLeasesAsync(ImmutableArray<LeaseId> leases, TimeSpan? timeout, CancellationToken cancellationToken) =>
        new KeepLeasesCall(_router, leases) { KeepAliveTimeout = timeout }.RunAsync(_settings, timeout ?? _settings.Options.Timeout, cancellationToken);

    /// <inheritdoc/>
    async IAsyncEnumerable<ListedLease> ILeaseSource.ScanLeasesAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        for (byte[]? position = []; position is not null;)
        {
            var page = await Run(new PageCall(_router, CoordinationListing.ScanLeases(position)), options: null, cancellationToken);
            (var leases, position) = CoordinationListing.SelectLeases(page.Records, page.Next, ScanRequest.MaxLimit);
            foreach (var (id, timeToLive) in leases)
            {
                yield return new ListedLease(id, timeToLive);
            }
        }
    }

    /// <inheritdoc/>
    ValueTask<bool> ILeaseSource.KeepLeaseWithOthersAsync(LeaseId lease, TimeSpan timeout, CancellationToken cancellationToken) =>
        _leaseKeeper.KeepAsync(lease, timeout, cancellationToken);

    /// <inheritdoc/>
    ValueTask<LeaseState?> ILeaseSource.FindLeaseAsync(LeaseId lease, TimeSpan? timeout, CancellationToken cancellationToken) =>
        new FindLeaseCall(_router, lease).RunAsync(_settings, timeout ?? _settings.Options.Timeout, cancellationToken);

    /// <inheritdoc/>
    async ValueTask<bool> ILeaseSource.EndLeaseAsync(LeaseId lease, TimeSpan? timeout, CancellationToken cancellationToken) =>
        await CommitLockAsync(Transaction.Of(Operation.Delete(lease.Key)), timeout, cancellationToken) switch
        {
            WriteOutcome.Applied ended => ended.HasChanged,
            _ => throw new StoreException(
                ErrorCode.Unavailable, "The store did not answer in time. A lease that nobody keeps ends after its time to live.", isTransient: true),
        };
}
