using System.Collections.Immutable;
using OrleansStore.Client.Http;
using OrleansStore.Client.Http.Requests;

namespace OrleansStore.Client;

/// <content>Leases.</content>
public sealed partial class HttpStore : ILeaseSource
{
    /// <inheritdoc/>
    TimeProvider ILeaseSource.LeaseClock => _environment.Time;

    /// <inheritdoc/>
    async ValueTask<LeaseId> ILeaseSource.MakeLeaseAsync(TimeSpan timeToLive, TimeSpan? timeout, CancellationToken cancellationToken)
    {
        GrantLeaseCall? call = null;
        var outcome = await _tickets.CommitAsync(null, timeout ?? _options.Timeout, (ticket, left) =>
        {
            call = new GrantLeaseCall(timeToLive, ticket, _options.MaxAnswerBytes);
            return new CallRun<WriteOutcome>(_environment, call, left, cancellationToken).RunAsync();
        }).ConfigureAwait(false);
        return call!.Lease ?? throw LeaseExtensions.Unknown(outcome);
    }

    /// <inheritdoc/>
    async ValueTask<bool> ILeaseSource.KeepLeaseAsync(LeaseId lease, TimeSpan? timeout, CancellationToken cancellationToken) =>
        (await KeepAliveAsync(new KeepLeaseCall(lease, _options.MaxAnswerBytes), timeout, cancellationToken).ConfigureAwait(false)).IsAlive;

    /// <inheritdoc/>
    async ValueTask<ImmutableArray<bool?>> ILeaseSource.KeepLeasesAsync(
        ImmutableArray<LeaseId> leases, TimeSpan? timeout, CancellationToken cancellationToken) =>
        (await KeepAliveAsync(new KeepLeasesCall(leases, _options.MaxAnswerBytes), timeout, cancellationToken).ConfigureAwait(false)).Lives;

    /// <inheritdoc/>
    IAsyncEnumerable<ListedLease> ILeaseSource.ScanLeasesAsync(CancellationToken cancellationToken) =>
        ListAsync(cursor => ListingCall.ForLeases(cursor, _options.MaxAnswerBytes), cancellationToken);

    /// <inheritdoc/>
    ValueTask<bool> ILeaseSource.KeepLeaseWithOthersAsync(LeaseId lease, TimeSpan timeout, CancellationToken cancellationToken) =>
        _leaseKeeper.KeepAsync(lease, timeout, cancellationToken);

    /// <inheritdoc/>
    ValueTask<LeaseState?> ILeaseSource.FindLeaseAsync(LeaseId lease, TimeSpan? timeout, CancellationToken cancellationToken) =>
        new CallRun<LeaseState?>(_environment, new FindLeaseCall(lease, _options.MaxAnswerBytes), timeout ?? _options.Timeout, cancellationToken).RunAsync();

    /// <inheritdoc/>
    async ValueTask<bool> ILeaseSource.EndLeaseAsync(LeaseId lease, TimeSpan? timeout, CancellationToken cancellationToken)
    {
        try
        {
            var outcome = await _tickets.CommitAsync(null, timeout ?? _options.Timeout, (ticket, left) =>
                new CallRun<WriteOutcome>(_environment, new EndLeaseCall(lease, ticket, _options.MaxAnswerBytes), left, cancellationToken).RunAsync())
                    .ConfigureAwait(false);

            // If a retry finds no lease after an attempt with an unknown outcome, treat the lease as revoked by that attempt.
            return outcome is WriteOutcome.Applied or WriteOutcome.Unknown { Cause: StoreException { Code: ErrorCode.NotFound } }
                ? true
                : throw LeaseExtensions.Unknown(outcome);
        }
        catch (StoreException e) when (e.Code == ErrorCode.NotFound)
        {
            return false;
        }
    }
}
