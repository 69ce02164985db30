using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using OrleansStore.Client.Pipeline;

namespace OrleansStore.Client.Interceptors;

/// <summary>Adds the position of a <see cref="StoreSession"/> to reads and writes, and sends reads to the nearest replica.</summary>
internal sealed class SessionInterceptor(IStore store, StorePosition position) : Interceptor(store)
{
    // The queue entries that are still waiting for their locks.
    private readonly ConcurrentDictionary<LockToken, bool> _waiting = new();

    public override FileScope Files => Next.Files with { Session = (position, Track) };

    public override bool SupportsBatches => Next.SupportsBatches;

    // Until a response has identified the store, the position has no token that could request linearizable reads.
    private bool MustReadFromLeaders => position.HasForgotten && position.ToString().Length == 0;

    public override ValueTask<T> ExecuteAsync<T>(UnaryRequest<T> request, CancellationToken cancellationToken) => request switch
    {
        Request.Get get => get.Return<T>(Next.ExecuteAsync(get with { Options = Track(get.Options ?? ReadOptions.Default) }, cancellationToken)),
        Request.Commit commit => commit.Return<T>(Next.ExecuteAsync(commit with { Options = Track(commit.Options) }, cancellationToken)),
        Request.GetBatch get => get.Return<T>(Next.ExecuteAsync(get with { Options = Track(get.Options ?? ReadOptions.Default) }, cancellationToken)),
        Request.PutBatch put => put.Return<T>(Next.ExecuteAsync(put with { Options = put.Options with { Seen = position } }, cancellationToken)),
        Request.GetOutcome get =>
            get.Return<T>(Next.ExecuteAsync(get with { Options = (get.Options ?? new()) with { Seen = position } }, cancellationToken)),
        Request.DeletePrefix delete =>
            delete.Return<T>(Next.ExecuteAsync(delete with { Options = delete.Options with { Seen = position } }, cancellationToken)),
        Request.Count count => count.Return<T>(Next.ExecuteAsync(new Request.Count(Track(count.Options)), cancellationToken)),
        Request.QueryIndex query =>
            query.Return<T>(Next.ExecuteAsync(query with { Options = Track(query.Options ?? ReadOptions.Default) }, cancellationToken)),
        Request.TakeLock take => take.Return<T>(TakeLockAsync(take, cancellationToken)),
        Request.KeepLock keep => keep.Return<T>(KeepLockAsync(keep, cancellationToken)),
        Request.ReleaseLock release => release.Return<T>(ReleaseLockAsync(release, cancellationToken)),
        _ => Next.ExecuteAsync(request, cancellationToken),
    };

    public override IAsyncEnumerable<T> StreamAsync<T>(StreamRequest<T> request, CancellationToken cancellationToken) => request switch
    {
        Request.Scan scan => (IAsyncEnumerable<T>)Next.StreamAsync(new Request.Scan(Track(scan.Options)), cancellationToken),
        Request.Watch watch => (IAsyncEnumerable<T>)WatchAsync(watch, cancellationToken),
        _ => Next.StreamAsync(request, cancellationToken),
    };

    /// <summary>Returns the options of a write that advances the position.</summary>
    public WriteOptions Track(WriteOptions? options) => options is null ? new WriteOptions { Seen = position } : options with { Seen = position };

    protected override IStore Wrap(IStore other) => new SessionInterceptor(other, position);

    // Only leaders serve reads of the past.
    private static ReadConsistency Nearby(bool isNow, TimeSpan? maxStaleness) =>
        !isNow ? ReadConsistency.Linearizable : maxStaleness is null ? ReadConsistency.Eventual : ReadConsistency.Bounded;

    private ReadOptions Track(ReadOptions options) => MustReadFromLeaders
        ? options with { Seen = position, GivenConsistency = ReadConsistency.Linearizable, MaxStaleness = null }
        : options with { Seen = position, GivenConsistency = options.GivenConsistency ?? Nearby(options.Revision is null, options.MaxStaleness) };

    private ScanOptions Track(ScanOptions options) => MustReadFromLeaders
        ? options with { Seen = position, GivenConsistency = ReadConsistency.Linearizable, MaxStaleness = null }
        : options with { Seen = position, GivenConsistency = options.GivenConsistency ?? Nearby(options.Moment.IsNow, options.MaxStaleness) };

    private async IAsyncEnumerable<WatchEvent> WatchAsync(Request.Watch watch, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await foreach (var received in Next.StreamAsync(watch, cancellationToken).ConfigureAwait(false))
        {
            if (received.Changes is not null)
            {
                // After seeing a change, the caller must not read an older state, even from another datacenter.
                position.Note(received.Bucket, LogIndex.None);
            }

            yield return received;
        }
    }

    private async ValueTask<LockPlace?> TakeLockAsync(Request.TakeLock take, CancellationToken cancellationToken)
    {
        var place = await Next.ExecuteAsync(take, cancellationToken).ConfigureAwait(false);
        if (place is { IsHeld: false })
        {
            _waiting.TryAdd(place.Token, true);
        }

        // The position does not include the writes of former holders, which may be in any bucket.
        position.Forget();
        return place;
    }

    private async ValueTask<LockStanding> KeepLockAsync(Request.KeepLock keep, CancellationToken cancellationToken)
    {
        var standing = await Next.ExecuteAsync(keep, cancellationToken).ConfigureAwait(false);
        if (standing != LockStanding.Waiting && _waiting.TryRemove(keep.Token, out _))
        {
            position.Forget();
        }

        return standing;
    }

    private ValueTask<bool> ReleaseLockAsync(Request.ReleaseLock release, CancellationToken cancellationToken)
    {
        _waiting.TryRemove(release.Token, out _);
        return Next.ExecuteAsync(release, cancellationToken);
    }
}
