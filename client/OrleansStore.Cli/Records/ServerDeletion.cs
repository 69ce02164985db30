using OrleansStore.Client;

namespace OrleansStore.Cli.Records;

/// <summary>
/// Deletes all records with a key prefix on the server. If a datacenter does not support that yet, as during an upgrade, this class deletes them one by one.
/// </summary>
/// <param name="store">The store.</param>
/// <param name="prefix">The key prefix.</param>
/// <param name="timeout">How long a request may take.</param>
internal sealed class ServerDeletion(IStore store, ReadOnlyMemory<byte> prefix, TimeSpan timeout) : IProgress<long>
{
    private readonly RecordRemoval _oneByOne = new(store, prefix, timeout);
    private long _deleted;

    /// <summary>How many records were removed.</summary>
    public long Deleted => Interlocked.Read(ref _deleted) + _oneByOne.Deleted;

    void IProgress<long>.Report(long value) => Interlocked.Exchange(ref _deleted, value);

    /// <summary>Counts the records with the prefix.</summary>
    /// <exception cref="StoreException">A request to the store failed.</exception>
    public async Task<long> CountAsync(CancellationToken cancellationToken)
    {
        try
        {
            return (await store.DeletePrefixAsync(prefix, new DeletePrefixOptions { IsDryRun = true, Timeout = timeout }, cancellationToken)).Count;
        }
        catch (StoreException e) when (IsUnsupported(e))
        {
            return await _oneByOne.CountAsync(cancellationToken);
        }
    }

    /// <summary>
    /// Deletes the records. After a failure, <see cref="Deleted"/> records are gone, and deletions that were in flight may have been applied too.
    /// </summary>
    /// <param name="expected">The number of records that must exist, or null for any number.</param>
    /// <param name="cancellationToken">Stops the deletion. Records that are already deleted stay deleted.</param>
    /// <exception cref="StoreException">A request to the store failed. Running again continues the deletion.</exception>
    public async Task<DeletePrefixOutcome> RunAsync(int? expected, CancellationToken cancellationToken)
    {
        try
        {
            return await store.DeletePrefixAsync(
                prefix, new DeletePrefixOptions { ExpectedCount = expected, Progress = this, Timeout = timeout }, cancellationToken);
        }
        catch (StoreException e) when (IsUnsupported(e) && Deleted == 0)
        {
            if (expected is { } wanted && await _oneByOne.CountAsync(cancellationToken) is var count && count != wanted)
            {
                return new DeletePrefixOutcome(count, IsAsExpected: false);
            }

            await _oneByOne.RunAsync(cancellationToken);
            return new DeletePrefixOutcome(Deleted, IsAsExpected: true);
        }
    }

    // A release that does not have the route refuses its parameters.
    private static bool IsUnsupported(StoreException refusal) => refusal.Code is ErrorCode.NotUpgraded or ErrorCode.BadRequest;
}
