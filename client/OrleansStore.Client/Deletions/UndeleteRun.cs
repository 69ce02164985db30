using OrleansStore.Contract.Jobs;

namespace OrleansStore.Client.Deletions;

/// <summary>One call of <c>UndeletePrefixAsync</c>. It continues on the caller's scheduler, where the callbacks of the options run.</summary>
internal sealed class UndeleteRun(IStore store, UndeleteOptions options)
{
    private const int Workers = 16;

    // Every restored record pushes older changes out of its bucket's history, so deleted records are read ahead of the writes, up to this size.
    private const long ReadAheadBytes = 128 * 1024 * 1024;
    private const int ItemOverheadBytes = 256;

    private readonly Queue<StoreItem> _found = new();
    private long _foundBytes;
    private StoreKey? _lastKey;
    private UndeleteOutcome _outcome;

    public async ValueTask<UndeleteOutcome> RunAsync(ReadOnlyMemory<byte> prefix, DateTimeOffset since, CancellationToken cancellationToken)
    {
        var scan = new ScanOptions
        {
            Prefix = prefix,
            At = since,
            OnlyDeleted = true,
            IncludeValues = !options.IsDryRun,
            PageSize = ScanRequest.MaxLimit,
            Timeout = options.Timeout,
        };
        try
        {
            await ReadAsync(scan, cancellationToken).ConfigureAwait(true);
        }
        catch (StoreException compacted) when (compacted.Code == ErrorCode.Compacted)
        {
            byte[] start = _lastKey is { } last ? [.. last.Bytes.Span, 0] : [];
            await ReadAsync(scan with { Start = start, OnHistoryGap = Record }, cancellationToken).ConfigureAwait(true);
        }

        await RestoreFoundAsync(cancellationToken).ConfigureAwait(true);
        return options.AllowsGaps || _outcome.Gap is not { } gap
            ? _outcome
            : throw new StoreException(
                ErrorCode.Compacted,
                $"The history reaches back to {gap.CompleteSince} only in {gap.Buckets} buckets, so records that were deleted earlier may be missing. "
                + $"{_outcome.Restored} records {(options.IsDryRun ? "can be" : "were")} restored.");
    }

    private void Record(HistoryGap gap)
    {
        var known = _outcome.Gap ?? gap;
        var completeSince = gap.CompleteSince > known.CompleteSince ? gap.CompleteSince : known.CompleteSince;
        _outcome = _outcome with { Gap = new HistoryGap(Math.Max(known.Buckets, gap.Buckets), completeSince) };
    }

    private async Task ReadAsync(ScanOptions scan, CancellationToken cancellationToken)
    {
        await foreach (var item in store.ScanAsync(scan, cancellationToken).ConfigureAwait(true))
        {
            _lastKey = item.Key;
            if (QueueKeys.NameOf(item.Key) is not null)
            {
                Count(item.Key, UndeleteObstacle.BelongsToQueue);
                continue;
            }

            _found.Enqueue(item);
            _foundBytes += ItemOverheadBytes + item.Key.Bytes.Length + item.Value.Length;
            if (_foundBytes >= ReadAheadBytes)
            {
                await RestoreFoundAsync(cancellationToken).ConfigureAwait(true);
            }
        }
    }

    private async Task RestoreFoundAsync(CancellationToken cancellationToken)
    {
        _foundBytes = 0;
        while (_found.Count > 0)
        {
            var items = Enumerable.Range(0, Math.Min(Workers, _found.Count)).Select(_ => _found.Dequeue()).ToArray();
            var writes = Array.ConvertAll(items, item => RestoreAsync(item, cancellationToken));
            try
            {
                await Task.WhenAll(writes).ConfigureAwait(true);
            }
            finally
            {
                // The records that came back are counted even if another write of the batch failed.
                foreach (var (item, write) in items.Zip(writes).Where(static pair => pair.Second.IsCompletedSuccessfully))
                {
                    Count(item.Key, await write.ConfigureAwait(true));
                }
            }
        }
    }

    private void Count(StoreKey key, UndeleteObstacle? obstacle)
    {
        if (obstacle is not { } reason)
        {
            _outcome = _outcome with { Restored = _outcome.Restored + 1 };
            options.Progress?.Report(_outcome.Restored);
            return;
        }

        _outcome = reason switch
        {
            UndeleteObstacle.Replaced => _outcome with { Replaced = _outcome.Replaced + 1 },
            UndeleteObstacle.Expired or UndeleteObstacle.LeaseEnded => _outcome with { Ended = _outcome.Ended + 1 },
            UndeleteObstacle.BelongsToQueue => _outcome with { QueueRecords = _outcome.QueueRecords + 1 },
            _ => _outcome with { Refused = _outcome.Refused + 1 },
        };
        options.OnNotRestored?.Invoke(key, reason);
    }

    /// <returns>Null if the record is back.</returns>
    private async Task<UndeleteObstacle?> RestoreAsync(StoreItem item, CancellationToken cancellationToken)
    {
        if (item.ExpiresAt - DateTimeOffset.UtcNow < TimeSpan.FromMilliseconds(1))
        {
            return UndeleteObstacle.Expired;
        }

        if (options.IsDryRun)
        {
            return null;
        }

        var expiry = item.ExpiresAt is { } end ? Expiry.At(new WallTime(end.ToUnixTimeMilliseconds())) : item.Lease is null ? Expiry.Permanent : Expiry.Never;
        var put = Operation.Put(item.Key, item.Value, item.ContentType, expiry, item.Lease?.Owner, item.Flags);
        var transaction = new Transaction([Guard.NotExists(item.Key)], [put], StoreLimits.MaxValueBytes);
        try
        {
            var outcome = await store.CommitAsync(transaction, new WriteOptions { Timeout = options.Timeout }, cancellationToken).ConfigureAwait(true);
            return outcome is WriteOutcome.Applied { HasChanged: true } ? null : UndeleteObstacle.Replaced;
        }
        catch (StoreException e) when (e.Code == ErrorCode.LeaseEnded)
        {
            return UndeleteObstacle.LeaseEnded;
        }
        catch (StoreException e) when (e.Code is ErrorCode.DuplicateValue or ErrorCode.InvalidDocument)
        {
            return e.Code == ErrorCode.DuplicateValue ? UndeleteObstacle.DuplicateValue : UndeleteObstacle.InvalidDocument;
        }
    }
}
