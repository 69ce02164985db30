using System.Runtime.CompilerServices;
using OrleansStore.Client.Http;
using OrleansStore.Client.Http.Identity;
using OrleansStore.Client.Http.Requests;

namespace OrleansStore.Client;

/// <content>Locks.</content>
public sealed partial class HttpStore : ILockSource
{
    /// <inheritdoc/>
    TimeProvider ILockSource.LockClock => _environment.Time;

    /// <inheritdoc/>
    async ValueTask<LockPlace?> ILockSource.TakeLockAsync(
        StoreKey name, LockOptions options, bool waits, TimeSpan? timeout, CancellationToken cancellationToken)
    {
        CarriedOverHttp.Check(name);
        TakeLockCall? call = null;
        WriteTicket? used = null;
        try
        {
            var outcome = await _tickets.CommitAsync(null, timeout ?? _options.Timeout, (ticket, left) =>
            {
                (call, used) = (new TakeLockCall(name, options, waits, ticket, _options.MaxAnswerBytes), ticket);
                return new CallRun<WriteOutcome>(_environment, call, left, cancellationToken).RunAsync();
            }).ConfigureAwait(false);
            return call!.Place ?? throw LockWithdrawal.Abandon(this, name, outcome, _ => RepeatAsync());
        }
        catch (StoreException e) when (e.Code == ErrorCode.LockHeld)
        {
            return null;
        }

        // The server chooses the nonce, so only the repeated request returns the token.
        async Task<LockPlace?> RepeatAsync()
        {
            var repeated = new TakeLockCall(name, options, waits, used!, _options.MaxAnswerBytes);

            // The queue entry is set only if the request was applied, so the outcome is not needed here.
            _ = await new CallRun<WriteOutcome>(_environment, repeated, _options.Timeout, CancellationToken.None).RunAsync().ConfigureAwait(false);
            return repeated.Place;
        }
    }

    /// <inheritdoc/>
    async ValueTask<LockStanding> ILockSource.KeepLockAsync(LockToken place, TimeSpan? timeout, CancellationToken cancellationToken) =>
        (await KeepAliveAsync(new KeepLockCall(place, _options.MaxAnswerBytes), timeout, cancellationToken).ConfigureAwait(false)).Standing;

    /// <inheritdoc/>
    IAsyncEnumerable<ListedLock> ILockSource.ScanLocksAsync(ReadOnlyMemory<byte> prefix, CancellationToken cancellationToken) =>
        ListAsync(cursor => ListingCall.ForLocks(prefix, cursor, _options.MaxAnswerBytes), cancellationToken);

    /// <inheritdoc/>
    ValueTask<LockInfo?> ILockSource.FindLockAsync(StoreKey name, TimeSpan? timeout, CancellationToken cancellationToken)
    {
        CarriedOverHttp.Check(name);
        return new CallRun<LockInfo?>(_environment, new FindLockCall(name, _options.MaxAnswerBytes), timeout ?? _options.Timeout, cancellationToken).RunAsync();
    }

    /// <inheritdoc/>
    async ValueTask<bool> ILockSource.ReleaseLockAsync(LockToken place, TimeSpan? timeout, CancellationToken cancellationToken)
    {
        try
        {
            var outcome = await _tickets.CommitAsync(null, timeout ?? _options.Timeout, (ticket, left) =>
                new CallRun<WriteOutcome>(_environment, new ReleaseLockCall(place, ticket, _options.MaxAnswerBytes), left, cancellationToken)
                    .RunWithinAsync(timeout)).ConfigureAwait(false);
            return outcome is WriteOutcome.Applied ? true : throw LockAnswers.Unknown(outcome);
        }
        catch (StoreException e) when (e.Code == ErrorCode.LockLost)
        {
            return false;
        }
    }

    private ValueTask<TResult> KeepAliveAsync<TResult>(StoreCall<TResult> call, TimeSpan? timeout, CancellationToken cancellationToken) =>
        new CallRun<TResult>(_environment, call, timeout ?? _options.Timeout, cancellationToken).RunWithinAsync(timeout);

    private async IAsyncEnumerable<TItem> ListAsync<TItem>(
        Func<string?, ListingCall<TItem>> createCall, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        string? cursor = null;
        do
        {
            (var items, cursor) = await RunAsync(createCall(cursor), options: null, cancellationToken).ConfigureAwait(false);
            foreach (var item in items)
            {
                yield return item;
            }
        }
        while (cursor is not null);
    }
}
