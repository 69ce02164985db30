using OrleansStore.Client;

namespace OrleansStore.Cli.Records;

/// <summary>Deletes all records with a key prefix, several at a time. The deletion is not atomic, and records that are written meanwhile may remain.</summary>
/// <param name="store">The store.</param>
/// <param name="prefix">The key prefix.</param>
/// <param name="pageTimeout">The timeout for one page of the scan.</param>
/// <param name="filter">Selects the keys to delete, or null to delete all.</param>
internal sealed class RecordRemoval(IStore store, ReadOnlyMemory<byte> prefix, TimeSpan pageTimeout, Func<StoreKey, bool>? filter = null)
{
    private const int Workers = 32;

    private long _deleted;

    /// <summary>How many records were removed.</summary>
    public long Deleted => Interlocked.Read(ref _deleted);

    /// <summary>Counts the records with the prefix.</summary>
    /// <exception cref="StoreException">A request to the store failed.</exception>
    public ValueTask<long> CountAsync(CancellationToken cancellationToken) => ScanAsync(cancellationToken).LongCountAsync(cancellationToken);

    /// <summary>
    /// Deletes the records. After a failure, <see cref="Deleted"/> records are gone, and deletions that were in flight may have been applied too.
    /// </summary>
    /// <exception cref="StoreException">A request failed, or the outcome of a deletion is unknown. Running again completes the deletion.</exception>
    public Task RunAsync(CancellationToken cancellationToken) =>
        Parallel.ForEachAsync(
            ScanAsync(cancellationToken), new ParallelOptions { MaxDegreeOfParallelism = Workers, CancellationToken = cancellationToken }, DeleteAsync);

    private IAsyncEnumerable<StoreItem> ScanAsync(CancellationToken cancellationToken) =>
        store.ScanAsync(new ScanOptions { Timeout = pageTimeout, Prefix = prefix, IncludeValues = false, PageSize = ScanRequest.MaxLimit }, cancellationToken);

    private async ValueTask DeleteAsync(StoreItem item, CancellationToken cancellationToken)
    {
        if (filter?.Invoke(item.Key) == false)
        {
            return;
        }

        var applied = (await store.DeleteAsync(item.Key, cancellationToken: cancellationToken)).ThrowIfNotApplied();
        Interlocked.Add(ref _deleted, applied.HasChanged ? 1 : 0);
    }
}
