using System.Runtime.CompilerServices;
using OrleansStore.Client;
using OrleansStore.Orleans.Records;

namespace OrleansStore.Orleans.Streams.Log;

/// <summary>Reads and trims the events of one queue, and keeps its checkpoints.</summary>
/// <remarks>The first batch of a queue is a tombstone. The events up to its number have expired, and all later ones exist.</remarks>
internal sealed class QueueLog(QueueSet queues, int queue)
{
    private const int PageBatches = 500;
    private const int RecordOverheadBytes = 128;

    private readonly ProviderStore _store = queues.Store;
    private readonly QueueKeys _keys = queues.KeysOf(queue);

    // No batch after the tombstone has a lower number. This saves the requests of a trim that would find nothing.
    private long _oldest = 1;

    public int Queue => queue;

    /// <summary>Returns the number up to which a service has delivered all events; 0 at its first start.</summary>
    public async Task<long> ReadCheckpointAsync(string serviceId, CancellationToken cancellationToken)
    {
        await queues.CheckStoredCountAsync(cancellationToken);
        return await _store.GetAsync(_keys.Checkpoint(serviceId), cancellationToken) is { } stored ? NumberRecord.Read(stored) : 0;
    }

    /// <summary>The write needs no condition: if a former receiver moves the checkpoint back, events are only delivered again.</summary>
    public async Task WriteCheckpointAsync(string serviceId, long number, CancellationToken cancellationToken) =>
        await _store.TryCommitAsync([], [NumberRecord.Put(_keys.Checkpoint(serviceId), number)], cancellationToken);

    public async Task WriteDeadLetterAsync(string serviceId, StoredEvent refused, Guid subscription, CancellationToken cancellationToken)
    {
        var key = StoreKey.FromText($"{_keys.DeadLetters(serviceId)}{NumberRecord.ToText(refused.Number)}/{subscription:N}");
        var batch = EventBatch.Encode(refused.Stream, [refused.Payload], refused.Context);
        await _store.TryCommitAsync([], [ProviderStore.Put(key, batch.Bytes, EventBatch.ContentType)], cancellationToken);
    }

    public IAsyncEnumerable<(StoreKey Key, StoredEvent Event, Guid Subscription)> ReadDeadLettersAsync(string serviceId, CancellationToken cancellationToken) =>
        _store.ScanAsync(StoreKey.FromText(_keys.DeadLetters(serviceId)), cancellationToken: cancellationToken).Select(static item =>
            item.Key.GetText().Split('/') is [.., var digits, var id] && long.TryParse(digits, out var number) && Guid.TryParse(id, out var subscription)
            && EventBatch.TryDecode(item.Value.Span, number) is [var refused]
                ? (item.Key, refused, subscription)
                : throw NumberRecord.Unreadable(item.Key));

    /// <summary>Returns the number up to which the events have been deleted.</summary>
    public async Task<long> ReadExpiredAsync(CancellationToken cancellationToken)
    {
        var (first, _) = await ListAsync(new ScanOptions { PageSize = 1, IncludeValues = false }, cancellationToken);
        return first.Count == 0 ? 0 : _keys.NumberOf(first[0].Key);
    }

    /// <summary>Reads the first events after a number.</summary>
    public async Task<EventPage> ReadAsync(long after, CancellationToken cancellationToken)
    {
        var (batches, isLast) = await ListAsync(new ScanOptions { Start = _keys.Batch(after + 1).Bytes, PageSize = PageBatches }, cancellationToken);
        var events = batches.SelectMany(batch => Decode(batch.Key, batch.Value, batch.ContentType)).Where(each => each.Number > after);

        // The tombstone is read last, so it reveals a trim during the scan.
        return new EventPage([.. events], await ReadExpiredAsync(cancellationToken), isLast);
    }

    /// <summary>Returns the events after a number, and then new ones as they are stored.</summary>
    public async IAsyncEnumerable<EventPage> FollowAsync(long after, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await foreach (var next in _store.WatchAsync(_keys.Batches, cancellationToken))
        {
            // The watch delivers every later batch, so reading the earlier ones now leaves no gap.
            for (var isBehind = next.Kind == WatchEventKind.Open; isBehind;)
            {
                var page = await ReadAsync(after, cancellationToken);
                (after, isBehind) = (page.Events.LastOrDefault()?.Number ?? after, !page.IsLast);
                yield return page;
            }

            foreach (var change in next.Changes?.Changes ?? [])
            {
                if (change is { Kind: RecordChangeKind.Put, Record: { } batch } && _keys.NumberOf(change.Key) > after)
                {
                    after = _keys.NumberOf(change.Key);
                    yield return new EventPage(Decode(change.Key, batch.Value, batch.ContentType), Expired: 0, IsLast: true);
                }
            }
        }
    }

    /// <summary>Deletes the batches up to a number, which must not be above the head. It keeps those that a service has not delivered yet.</summary>
    public async Task TrimAsync(long last, CancellationToken cancellationToken)
    {
        while (_oldest <= last)
        {
            var (batches, isLast) = await ListAsync(new ScanOptions { PageSize = PageBatches, IncludeValues = false }, cancellationToken);
            if (batches.Exists(batch => batch.ValueBytes > 0 && _keys.NumberOf(batch.Key) <= last))
            {
                last = await _store.ScanAsync(_keys.Checkpoints, cancellationToken: cancellationToken).Select(NumberRecord.Read).Append(last)
                    .MinAsync(cancellationToken: cancellationToken);
            }

            var expired = batches.FindLastIndex(batch => _keys.NumberOf(batch.Key) <= last);

            // These are two transactions, because a full store accepts one that only deletes.
            if (expired > 0)
            {
                var range = new KeyRange(NamespaceId.Default, batches[0].Key.Bytes, batches[expired].Key.Bytes);
                await _store.TryCommitAsync([], [Operation.DeleteRange(range)], cancellationToken);
            }

            if (expired + 1 == batches.Count && !isLast)
            {
                continue;
            }

            if (expired >= 0 && batches[expired] is { ValueBytes: > 0, Key: var tombstone })
            {
                await _store.TryCommitAsync([Guard.Exists(tombstone)], [ProviderStore.Put(tombstone, default, EventBatch.ContentType)], cancellationToken);
            }

            _oldest = expired + 1 < batches.Count ? _keys.NumberOf(batches[expired + 1].Key) : last + 1;
        }
    }

    public override string ToString() => _keys.ToString();

    private List<StoredEvent> Decode(StoreKey key, ReadOnlyMemory<byte> value, string contentType) =>
        (contentType == EventBatch.ContentType ? EventBatch.TryDecode(value.Span, _keys.NumberOf(key)) : null) ?? throw NumberRecord.Unreadable(key);

    private async Task<(List<StoreItem> Batches, bool IsLast)> ListAsync(ScanOptions options, CancellationToken cancellationToken)
    {
        var (batches, bytes, largest) = (new List<StoreItem>(), 0, 0);
        await foreach (var batch in _store.ScanAsync(_keys.Batches, options, cancellationToken))
        {
            batches.Add(batch);
            var size = batch.Key.Bytes.Length + batch.ValueBytes + RecordOverheadBytes;
            (bytes, largest) = (bytes + size, Math.Max(largest, size));

            // Stop before the store's page ends. One more batch would fetch a whole further page.
            if (batches.Count == options.PageSize || bytes + largest > ScanRequest.MaxPageBytes)
            {
                return (batches, false);
            }
        }

        return (batches, true);
    }
}
