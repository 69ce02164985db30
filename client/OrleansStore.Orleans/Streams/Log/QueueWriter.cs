using OrleansStore.Orleans.Records;

namespace OrleansStore.Orleans.Streams.Log;

/// <summary>Appends batches to a queue, one call at a time. Any number of writers can share the queue.</summary>
/// <remarks>
/// An append needs only numbers above the head, not the next ones. They follow the clock, so writers rarely conflict, and a restored store does not reuse
/// numbers. The order does not depend on the clock.
/// </remarks>
internal sealed class QueueWriter(QueueSet queues, int queue, TimeProvider clock)
{
    /// <summary>Each append takes one operation of a transaction, as do the batch and the head.</summary>
    public const int MaxAppends = StoreLimits.MaxOperations - 2;

    /// <summary>How long a repeated append is recognized.</summary>
    public static readonly TimeSpan ReceiptLifetime = TimeSpan.FromMinutes(10);

    private const int MaxConflicts = 10;

    private readonly ProviderStore _store = queues.Store;
    private readonly QueueKeys _keys = queues.KeysOf(queue);
    private long? _head;

    /// <summary>Stores those of the appends that are not stored yet, in one transaction.</summary>
    public async Task AppendAsync(IEnumerable<Append> appends)
    {
        var missing = appends.DistinctBy(static append => append.Id).ToList();
        var head = _head ?? await OpenAsync();
        var start = clock.GetTimestamp();
        for (var conflicts = 0; missing.Count > 0; conflicts++)
        {
            if (conflicts > MaxConflicts)
            {
                throw ProviderFailure.Create(ErrorCode.Throttled, $"Other writers of {_keys} won {conflicts} times in a row. Nothing was sent. Try again.");
            }

            // Each conflict makes a writer skip further ahead. Otherwise a busy cluster near the bucket's leader would starve a distant one.
            var first = Math.Max(head + (1L << (2 * conflicts)), QueueKeys.NumberAt(clock.GetUtcNow() + clock.GetElapsedTime(start)));
            if (await TryAppendAsync(missing, first))
            {
                return;
            }

            StoreKey[] keys = [.. missing.Select(append => _keys.Receipt(append.Id)), _keys.Head];
            var records = await Task.WhenAll(keys.Select(key => _store.GetAsync(key, CancellationToken.None).AsTask()));
            missing = [.. missing.Where((_, index) => records[index] is null)];
            head = records[^1] is { } stored ? NumberRecord.Read(stored) : await OpenAsync();
        }
    }

    private async Task<bool> TryAppendAsync(List<Append> appends, long first)
    {
        var batch = EventBatch.Join(appends.ConvertAll(static append => append.Batch));
        var (last, receipts) = (first + batch.Count - 1, appends.ConvertAll(append => _keys.Receipt(append.Id)));
        Guard[] guards = [Guard.Compare(_keys.Head, CompareOperator.Less, NumberRecord.ToBytes(first)), .. receipts.Select(static key => Guard.NotExists(key))];
        Operation[] operations =
        [
            ProviderStore.Put(_keys.Batch(last), batch.Bytes, EventBatch.ContentType),
            NumberRecord.Put(_keys.Head, last),
            .. receipts.Select(static key => Operation.Put(key, ReadOnlyMemory<byte>.Empty, expiry: Expiry.After(ReceiptLifetime))),
        ];
        if (await _store.TryCommitAsync(guards, operations, CancellationToken.None) is null)
        {
            return false;
        }

        _head = last;
        return true;
    }

    /// <summary>Creates the queue unless it exists, and returns a lower bound of its head.</summary>
    private async Task<long> OpenAsync()
    {
        await queues.CheckStoredCountAsync(CancellationToken.None);
        if (await _store.GetAsync(_keys.Head, CancellationToken.None) is { } head)
        {
            return NumberRecord.Read(head);
        }

        Operation[] empty = [NumberRecord.Put(_keys.Head, 0), ProviderStore.Put(_keys.Batch(0), default, EventBatch.ContentType)];
        await _store.TryCommitAsync([Guard.NotExists(_keys.Head)], empty, CancellationToken.None);
        return 0;
    }
}
