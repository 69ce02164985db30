using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using OrleansStore.Buckets.Replicas;

namespace OrleansStore.Service.Watches;

/// <content>Lists the records that exist when a watch begins.</content>
/// <remarks>
/// The buckets are listed one after another, page by page:
/// 1. Read a page, which shows the bucket at one revision.
/// 2. From the history, deliver the changes since the previous page to the keys that were already listed.
/// 3. Deliver the page.
/// The history therefore needs to cover only the time of one page, however long the list takes. Buckets that are already listed are watched as usual.
/// If a bucket splits, its changes are delivered up to the split, and the halves then take turns with the remaining keys.
/// </remarks>
internal sealed partial class WatchReader
{
    private const int PageRecords = 256;
    private const int PageBytes = 256 * 1024;

    // A list without a place takes one small page a second from a bucket. So short lists never wait for stalled ones, and long ones take turns.
    private const int SmallPageRecords = 4;
    private const int SmallPageBytes = WatchMemory.FreeBytes / 2;
    private static readonly TimeSpan SmallPageInterval = TimeSpan.FromSeconds(1);

    private (KeyspaceId Keyspace, MonotonicTime Since)? _place;

    private async IAsyncEnumerable<WatchEvent> ListAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        try
        {
            foreach (var cursor in watch.Cursors)
            {
                for (var open = new Queue<Listing>([new Listing(cursor, Revision.None, Start: null)]); open.TryDequeue(out var listing);)
                {
                    await foreach (var reported in ContinueAsync(listing, open, cancellationToken))
                    {
                        yield return reported;
                    }
                }

                await foreach (var reported in ReadCalledAsync(cancellationToken))
                {
                    yield return reported;
                }
            }
        }
        finally
        {
            ReturnPlace();
        }
    }

    private void ReturnPlace()
    {
        if (_place is { } place)
        {
            memory.Lists.Return(place.Keyspace);
            _place = null;
        }
    }

    /// <summary>Lists one page or passes one split, and queues the rest.</summary>
    private async IAsyncEnumerable<WatchEvent> ContinueAsync(Listing listing, Queue<Listing> open, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var (cursor, feed) = (listing.Cursor, listing.Cursor.Feed);
        var page = await ReadPageAsync(listing, cancellationToken);
        var listed = page is { Records.IsEmpty: false } ? ToChanges(page) : null;

        // The page also waits while the changes before it are delivered.
        using var share = memory.TryHold(listed);
        if ((watch.End ?? (share is null ? WatchMemory.Refusal : null)) is { } end)
        {
            (page, listed) = (null, null);
            yield return end;
            yield break;
        }

        var split = feed.FindSplit(cursor.Splits).GetValueOrDefault();
        var seen = page?.Revision ?? split.Revision;
        await foreach (var reported in CatchUpAsync(listing, seen, cancellationToken))
        {
            yield return reported;
        }

        if (page is null)
        {
            if (watch.Pass(cursor, split) is { } child)
            {
                open.Enqueue(new Listing(child, seen, listing.Start));
            }

            if (watch.Cursors[cursor.Index] == cursor)
            {
                open.Enqueue(listing with { Seen = seen });
            }

            yield break;
        }

        if (listed is not null)
        {
            yield return ToEvent(feed, cursor, listed);
        }

        if (page.Next is { } next)
        {
            open.Enqueue(new Listing(cursor, seen, next));
            yield break;
        }

        if (seen > feed.Through)
        {
            watch.NoteTime(await RevisionTimes.FindBoundAsync(buckets, feed.Bucket, seen, cancellationToken));
        }

        cursor.Next = seen.Next;
        feed.Attach(cursor);
    }

    private RevisionChanges ToChanges(ScanPage page) => new(page.Revision, buckets.Wall, ImmutableArray.CreateRange(
        page.Records, static record => new RecordChange(RecordChangeKind.Put, record.Key, record.ModifyRevision, record)));

    /// <summary>Delivers the changes up to a revision to the keys that were already listed.</summary>
    private async IAsyncEnumerable<WatchEvent> CatchUpAsync(Listing listing, Revision through, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var (feed, seen) = (listing.Cursor.Feed, listing.Seen);
        while (listing.Start is { } start && seen < through)
        {
            var listed = new KeyRange(watch.Range.Namespace, watch.Range.Start, start);
            var answer = await ReadChangesAsync(feed, listed, seen.Next, cancellationToken);
            if (answer is null or { Status: HistoryAnswerStatus.Compacted } || watch.End is not null)
            {
                yield return watch.End ?? Compacted(feed, answer!);
                yield break;
            }

            // Another silo may have taken over the bucket and still be behind. Its next revisions were already delivered.
            if (answer.Status == HistoryAnswerStatus.Unavailable || answer.Through <= seen)
            {
                await Task.Delay(RetryDelay, buckets.Time, cancellationToken);
                continue;
            }

            using var share = memory.ReadAhead(ref answer);
            foreach (var found in answer.Changes.Where(found => found.Revision <= through))
            {
                yield return ToEvent(feed, listing.Cursor, found);
            }

            seen = answer.Through;
        }
    }

    /// <returns>Null if the watch has ended, or the bucket has split.</returns>
    private async ValueTask<ScanPage?> ReadPageAsync(Listing listing, CancellationToken cancellationToken)
    {
        var (cursor, start) = (listing.Cursor, listing.Start ?? watch.Range.Start);
        if (listing.Start is not null && _place is { } place && memory.Lists.MustReturn(place.Since, buckets.Now))
        {
            ReturnPlace();
        }

        await Task.Delay(_place is not null || listing.Start is null ? TimeSpan.Zero : SmallPageInterval, buckets.Time, cancellationToken);
        while (watch.End is null && cursor.Feed.FindSplit(cursor.Splits) is null)
        {
            var page = await ReadInTurnAsync(ReadAsync, cancellationToken);

            // Another silo may have taken over the bucket and still be behind.
            if (page is not null && page.Revision >= listing.Seen)
            {
                return page;
            }

            await Task.Delay(RetryDelay, buckets.Time, cancellationToken);
        }

        return null;

        ValueTask<ScanPage?> ReadAsync()
        {
            var keyspace = cursor.Feed.Bucket.Keyspace;
            _place ??= memory.Lists.TryTake(keyspace, buckets.Now) ? (keyspace, buckets.Now) : null;
            var (records, bytes) = _place is not null ? (PageRecords, PageBytes) : (SmallPageRecords, SmallPageBytes);
            var scan = new ScanRequest(watch.Range.Namespace, default, start, watch.Range.End, records, bytes, includeValues, ReadConsistency.Eventual);
            return buckets.ReadPageAsync(cursor.Feed.Bucket, new(scan, buckets.Now + ReadTimeout) { Splits = (byte)cursor.Splits }, cancellationToken);
        }
    }

    /// <summary>The progress in one bucket: the keys before <paramref name="Start"/> were delivered as of the revision <paramref name="Seen"/>.</summary>
    private readonly record struct Listing(WatchCursor Cursor, Revision Seen, ReadOnlyMemory<byte>? Start);
}
