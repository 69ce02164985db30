using OrleansStore.Client.Pipeline;

namespace OrleansStore.Client.Interceptors;

/// <summary>Adds a lock guard to every write.</summary>
/// <param name="store">The store.</param>
/// <param name="token">The lock.</param>
/// <param name="onLost">Called when the store refuses a write because this lock, or another lock of the write, is lost. May be null.</param>
internal sealed class FencingInterceptor(IStore store, LockToken token, Func<Task>? onLost) : Interceptor(store)
{
    private readonly Guard _guard = Guard.HoldsLock(token);

    public override StorePlace Place => Next.Place with { Locks = Next.Place.Locks.Add(token) };

    public override FileScope Files => Next.Files with { Locks = Next.Files.Locks.Add((token, onLost)) };

    public override ValueTask<T> ExecuteAsync<T>(UnaryRequest<T> request, CancellationToken cancellationToken) => request switch
    {
        Request.Commit commit => commit.Return<T>(WriteAsync(commit with { Transaction = Fence(commit.Transaction) }, cancellationToken)),
        Request.DeletePrefix delete =>
            delete.Return<T>(WriteAsync(delete with { Options = delete.Options with { Locks = delete.Options.Locks.Add(token) } }, cancellationToken)),
        Request.Queue { Call.IsRead: false } queue => queue.Return<T>(CallQueueAsync(queue, cancellationToken)),
        _ => Next.ExecuteAsync(request, cancellationToken),
    };

    protected override IStore Wrap(IStore other) => new FencingInterceptor(other, token, onLost);

    // The lock guard goes last, so that the caller's guards keep their indexes.
    private Transaction Fence(Transaction transaction) =>
        new([.. transaction.Guards, _guard], transaction.Operations, transaction.HasOtherwise ? transaction.Otherwise : default, StoreLimits.MaxValueBytes);

    // The server makes these writes, so the lock is checked just before them. A completion is a transaction, and has the guard itself.
    private async ValueTask<byte[]> CallQueueAsync(Request.Queue queue, CancellationToken cancellationToken)
    {
        var check = new Transaction([Guard.NotExists(StoreKey.FromText($"{queue.Call.Name}/@queue/"))], []);
        await WriteAsync(new Request.Commit(Fence(check), Options: null), cancellationToken).ConfigureAwait(false);
        return await Next.ExecuteAsync(queue, cancellationToken).ConfigureAwait(false);
    }

    private async ValueTask<T> WriteAsync<T>(UnaryRequest<T> write, CancellationToken cancellationToken)
    {
        try
        {
            return await Next.ExecuteAsync(write, cancellationToken).ConfigureAwait(false);
        }
        catch (StoreException e) when (e.Code == ErrorCode.LockLost && onLost is not null)
        {
            await onLost().ConfigureAwait(false);
            throw;
        }
    }
}
