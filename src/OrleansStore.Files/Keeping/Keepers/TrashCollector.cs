using OrleansStore.Files.Copies;
using OrleansStore.Files.Records;
using OrleansStore.Placement.Hashing;

namespace OrleansStore.Files.Keeping.Keepers;

/// <summary>Drops the contents of due trash entries, and the parts that commits left over. Safe for concurrent use.</summary>
/// <remarks>
/// Every step can be repeated, and the record that asks for the work is deleted last. So another keeper can take over at any point.
/// <para>A large trash can be collected a tenth of the keyspace's history late.</para>
/// </remarks>
internal sealed class TrashCollector(HashRange bucket, FileRecords records, KeeperContext context, int queueLength)
{
    // The end of a file and the time of a backup come from the clocks of different datacenters.
    private static readonly TimeSpan ClockMargin = TimeSpan.FromMinutes(1);

    private readonly TrashQueue _queue = new(queueLength, context.Options.RetryInterval);

    private WallTime Now => records.Router.Wall;

    /// <summary>How long an ended file is kept. A running backup extends it to the files that it may still have to copy.</summary>
    private TimeSpan History
    {
        get
        {
            var history = records.Router.Rules.HistoryAge is { Ticks: > 0 } age ? age : context.Options.DefaultHistory;
            return context.BackupTime() is { } time && Now - time + ClockMargin is var needed && needed > history ? needed : history;
        }
    }

    /// <summary>Schedules a trash entry or a leftover that was written just now. It does not block.</summary>
    public void Schedule(StoreRecord record)
    {
        if (!TryDecode(record, out var entry) || entry is { IsDropping: true })
        {
            // An entry that was just marked has been scheduled before.
            return;
        }

        if (entry is { WasUpload: false })
        {
            _queue.AddAging(record.Key, entry.Ended);
        }
        else
        {
            _queue.Add(record.Key, WallTime.Zero);
        }
    }

    /// <summary>Works until nothing is due or a step fails.</summary>
    public async Task CollectDueAsync(CancellationToken cancellationToken)
    {
        while (await TakeDueAsync(cancellationToken) is { } key)
        {
            try
            {
                if (await records.GetAsync(key, cancellationToken) is { } record)
                {
                    var isTrash = ContentKeys.KindOf(key.Bytes.Span) == ContentKind.Trash;
                    await (isTrash ? CollectEntryAsync(record, cancellationToken) : CollectLeftoverAsync(record, cancellationToken));
                }
            }
            catch (Exception failure) when (KeeperContext.IsFailure(failure))
            {
                context.ReportFailure("drop a content", failure);
                _queue.Add(key, Now + context.Options.RetryInterval);
                return;
            }
        }
    }

    /// <summary>Refills the queue from the records if it asks for that, and takes a due key.</summary>
    private async ValueTask<StoreKey?> TakeDueAsync(CancellationToken cancellationToken)
    {
        while (_queue.BeginSearch(Now, History) is var (kind, start))
        {
            try
            {
                var page = await records.ReadBucketPageAsync(kind, bucket, start, queueLength, cancellationToken);
                foreach (var record in page.Records)
                {
                    ScheduleFound(record);
                }

                _queue.EndSearch(page.Next, Now);
            }
            catch (StoreException failure)
            {
                context.ReportFailure("search the trash", failure);
                _queue.EndSearch(start, Now);
                break;
            }
        }

        return _queue.TakeDue(Now, History);
    }

    private void ScheduleFound(StoreRecord record)
    {
        if (!TryDecode(record, out var entry))
        {
            return;
        }

        if (entry is not null && IsKept(entry))
        {
            _queue.AddAging(record.Key, entry.Ended);
        }
        else
        {
            _queue.AddFound(record.Key);
        }
    }

    /// <summary>Reads a trash entry, which is null for a leftover. One unreadable record must not stop the work on all others.</summary>
    private bool TryDecode(StoreRecord record, out TrashEntry? entry)
    {
        try
        {
            entry = ContentKeys.KindOf(record.Key.Bytes.Span) == ContentKind.Trash ? TrashEntry.Decode(record.Value) : null;
            return true;
        }
        catch (InvalidDataException failure)
        {
            context.ReportFailure("read a record", failure);
            entry = null;
            return false;
        }
    }

    private bool IsKept(TrashEntry entry) => entry is { IsDropping: false, WasUpload: false } && Now - entry.Ended < History;

    private async Task CollectEntryAsync(StoreRecord record, CancellationToken cancellationToken)
    {
        var (entry, content) = (TrashEntry.Decode(record.Value), ContentKeys.ContentOf(record.Key.Bytes.Span));
        if (IsKept(entry))
        {
            _queue.AddAging(record.Key, entry.Ended);
            return;
        }

        if (!entry.IsDropping && !await TryMarkAsync(record, entry, content, cancellationToken))
        {
            _queue.Add(record.Key, Now + context.Options.RetryInterval);
            return;
        }

        await DropBlocksAsync(content, static _ => true, cancellationToken);
        await DropPartRecordsAsync(content, cancellationToken);
        Operation[] rest = [Operation.Delete(ContentKeys.Of(ContentKind.Layout, content)), Operation.Delete(ContentKeys.Of(ContentKind.Leftover, content))];
        if (records.Router.BucketOf(record.Key) == records.Router.BucketOf(rest[0].Key))
        {
            await records.WriteAsync(new Transaction([], [.. rest, Operation.Delete(record.Key)]), cancellationToken);
            return;
        }

        await records.WriteAsync(new Transaction([], [.. rest]), cancellationToken);
        await records.WriteAsync(Transaction.Of(Operation.Delete(record.Key)), cancellationToken);
    }

    /// <summary>Marks an entry as dropping, unless an undelete has taken it or a reader has pinned its content.</summary>
    private ValueTask<bool> TryMarkAsync(StoreRecord record, TrashEntry entry, ContentId content, CancellationToken cancellationToken)
    {
        var mark = Operation.Put(record.Key, (entry with { IsDropping = true }).Encode());
        return records.TryWriteAsync(
            Transaction.Of(mark, Guard.RevisionIn(record.Key, record.ModifyRevision), Guard.NotExists(ContentKeys.Of(ContentKind.Pin, content))),
            cancellationToken);
    }

    private async Task CollectLeftoverAsync(StoreRecord leftover, CancellationToken cancellationToken)
    {
        var content = ContentKeys.ContentOf(leftover.Key.Bytes.Span);
        if (await records.GetAsync(ContentKeys.Of(ContentKind.Layout, content), cancellationToken) is { } layout)
        {
            // Part 0 is in no layout, and holds the blocks that were appended after the commit.
            HashSet<ulong> chosen = [0, .. PartLayout.Decode(layout.Value.Span).Parts.Select(static part => part.Id)];
            await DropBlocksAsync(content, part => !chosen.Contains(part), cancellationToken);
        }

        await DropPartRecordsAsync(content, cancellationToken);

        // The leftover answers a repeated commit for as long as the history lasts.
        var committed = new WallTime(Leftover.FileOf(leftover).Modified.ToUnixTimeMilliseconds());
        if (Now - committed < History)
        {
            _queue.AddAging(leftover.Key, committed);
            return;
        }

        await records.WriteAsync(Transaction.Of(Operation.Delete(leftover.Key)), cancellationToken);
    }

    private async Task DropBlocksAsync(ContentId content, Func<ulong, bool> isDropped, CancellationToken cancellationToken)
    {
        var prefix = ContentKeys.Of(ContentKind.Block, content);
        for (ReadOnlyMemory<byte>? start = ReadOnlyMemory<byte>.Empty; start is { } from;)
        {
            var page = await records.ScanPageAsync(new ScanRequest(prefix.Namespace, prefix.Bytes, from, limit: StoreLimits.MaxOperations), cancellationToken);
            List<StoreRecord> blocks = [.. page.Records.Where(block => isDropped(ContentKeys.PlaceOf(block.Key.Bytes.Span).Part))];

            // If a block has gained a copy meanwhile, the page is read again, so that its disk is told too.
            if (blocks.Count == 0 || await TryDropAsync(content, blocks, cancellationToken))
            {
                start = page.Next;
            }
        }
    }

    private async Task<bool> TryDropAsync(ContentId content, List<StoreRecord> blocks, CancellationToken cancellationToken)
    {
        List<BlockCopy> copies = [.. blocks.SelectMany(static block => BlockRecord.Decode(block.Value).Copies)];
        var deletion = new Transaction(
            [.. blocks.Select(static block => Guard.RevisionIn(block.Key, block.ModifyRevision))],
            [.. blocks.Select(static block => Operation.Delete(block.Key))]);
        if (!await records.TryWriteAsync(deletion, cancellationToken))
        {
            return false;
        }

        context.Metrics.CountCollected(blocks.Count);
        await context.Dropper.DropAsync(new BlockHome(records.Keyspace, content), copies, cancellationToken);
        return true;
    }

    private async Task DropPartRecordsAsync(ContentId content, CancellationToken cancellationToken)
    {
        var prefix = ContentKeys.Of(ContentKind.Part, content);
        var scan = new ScanRequest(prefix.Namespace, prefix.Bytes, limit: StoreLimits.MaxOperations, includeValues: false);
        while (await records.ScanPageAsync(scan, cancellationToken) is { Records.IsEmpty: false } page)
        {
            await records.WriteAsync(new Transaction([], [.. page.Records.Select(static part => Operation.Delete(part.Key))]), cancellationToken);
        }
    }
}
