using System.Runtime.CompilerServices;
using OrleansStore.Buckets.Replicas;

namespace OrleansStore.Service.Watches;

/// <summary>Produces the events of one watch in order, at the pace of its consumer.</summary>
/// <remarks>An initial list alternates its pages with the changes to the records already sent, so the history has to cover only one page's time.</remarks>
/// <param name="watch">The watch.</param>
/// <param name="buckets">The source of the data that the feeds do not have.</param>
/// <param name="memory">Counts the changes that are read before the consumer asks for them.</param>
/// <param name="includeValues">Whether events include values.</param>
internal sealed partial class WatchReader(Watch watch, IWatchedBuckets buckets, WatchMemory memory, bool includeValues)
{
    private static readonly TimeSpan ReadTimeout = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(50);

    // How often the token of a change is updated with the positions of the other buckets.
    private static readonly TimeSpan AdvanceInterval = TimeSpan.FromSeconds(1);

    private MonotonicTime _advancedAt;
    private bool _isListing;

    /// <summary>Replaces the usual progress events; null to send one whenever the hub asks and the position has changed.</summary>
    public ProgressSchedule? Schedule { get; init; }

    /// <summary>Whether the consumer wants the previous records.</summary>
    public bool NeedsPrevious { get; init; }

    /// <summary>Reads until the watch ends.</summary>
    /// <param name="positions">The last delivered revision of each bucket; null to watch from now on.</param>
    /// <param name="isInitial">Whether to list the existing records first. Ignored if positions are given.</param>
    /// <param name="cancellationToken">Ends the watch.</param>
    public async IAsyncEnumerable<WatchEvent> ReadAsync(Revision[]? positions, bool isInitial, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        _isListing = positions is null && isInitial;
        if (!_isListing)
        {
            foreach (var cursor in watch.Cursors)
            {
                cursor.Next = positions?[cursor.Index].Next ?? Revision.None;
                cursor.Feed.Attach(cursor);
            }
        }

        yield return new WatchEvent(WatchEventKind.Open) { Token = _isListing ? null : Advance() };
        if (_isListing)
        {
            await foreach (var reported in ListAsync(cancellationToken))
            {
                yield return reported;
                if (IsLast(reported))
                {
                    yield break;
                }
            }

            _isListing = false;
            yield return new WatchEvent(WatchEventKind.Listed) { Token = Advance() };
        }

        while (true)
        {
            // Take the requests before the changes, so that the answer covers every revision that the feed had at the time of a request.
            var isCalled = watch.TakeProgressCall();
            var isRequested = Schedule?.TakeRequest() == true;
            await foreach (var reported in ReadCalledAsync(cancellationToken))
            {
                Schedule?.NoteDelivery();
                yield return reported;
                if (IsLast(reported))
                {
                    yield break;
                }
            }

            if (isRequested)
            {
                yield return new WatchEvent(WatchEventKind.Progress) { Token = Advance(), Revision = watch.Position, IsRequested = true };
            }

            if (Schedule?.TakeIdleInterval() == true)
            {
                yield return new WatchEvent(WatchEventKind.Progress) { Token = Advance(), Revision = watch.Position };
            }

            if (Schedule is null && isCalled && watch.Advance(out var token))
            {
                yield return new WatchEvent(WatchEventKind.Progress) { Token = token };
            }

            await watch.WaitAsync(cancellationToken);
        }
    }

    private static bool IsLast(WatchEvent reported) => reported.Kind is WatchEventKind.Compacted or WatchEventKind.Unavailable;

    private string Advance()
    {
        _advancedAt = buckets.Now;
        watch.Advance(out var token);
        return token;
    }

    /// <summary>Reads the changes of all buckets that have notified the watch.</summary>
    private async IAsyncEnumerable<WatchEvent> ReadCalledAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        while (true)
        {
            cancellationToken.ThrowIfCancellationRequested();
            if (watch.End is { } end)
            {
                // Update the token, so that the resumed watch can skip the revisions that did not concern it.
                yield return end.Kind == WatchEventKind.Unavailable && !_isListing ? end with { Token = Advance() } : end;
                yield break;
            }

            if (!watch.TryTake(out var place))
            {
                yield break;
            }

            var (feed, cursor) = (watch.Cursors[place].Feed, watch.Cursors[place]);
            if (!feed.TryRead(cursor, out var found))
            {
                await foreach (var reported in ReadHistoryAsync(feed, cursor, cancellationToken))
                {
                    yield return reported;
                }

                watch.Call(place);
                watch.FollowSplits(cursor);
            }
            else if (found is null)
            {
                watch.FollowSplits(cursor);
            }
            else
            {
                // Queue this bucket behind the others, so that a busy bucket cannot starve them.
                watch.Call(place);
                yield return ToEvent(feed, cursor, found);
            }
        }
    }

    /// <summary>Reads revisions that the feed no longer caches from the history of the replica.</summary>
    private async IAsyncEnumerable<WatchEvent> ReadHistoryAsync(
        BucketFeed feed, WatchCursor cursor, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        if (await ReadChangesAsync(feed, watch.Range, cursor.Next, cancellationToken) is not { } answer)
        {
            yield break;
        }

        feed.Learn(answer.Lineage);
        if (HasPassedOnHistory(feed, cursor))
        {
            watch.Finish(new WatchEvent(WatchEventKind.Unavailable) { Detail = "A split has moved the keys to another bucket. Resume from the token." });
        }
        else if (answer.Status == HistoryAnswerStatus.Compacted)
        {
            yield return Compacted(feed, answer);
        }
        else if (answer.Status == HistoryAnswerStatus.Unavailable || answer.Through < cursor.Next)
        {
            // The hub ends the watch if this lasts too long.
            await Task.Delay(RetryDelay, buckets.Time, cancellationToken);
        }
        else
        {
            using var share = memory.ReadAhead(ref answer);
            foreach (var found in answer.Changes)
            {
                yield return ToEvent(feed, cursor, found);
            }

            // The replica may be ahead of the feed. A token must not cover revisions whose time neither the feed nor this watch has seen.
            var known = feed.Through;
            known = !answer.Changes.IsEmpty && answer.Changes[^1].Revision > known ? answer.Changes[^1].Revision : known;
            feed.Advance(cursor, answer.Through < known ? answer.Through : known);
        }
    }

    private ValueTask<HistoryAnswer?> ReadChangesAsync(BucketFeed feed, KeyRange range, Revision from, CancellationToken cancellationToken) =>
        ReadInTurnAsync<HistoryAnswer>(
            async () => await buckets.ReadAsync(
                feed.Bucket, new HistoryRequest(range, from, Waits: false, buckets.Now + ReadTimeout) { OmitsPrevious = !NeedsPrevious }, cancellationToken),
            cancellationToken);

    /// <summary>Performs a read once there is memory for its result. Returns null if the watch has ended by then.</summary>
    private async ValueTask<T?> ReadInTurnAsync<T>(Func<ValueTask<T?>> read, CancellationToken cancellationToken)
        where T : class
    {
        await memory.BeginReadAsync();
        try
        {
            cancellationToken.ThrowIfCancellationRequested();
            return watch.End is null ? await read() : null;
        }
        finally
        {
            memory.EndRead();
        }
    }

    /// <summary>Whether the watch still needs events that its bucket had inherited, and has passed on to a child together with the keys.</summary>
    private bool HasPassedOnHistory(BucketFeed feed, WatchCursor cursor) => cursor.Next < feed.Lineage.BirthOf(feed.Bucket.Number)
        && Enumerable.Range(cursor.Splits, feed.Lineage.Count).Any(passed => feed.FindSplit(passed)?.Moves(watch.Range) == true);

    private WatchEvent Compacted(BucketFeed feed, HistoryAnswer answer)
    {
        var end = new WatchEvent(WatchEventKind.Compacted)
        {
            Bucket = feed.Bucket,
            Oldest = answer.Oldest,
            Revision = answer.Through,
            Detail = (answer.IsTooLarge
                ? $"Changes were missed, because those of revision {answer.Through} do not fit into the memory of this server. "
                : "Changes were missed, because they are no longer in the history. It keeps ten minutes by default, and less under heavy writes. ") +
                "Read the records again, for example with initial=true, and watch from there.",
        };
        watch.Finish(end);
        return end;
    }

    private WatchEvent ToEvent(BucketFeed feed, WatchCursor cursor, RevisionChanges found)
    {
        string? token = null;
        if (!_isListing)
        {
            if (buckets.Now - _advancedAt >= AdvanceInterval)
            {
                _advancedAt = buckets.Now;
                watch.AdvanceOthers(cursor.Index);
            }

            watch.NoteTime(found.Time);
            token = watch.RecordDelivery(cursor.Index, found.Revision);
        }

        var changes = found.Reduce(includeValues, includePrevious: false);
        return new WatchEvent(WatchEventKind.Change) { Token = token, Bucket = feed.Bucket, Changes = changes, Revision = found.Revision };
    }
}
