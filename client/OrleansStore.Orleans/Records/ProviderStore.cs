using System.Runtime.CompilerServices;
using OrleansStore.Client;
using OrleansStore.Client.Orleans;

namespace OrleansStore.Orleans.Records;

/// <summary>The store as a provider uses it. Every call has a definite result or throws a <see cref="ProviderFailure"/>.</summary>
/// <remarks>Calls continue on the caller's scheduler, so a grain's state is only changed in a turn of that grain.</remarks>
/// <param name="provider">The name of the provider in messages.</param>
/// <param name="getStore">Returns the client.</param>
internal sealed class ProviderStore(string provider, Func<IStore> getStore)
{
    /// <summary>Whether the store is reached through this cluster, and so not before the silo is active.</summary>
    public bool IsInThisCluster => getStore() is GrainStore;

    /// <summary>The files. Their calls throw <see cref="StoreException"/>, which <see cref="Failure"/> converts.</summary>
    public StoreFiles Files => getStore().Files;

    /// <summary>A put that the default time to live of a keyspace does not apply to.</summary>
    public static Operation Put(StoreKey key, ReadOnlyMemory<byte> value, string contentType) => Operation.Put(key, value, contentType, Expiry.Permanent);

    public async ValueTask<StoreItem?> GetAsync(StoreKey key, CancellationToken cancellationToken)
    {
        try
        {
            return await getStore().GetAsync(key, options: null, cancellationToken);
        }
        catch (StoreException error)
        {
            throw Failure($"read {key}", error);
        }
    }

    /// <summary>Reads the records with a prefix in key order. The optional bounds are whole keys, and the end is exclusive.</summary>
    public IAsyncEnumerable<StoreItem> ScanAsync(
        StoreKey prefix, StoreKey start = default, StoreKey end = default, CancellationToken cancellationToken = default) =>
        ScanAsync(prefix, new ScanOptions { Start = start.Bytes, End = end.Bytes, PageSize = ScanRequest.MaxLimit }, cancellationToken);

    public IAsyncEnumerable<StoreItem> ScanAsync(StoreKey prefix, ScanOptions options, CancellationToken cancellationToken) =>
        EnumerateAsync($"list {prefix}", getStore().ScanAsync(options with { Prefix = prefix.Bytes }, cancellationToken), cancellationToken);

    public IAsyncEnumerable<WatchEvent> WatchAsync(StoreKey prefix, CancellationToken cancellationToken) =>
        EnumerateAsync($"watch {prefix}", getStore().WatchAsync(WatchRequest.ForPrefix(prefix.GetText()), cancellationToken), cancellationToken);

    /// <summary>Commits operations atomically.</summary>
    /// <returns>The revision of the changes, which is zero if they span buckets; or null if the store reported that a guard failed.</returns>
    public async ValueTask<Revision?> TryCommitAsync(Guard[] guards, Operation[] operations, CancellationToken cancellationToken)
    {
        var key = operations[0].Key;
        try
        {
            var transaction = new Transaction([.. guards], [.. operations], StoreLimits.MaxValueBytes);
            return (await getStore().CommitAsync(transaction, options: null, cancellationToken) as WriteOutcome.Applied)?.Revision;
        }
        catch (OutcomeUnknownException unknown)
        {
            return await SettleAsync(key, unknown.RequestId, cancellationToken);
        }
        catch (StoreException error)
        {
            throw Failure($"write {key}", error);
        }
    }

    public async Task DeletePrefixAsync(StoreKey prefix, CancellationToken cancellationToken)
    {
        try
        {
            await getStore().DeletePrefixAsync(prefix.Bytes, options: null, cancellationToken);
        }
        catch (StoreException error)
        {
            throw Failure($"delete the records under {prefix}", error);
        }
    }

    public OrleansException Failure(string action, StoreException error) =>
        ProviderFailure.Create(error.Code, $"{provider} could not {action} ({error.Code}). {error.Message}");

    private async IAsyncEnumerable<T> EnumerateAsync<T>(string action, IAsyncEnumerable<T> source, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await using var items = source.GetAsyncEnumerator(cancellationToken);
        while (await MoveNextAsync())
        {
            yield return items.Current;
        }

        async ValueTask<bool> MoveNextAsync()
        {
            try
            {
                return await items.MoveNextAsync();
            }
            catch (StoreException error)
            {
                throw Failure(action, error);
            }
        }
    }

    /// <summary>Asks for the outcome of a write whose response was lost. The query also prevents the write from being applied later.</summary>
    private async ValueTask<Revision?> SettleAsync(StoreKey key, RequestId requestId, CancellationToken cancellationToken)
    {
        OutcomeResult outcome;
        try
        {
            outcome = await getStore().GetOutcomeAsync(key, requestId, options: null, cancellationToken);
        }
        catch (StoreException error)
        {
            throw UnknownOutcome(key, error.Message);
        }

        return outcome switch
        {
            { Status: OutcomeStatus.Applied, Result: { } result } => result.Revision,
            { Status: OutcomeStatus.Rejected, Result.Status: WriteStatus.PreconditionFailed } => null,
            { Status: OutcomeStatus.Rejected or OutcomeStatus.NeverApplied } => throw ProviderFailure.Create(
                ErrorCode.Unavailable, $"{provider} could not write {key}: the store did not respond in time. Nothing was changed. Try again."),
            _ => throw UnknownOutcome(key, $"The store reported {outcome.Status}."),
        };
    }

    private OrleansException UnknownOutcome(StoreKey key, string reason) => ProviderFailure.Create(
        ErrorCode.OutcomeUnknown,
        $"{provider} could not determine the outcome of a write to {key}. The write may or may not take effect, so read the data again. {reason}");
}
