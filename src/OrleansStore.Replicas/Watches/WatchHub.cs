using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using OrleansStore.Service.Admission;
using OrleansStore.Service.Engine;

namespace OrleansStore.Service.Watches;

/// <summary>All watches of a process, and the feeds that they share. Safe for concurrent use.</summary>
/// <remarks>
/// A watch never misses changes silently. The hub periodically compares the feeds with the logs of a majority, and ends a watch if one of its buckets has had
/// no such proof for <see cref="ProofLifetime"/>.
/// </remarks>
internal sealed class WatchHub(IWatchedBuckets buckets) : IChangeSource, IDisposable
{
    /// <summary>
    /// The maximum age of a proof that a feed is complete. Including the check interval and the response time, a watch ends within 10 s after it could first
    /// miss a change.
    /// </summary>
    public static readonly TimeSpan ProofLifetime = TimeSpan.FromSeconds(6.5);

    // A new watch of all buckets waits for this many generations of children, or it might never open during a doubling. It adds later ones as it runs.
    private const int AwaitedGenerations = 2;

    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(1.5);
    private static readonly TimeSpan FirstCheckInterval = TimeSpan.FromMilliseconds(50);

    // Feeds stay for a while, because callers reconnect or poll.
    private static readonly TimeSpan FeedLinger = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan OpenTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan ProgressInterval = TimeSpan.FromSeconds(10);

    private readonly Lock _gate = new();
    private readonly Dictionary<BucketId, RunningFeed> _feeds = [];
    private readonly HashSet<Watch> _watches = [];
    private readonly WatchMemory _memory = new(() => buckets.MaxEventBytes);
    private readonly FanOut _fanOut = new(buckets.Time);
    private readonly CancellationTokenSource _stop = new();
    private CancellationTokenSource? _pause;
    private MonotonicTime _nextProgress;

    // A caller is waiting for the feeds to read all writes acknowledged before _wantedProof. Checks run more often until _hurriesUntil.
    private MonotonicTime _wantedProof;
    private MonotonicTime _hurriesUntil;

    private bool _isChecking;

    public WaitLedger Waits { get; } = new(() => buckets.MaxWatches);

    /// <summary>How many watches there are, including those that are being opened.</summary>
    public int Count => Waits.Watches;

    /// <inheritdoc/>
    public async IAsyncEnumerable<WatchEvent> WatchAsync(
        WatchRequest request, ImmutableArray<BucketId> bucketIds, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        WatchToken.RequireBuckets(bucketIds.Length);
        var point = request.From is { } token ? ReadToken(token) : null;
        var isOfDeletedKeyspace = point is not null && buckets.IsDeleted(point.First);
        point = isOfDeletedKeyspace ? null : point;
        using var admitted = Waits.AdmitWatch(bucketIds[0].Keyspace, bucketIds.Length);
        var held = Begin(bucketIds);
        Watch? watch = null;
        try
        {
            var starts = await PlanAsync(request, bucketIds, point, held, cancellationToken);
            watch = new Watch(request.Range, buckets.StoreId, starts, bucket => Hold(held, bucket))
            {
                FollowsAllBuckets = request.FollowsAllBuckets,
            };
            Register(watch);
            var (positions, end) = point is null
                ? (null, isOfDeletedKeyspace ? ResumeCheck.DeletedKeyspace(bucketIds[0]) : null)
                : await new ResumeCheck(buckets, starts).RunAsync(point, cancellationToken);
            if (end is not null)
            {
                // The token is repeated, so a caller that ignores the end and reconnects gets the same answer.
                yield return new WatchEvent(WatchEventKind.Open) { Token = request.From };
                yield return end;
                yield break;
            }

            if (request is { From: null, FromRevision.Value: > 0 and var first })
            {
                watch.StartsAfter = new Revision(first - 1);
                positions = [watch.StartsAfter];
            }

            using var schedule = request.Progress is { } progress ? new ProgressSchedule(progress, watch, buckets.Time) : null;
            var reader = new WatchReader(watch, buckets, _memory, request.IncludeValues) { Schedule = schedule, NeedsPrevious = request.IncludePrevious };
            var isRefused = false;
            await foreach (var reported in reader.ReadAsync(positions, request.Initial, cancellationToken))
            {
                var next = request.IncludePrevious ? await new PreviousRecords(buckets).CompleteAsync(reported, cancellationToken) : reported;
                using var share = _memory.TryHold(next.Changes);
                if (share is null)
                {
                    // The reader is disposed of first, so that a slow consumer of the end holds nothing.
                    isRefused = true;
                    break;
                }

                yield return next.Kind == WatchEventKind.Unavailable && watch.Failure is { } failure ? throw failure : next;
                if (next.Kind == WatchEventKind.Unavailable)
                {
                    yield break;
                }
            }

            if (isRefused)
            {
                yield return WatchMemory.Refusal;
            }
        }
        finally
        {
            Close(watch, held.Values);
        }
    }

    /// <summary>Ends all watches and refuses new ones.</summary>
    public void Stop()
    {
        _stop.Cancel();
        foreach (var watch in ListWatches())
        {
            watch.Finish(Stopping());
        }
    }

    /// <summary>Releases resources. Call it after all background work has ended.</summary>
    public void Dispose() => _stop.Dispose();

    private static WatchEvent Stopping() => new(WatchEventKind.Unavailable) { Detail = "This datacenter is stopping." };

    private static StoreException KeyspaceDeleted() => new(ErrorCode.KeyspaceNotFound, "The keyspace of this watch was deleted, with all its records.");

    // A datacenter that is still starting does not know the id of the store, and would take every token for that of another store.
    private ResumePoint ReadToken(string token) => buckets.StoreId == StoreId.None
        ? throw new StoreException(ErrorCode.Unavailable, "The storage of this datacenter is not open yet.", isTransient: true)
        : WatchToken.Decode(token, buckets.StoreId);

    /// <summary>Waits until the position of every bucket is known and proven complete. Each proof can reveal splits, and with them further buckets.</summary>
    private async ValueTask<List<FeedStart>> PlanAsync(
        WatchRequest request, ImmutableArray<BucketId> routed, ResumePoint? point, Dictionary<BucketId, BucketFeed> held, CancellationToken cancellationToken)
    {
        var (began, isSingle) = (buckets.Now, routed.Length == 1 && !request.FollowsAllBuckets);
        var planner = new StartPlanner(request.Range, point, bucket => Hold(held, bucket)) { FollowsAllBuckets = !isSingle };

        // An initial list must include every write that was acknowledged before the call, because the caller may have made some of them.
        var isFresh = request.From is null && request.Initial;
        for (var generation = 0; ; generation++)
        {
            var proven = held.Count;
            await AwaitProofAsync([.. held.Values], isFresh ? began : null, began + OpenTimeout, cancellationToken);
            var starts = planner.Plan(routed);
            if (held.Count > proven && (point is not null || isSingle || generation < AwaitedGenerations))
            {
                continue;
            }

            if (isFresh || point is null || (starts is not null && !ResumeCheck.NeedsCurrentFeeds(point, starts)))
            {
                return starts ?? throw new StoreException(
                    ErrorCode.BadRequest, "The token comes from a watch of other keys. Use it with the same keys, or start a new watch without it.");
            }

            isFresh = true;
        }
    }

    private void Register(Watch watch)
    {
        lock (_gate)
        {
            _watches.Add(watch);
        }

        if (_stop.IsCancellationRequested)
        {
            watch.Finish(Stopping());
        }
    }

    /// <summary>Waits until the feeds are proven to have missed nothing.</summary>
    /// <param name="feeds">The feeds.</param>
    /// <param name="since">The proof must cover everything that was acknowledged before this; null if any valid proof will do.</param>
    /// <param name="deadline">When to give up.</param>
    /// <param name="cancellationToken">Ends the waiting.</param>
    private async ValueTask AwaitProofAsync(ImmutableArray<BucketFeed> feeds, MonotonicTime? since, MonotonicTime deadline, CancellationToken cancellationToken)
    {
        if (since is { } wanted)
        {
            CheckSoon(wanted);
        }

        while (!buckets.IsDeleted(feeds[0].Bucket))
        {
            if (FindMissing(feeds, since) is not { } missing)
            {
                return;
            }

            if (buckets.Now >= deadline || _stop.IsCancellationRequested)
            {
                var reason = $"This datacenter cannot verify that the watch would receive every change: too few datacenters answered for bucket {missing}.";
                throw new StoreException(ErrorCode.Unavailable, reason, isTransient: true);
            }

            await Task.Delay(FirstCheckInterval / 2, buckets.Time, cancellationToken);
        }

        throw KeyspaceDeleted();
    }

    /// <summary>Holds the feeds of the first buckets of a watch.</summary>
    private Dictionary<BucketId, BucketFeed> Begin(ImmutableArray<BucketId> bucketIds)
    {
        var held = new Dictionary<BucketId, BucketFeed>(bucketIds.Length);
        lock (_gate)
        {
            if (_stop.IsCancellationRequested)
            {
                throw new StoreException(ErrorCode.Unavailable, "This datacenter is stopping.", isTransient: true);
            }

            foreach (var bucket in bucketIds)
            {
                Hold(held, bucket);
            }
        }

        return held;
    }

    /// <summary>Adds the feed of a bucket to those that a watch holds, and starts it if it does not run.</summary>
    private BucketFeed Hold(Dictionary<BucketId, BucketFeed> held, BucketId bucket)
    {
        lock (_gate)
        {
            if (held.TryGetValue(bucket, out var feed))
            {
                return feed;
            }

            if (_stop.IsCancellationRequested)
            {
                // The watch is ending, and needs the child only for its last token.
                return held[bucket] = new BucketFeed(bucket);
            }

            if (!_feeds.TryGetValue(bucket, out var running))
            {
                running = new RunningFeed(new BucketFeed(bucket) { FanOut = _fanOut, CreatedAt = buckets.Now }, buckets, _stop.Token);
                _feeds.Add(bucket, running);
                buckets.Run(() => RunAsync(running));
                _hurriesUntil = buckets.Now + OpenTimeout;
                _pause?.Cancel();
            }

            if (!_isChecking)
            {
                _isChecking = true;
                buckets.Run(CheckFeedsAsync);
            }

            running.Feed.Hold();
            return held[bucket] = running.Feed;
        }
    }

    private async Task RunAsync(RunningFeed running)
    {
        try
        {
            await running.RunAsync();
        }
        catch
        {
            // Remove the failed feed, or later watches would wait for it.
            EndFeeds(other => other == running);
            throw;
        }
    }

    /// <summary>Removes failed feeds and ends their watches, which can resume from their last tokens.</summary>
    private void EndFeeds(Func<RunningFeed, bool> isFaulty)
    {
        HashSet<BucketFeed> ended = [];
        lock (_gate)
        {
            foreach (var (bucket, running) in _feeds)
            {
                if (isFaulty(running))
                {
                    running.Stop();
                    _feeds.Remove(bucket);
                    ended.Add(running.Feed);
                }
            }

            _isChecking &= _feeds.Count > 0;
        }

        foreach (var watch in ListWatches())
        {
            if (watch.Feeds.FirstOrDefault(ended.Contains) is { } feed)
            {
                watch.Finish(
                    new WatchEvent(WatchEventKind.Unavailable)
                    {
                        Bucket = feed.Bucket,
                        Detail = "The watch failed with an internal error; see the log of this datacenter. Resume the watch from its last token."
                    });
            }
        }
    }

    /// <summary>Runs the checks more often until all feeds have the writes that were acknowledged before the given time.</summary>
    private void CheckSoon(MonotonicTime wanted)
    {
        lock (_gate)
        {
            (_wantedProof, _hurriesUntil) = (wanted > _wantedProof ? wanted : _wantedProof, buckets.Now + OpenTimeout);
            _pause?.Cancel();
        }
    }

    private bool IsAwaited(RunningFeed[] feeds) =>
        buckets.Now < _hurriesUntil && Array.Exists(feeds, each => each.Feed.Count > 0 && !(each.Feed.ProvenAt >= _wantedProof));

    private BucketId? FindMissing(IEnumerable<BucketFeed> feeds, MonotonicTime? since = null)
    {
        foreach (var feed in feeds)
        {
            if (!feed.IsStarted || !IsProven(feed) || feed.ProvenAt < since)
            {
                return feed.Bucket;
            }
        }

        return null;
    }

    private bool IsProven(BucketFeed feed) => feed.ProvenAt is { } at && buckets.Now - at <= ProofLifetime;

    // A running watch adds the feed of a child before its first proof.
    private bool IsDueForProof(BucketFeed feed) => buckets.Now - feed.CreatedAt > OpenTimeout;

    private void Close(Watch? watch, IEnumerable<BucketFeed> held)
    {
        foreach (var cursor in watch?.Cursors ?? [])
        {
            cursor.Feed.Detach(cursor);
        }

        foreach (var feed in held)
        {
            feed.Release(buckets.Now);
        }

        lock (_gate)
        {
            if (watch is not null)
            {
                _watches.Remove(watch);
            }
        }
    }

    /// <summary>Checks periodically that the feeds are complete, as long as there are any.</summary>
    private async Task CheckFeedsAsync()
    {
        try
        {
            while (TryListFeeds(out var feeds))
            {
                await CompareAsync(feeds);
                CallForProgress();
                await PauseAsync(IsAwaited(feeds) ? FirstCheckInterval : CheckInterval);
            }
        }
        catch
        {
            // Without these checks, a watch that misses changes would not end. The next watch starts new feeds and a new loop. The caller logs the exception.
            EndFeeds(static _ => true);
            throw;
        }
    }

    /// <returns>False if there are no feeds, which ends the check loop.</returns>
    private bool TryListFeeds(out RunningFeed[] feeds)
    {
        lock (_gate)
        {
            if (!_stop.IsCancellationRequested)
            {
                DropIdleFeeds();
            }

            feeds = _stop.IsCancellationRequested ? [] : [.. _feeds.Values];
            _isChecking = feeds.Length > 0;
            return _isChecking;
        }
    }

    private async Task CompareAsync(RunningFeed[] feeds)
    {
        try
        {
            var ends = await buckets.FindEndsAsync();

            // A feed learns of entries that change records. For other entries, it must ask for the applied index.
            await Task.WhenAll(
                feeds.Where(running => running.Feed.IsStarted && ends.Of(running.Feed.Bucket) > running.Feed.Applied)
                    .Select(static running => running.RefreshAsync()));
            foreach (var running in feeds)
            {
                if (running.Feed.Compare(ends))
                {
                    buckets.Wake(running.Feed.Bucket);
                }
            }
        }
        catch (Exception reason) when (reason is StoreException or IOException or OperationCanceledException)
        {
            // Storage is unavailable or closing. This round yields no proof.
        }

        if (Array.Exists(feeds, running => !IsProven(running.Feed) || buckets.IsDeleted(running.Feed.Bucket)))
        {
            EndStaleWatches();
        }
    }

    private void EndStaleWatches()
    {
        foreach (var watch in ListWatches())
        {
            if (buckets.IsDeleted(watch.Cursors[0].Feed.Bucket))
            {
                watch.Fail(KeyspaceDeleted());
            }
            else if (FindMissing(watch.Feeds.Where(IsDueForProof)) is { } missing)
            {
                watch.Finish(new WatchEvent(WatchEventKind.Unavailable)
                {
                    Bucket = missing,
                    Detail = "This datacenter can no longer verify that the watch receives every change. Resume from the last token at another datacenter.",
                });
            }
        }
    }

    private Watch[] ListWatches()
    {
        lock (_gate)
        {
            return [.. _watches];
        }
    }

    private void CallForProgress()
    {
        if (buckets.Now < _nextProgress)
        {
            return;
        }

        _nextProgress = buckets.Now + ProgressInterval;
        foreach (var watch in ListWatches())
        {
            watch.CallForProgress();
        }
    }

    private void DropIdleFeeds()
    {
        foreach (var (bucket, running) in _feeds)
        {
            if (running.Feed.IdleSince is { } since && (buckets.Now - since > FeedLinger || buckets.IsDeleted(bucket)))
            {
                running.Stop();
                _feeds.Remove(bucket);
            }
        }
    }

    private async Task PauseAsync(TimeSpan length)
    {
        using var pause = CancellationTokenSource.CreateLinkedTokenSource(_stop.Token);
        lock (_gate)
        {
            _pause = pause;
        }

        try
        {
            await Task.Delay(length, buckets.Time, pause.Token);
        }
        catch (OperationCanceledException) when (pause.IsCancellationRequested)
        {
            // A caller is waiting for a feed, so check again now.
        }
        finally
        {
            lock (_gate)
            {
                _pause = null;
            }
        }
    }
}
