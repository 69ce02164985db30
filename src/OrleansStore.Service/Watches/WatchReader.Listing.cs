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
/// </remarks>
internal sealed partial class WatchReader
{
    private const int PageRecords = 256;
    private const int PageBytes = 256 * 1024;

    private async IAsyncEnumerable<WatchEvent> ListAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        foreach (var cursor in watch.Cursors)
        {
            await foreach (var reported in ListAsync(watch.Feeds[cursor.Index], cursor, cancellationToken))
            {
                yield return reported;
            }

            await foreach (var reported in ReadCalledAsync(cancellationToken))
            {
                yield return reported;
            }
        }
    }

    private async IAsyncEnumerable<WatchEvent> ListAsync(BucketFeed feed, WatchCursor cursor, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var (seen, start) = (Revision.None, watch.Range.Start);
        for (var isFirst = true; ; isFirst = false)
        {
            var page = await ReadPageAsync(feed, start, seen, cancellationToken);
            if (page is null)
            {
                // The watch has ended meanwhile.
                yield return watch.End!;
                yield break;
            }

            while (!isFirst && seen < page.Revision)
            {
                var reported = new KeyRange(watch.Range.Namespace, watch.Range.Start, start);
                var answer = await buckets.ReadAsync(
                    feed.Bucket, new HistoryRequest(reported, seen.Next, Waits: false, buckets.Now + ReadTimeout), cancellationToken);
                if (answer.Status == HistoryAnswerStatus.Compacted || watch.End is not null)
                {
                    yield return watch.End ?? Compacted(feed, answer);
                    yield break;
                }

                // Another silo may have taken over the bucket and still be behind. Its next revisions were already delivered.
                if (answer.Status == HistoryAnswerStatus.Unavailable || answer.Through <= seen)
                {
                    await Task.Delay(RetryDelay, buckets.Time, cancellationToken);
                    continue;
                }

                foreach (var found in answer.Changes)
                {
                    if (found.Revision <= page.Revision)
                    {
                        yield return ToEvent(feed, cursor, found);
                    }
                }

                seen = answer.Through < page.Revision ? answer.Through : page.Revision;
            }

            seen = page.Revision;
            if (!page.Records.IsEmpty)
            {
                var records = ImmutableArray.CreateRange(
                    page.Records, static record => new RecordChange(RecordChangeKind.Put, record.Key, record.ModifyRevision, record));
                yield return ToEvent(feed, cursor, new RevisionChanges(page.Revision, buckets.Wall, records));
            }

            if (page.Next is not { } next)
            {
                break;
            }

            start = next;
        }

        if (seen > feed.Through)
        {
            watch.NoteTime(await RevisionTimes.FindBoundAsync(buckets, feed.Bucket, seen, cancellationToken));
        }

        cursor.Next = seen.Next;
        feed.Attach(cursor);
    }

    /// <returns>Null if the watch has ended.</returns>
    private async ValueTask<ScanPage?> ReadPageAsync(BucketFeed feed, ReadOnlyMemory<byte> start, Revision atLeast, CancellationToken cancellationToken)
    {
        var scan = new ScanRequest(watch.Range.Namespace, default, start, watch.Range.End, PageRecords, PageBytes, includeValues, ReadConsistency.Eventual);
        while (watch.End is null)
        {
            var page = await buckets.ReadPageAsync(feed.Bucket, new PageRequest(scan, buckets.Now + ReadTimeout), cancellationToken);

            // Another silo may have taken over the bucket and still be behind.
            if (page is not null && page.Revision >= atLeast)
            {
                return page;
            }

            await Task.Delay(RetryDelay, buckets.Time, cancellationToken);
        }

        return null;
    }
}
