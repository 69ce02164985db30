using System.Runtime.CompilerServices;
using System.Text;
using OrleansStore.Client.Orleans.Calls;

namespace OrleansStore.Client.Orleans;

/// <content>Locks.</content>
public sealed partial class GrainStore : ILockSource
{
    /// <inheritdoc/>
    TimeProvider ILockSource.LockClock => _settings.Time;

    /// <inheritdoc/>
    async ValueTask<LockPlace?> ILockSource.TakeLockAsync(
        StoreKey name, LockOptions options, bool waits, TimeSpan? timeout, CancellationToken cancellationToken)
    {
        var bits = _settings.Random.NextUInt64();
        var asked = new LockToken(name, Revision.None, _router.KeyspaceName is { } keyspace ? LockNonce.Create(keyspace, bits) : bits);
        var request = Transaction.Of(Operation.Lock(asked, options.TimeToLive, options.Permits, waits, Encoding.UTF8.GetBytes(options.Value)));
        try
        {
            return await CommitLockAsync(request, timeout, cancellationToken) switch
            {
                WriteOutcome.Applied taken => new LockPlace(new LockToken(name, taken.Revision, asked.Nonce), taken.Operations is [OperationOutcome.Created]),
                var outcome => throw LockWithdrawal.Abandon(
                    this, name, outcome, fence => Task.FromResult<LockPlace?>(new LockPlace(new LockToken(name, fence, asked.Nonce), IsHeld: false))),
            };
        }
        catch (StoreException e) when (e.Code == ErrorCode.LockHeld)
        {
            return null;
        }
    }

    /// <inheritdoc/>
    async ValueTask<LockStanding> ILockSource.KeepLockAsync(LockToken place, TimeSpan? timeout, CancellationToken cancellationToken) =>
        (await new KeepLockCall(_router, place) { KeepAliveTimeout = timeout }
            .RunAsync(_settings, timeout ?? _settings.Options.Timeout, cancellationToken)).Standing;

    /// <inheritdoc/>
    async IAsyncEnumerable<ListedLock> ILockSource.ScanLocksAsync(ReadOnlyMemory<byte> prefix, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        for (byte[]? position = []; position is not null;)
        {
            var page = await Run(new PageCall(_router, CoordinationListing.ScanLocks(position)), options: null, cancellationToken);
            (var names, position) = CoordinationListing.SelectLocks(page.Records, page.Next, prefix, ScanRequest.MaxLimit);
            foreach (var name in names)
            {
                // The lock may have been released after the scan.
                if (await new FindLockCall(_router, name).RunAsync(_settings, _settings.Options.Timeout, cancellationToken) is { } info)
                {
                    yield return new ListedLock(name, info);
                }
            }
        }
    }

    /// <inheritdoc/>
    ValueTask<LockInfo?> ILockSource.FindLockAsync(StoreKey name, TimeSpan? timeout, CancellationToken cancellationToken) =>
        new FindLockCall(_router, name).RunAsync(_settings, timeout ?? _settings.Options.Timeout, cancellationToken);

    /// <inheritdoc/>
    async ValueTask<bool> ILockSource.ReleaseLockAsync(LockToken place, TimeSpan? timeout, CancellationToken cancellationToken) =>
        await CommitLockAsync(Transaction.Of(Operation.Delete(place.Key)), timeout, cancellationToken) switch
        {
            WriteOutcome.Applied released => released.HasChanged,
            var outcome => throw LockAnswers.Unknown(outcome),
        };

    private ValueTask<WriteOutcome> CommitLockAsync(Transaction transaction, TimeSpan? timeout, CancellationToken cancellationToken) => _tickets.CommitAsync(
        null, timeout ?? _settings.Options.Timeout,
        (ticket, left) => new CommitCall(_router, transaction, ticket).RunAsync(_settings, left, cancellationToken));
}
