using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using OrleansStore.Buckets.Parts;
using OrleansStore.Buckets.Replicas;
using OrleansStore.Diagnostics;
using OrleansStore.Service;
using OrleansStore.Service.Replicas;
using OrleansStore.Service.Routing.Access;
using OrleansStore.Service.Routing.Keyspaces;

namespace OrleansStore.Backup.Cuts;

/// <summary>Reads the buckets as of a cut, each page from the nearest replica that has it. Safe for concurrent use.</summary>
/// <remarks>Every method throws <see cref="CutLostException"/> if no replica has the state any more.</remarks>
internal sealed class CutReader(Cut cut, KeyspaceRouter router, BucketSilo silo)
{
    // A replica may have to be loaded first.
    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan PageTimeout = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan WakeDelay = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(100);

    /// <summary>Decides the prepared transactions of a bucket. A transaction is in the backup if all its participants had voted yes at the cut.</summary>
    /// <remarks>A participant remembers its yes until all others have committed. So no vote that matters here can have been forgotten.</remarks>
    public async Task<DecidedBucket> DecideAsync(BucketId bucket, CancellationToken cancellationToken)
    {
        List<(PartId Id, ImmutableArray<Participant> Others)> prepared = [];
        CutAnswer answer;
        do
        {
            answer = await AskAsync(bucket, RequestOf(bucket, CutQuery.Prepared) with { Skip = prepared.Count }, cancellationToken);
            prepared.AddRange(answer.Prepared);
        }
        while (answer.HasMore);

        var cutRevision = answer.Revision;
        HashSet<PartId> dropped = [];
        var participants = prepared.SelectMany(static part => part.Others, static (part, other) => (part.Id, Other: other));
        foreach (var asked in participants.GroupBy(static each => each.Other.Bucket))
        {
            var request = RequestOf(asked.Key, CutQuery.Votes) with { Parts = [.. asked.Select(static each => each.Id with { Made = each.Other.Made })] };
            var votes = (await AskAsync(asked.Key, request, cancellationToken)).Votes;
            dropped.UnionWith(asked.Where((_, i) => !votes.ElementAtOrDefault(i)).Select(static each => each.Id));
        }

        ImmutableArray<PartId> committed = [.. prepared.Select(static part => part.Id).Where(id => !dropped.Contains(id))];
        if (!committed.IsEmpty)
        {
            // Committing raises the revision.
            answer = await AskAsync(bucket, RequestOf(bucket, CutQuery.Records) with { Parts = committed }, cancellationToken);
        }

        return new DecidedBucket(bucket, answer.Revision, HadPrepared: prepared.Count > 0, committed)
        {
            CutRevision = cutRevision,
            HasUndecided = participants.Any(each => cut.Unavailable.Contains(each.Other.Bucket.Keyspace)),
        };
    }

    /// <summary>Lists the records of all namespaces in ascending order.</summary>
    /// <param name="bucket">The bucket.</param>
    /// <param name="after">The key after which to begin; null for all records.</param>
    /// <param name="cancellationToken">Ends the list.</param>
    public async IAsyncEnumerable<StoreRecord> ListAsync(DecidedBucket bucket, StoreKey? after, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        for (var hasMore = true; hasMore;)
        {
            var page = await ReadPageAsync(bucket, after, cancellationToken);
            foreach (var packed in page.Records)
            {
                var record = packed.ToRecord();
                after = record.Key;
                yield return record;
            }

            hasMore = page.HasMore;
        }
    }

    /// <summary>Reads one page of <see cref="ListAsync"/>.</summary>
    public async Task<CutAnswer> ReadPageAsync(DecidedBucket bucket, StoreKey? after, CancellationToken cancellationToken)
    {
        var page = await AskAsync(bucket.Id, RequestOf(bucket.Id, CutQuery.Records) with { Parts = bucket.Committed, AfterKey = after }, cancellationToken);
        await router.Environment.Admission.YieldAsync(page.Records.Sum(static each => each.Bytes.Length), cancellationToken);
        return page;
    }

    /// <summary>Adds the changes of a bucket after a revision and up to the cut, without those of its prepared transactions.</summary>
    /// <returns>False if the history lacks some. It also stops early if the set is full.</returns>
    public Task<bool> TryAddChangesAsync(DecidedBucket bucket, Revision after, ChangedKeys keys, CancellationToken cancellationToken) =>
        TryAddAsync(bucket, RequestOf(bucket.Id, CutQuery.Changes) with { From = after.Next }, bucket.CutRevision, keys, cancellationToken);

    /// <summary>As <see cref="TryAddChangesAsync"/>, for the changes of the prepared transactions that the backup commits.</summary>
    public Task<bool> TryAddPreparedChangesAsync(DecidedBucket bucket, ChangedKeys keys, CancellationToken cancellationToken) => TryAddAsync(
        bucket, RequestOf(bucket.Id, CutQuery.Changes) with { From = bucket.CutRevision.Next, Parts = bucket.Committed }, bucket.Revision, keys,
        cancellationToken);

    /// <summary>Returns the record of each key in turn, or null if it has none.</summary>
    public async IAsyncEnumerable<(StoreKey Key, StoreRecord? Record)> LookUpAsync(
        DecidedBucket bucket, List<StoreKey> keys, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var request = RequestOf(bucket.Id, CutQuery.Lookup) with { Parts = bucket.Committed };
        for (var done = 0; done < keys.Count;)
        {
            var page = await AskAsync(bucket.Id, request with { Keys = [.. keys.Skip(done).Take(CutRequest.MaxKeys)] }, cancellationToken);
            Invariant.Check(!page.Records.IsEmpty, "a bucket with changes answers for at least one key");
            await router.Environment.Admission.YieldAsync(page.Records.Sum(static each => each.Bytes.Length), cancellationToken);
            foreach (var packed in page.Records)
            {
                yield return (keys[done++], packed.IsTombstone ? null : packed.ToRecord());
            }
        }
    }

    /// <summary>Returns the number of splits that a bucket had passed.</summary>
    public async Task<byte> CountSplitsAsync(BucketId bucket, CancellationToken cancellationToken) =>
        (await AskAsync(bucket, RequestOf(bucket, CutQuery.Records).AtSplitRecord(), cancellationToken)).CountSplits();

    private CutRequest RequestOf(BucketId bucket, CutQuery query) => new(cut.Id, cut.IndexOf(bucket), query, MonotonicTime.Never);

    private async Task<bool> TryAddAsync(DecidedBucket bucket, CutRequest request, Revision last, ChangedKeys keys, CancellationToken cancellationToken)
    {
        for (var hasMore = request.From <= last; hasMore && !keys.IsFull;)
        {
            var page = await AskAsync(bucket.Id, request, cancellationToken);
            if (page.Status == CutStatus.Compacted)
            {
                return false;
            }

            foreach (var change in page.Changes)
            {
                keys.Add(change.Key, change.Previous);
                request = request with { From = change.Revision, Skip = change.Revision == request.From ? request.Skip + 1 : 1 };
            }

            hasMore = page.HasMore;
        }

        return true;
    }

    private async Task<CutAnswer> AskAsync(BucketId bucket, CutRequest request, CancellationToken cancellationToken)
    {
        if (request.Index == LogIndex.None)
        {
            // The bucket has no records and no votes. If its keyspace was deleted, it had first completed all transactions on which it voted yes.
            return new CutAnswer(CutStatus.Read);
        }

        var (sources, context) = (cut.SourcesOf(bucket), new RequestContext(CallTimeout, InternalPrincipal.Store));
        for (var since = router.Now; ; await Task.Delay(RetryInterval, router.Time, cancellationToken))
        {
            foreach (var source in sources.ToArray())
            {
                var call = await silo.CallAsync(source, bucket, request with { Deadline = router.Now + CallTimeout }, context, cancellationToken);
                if (call.Reply.Cut is { Status: CutStatus.Read or CutStatus.Compacted } answer)
                {
                    return answer;
                }

                if (call.Reply.Cut is { Status: CutStatus.Lost } || !silo.IsReachable(source))
                {
                    sources.Remove(source);
                }
            }

            if (sources.Count == 0 || !silo.Placement.Contains(bucket) || router.Now - since > PageTimeout)
            {
                throw new CutLostException($"no replica kept the state of bucket {bucket}, because of restarts, moves or a shortage of memory");
            }

            if (router.Now - since > WakeDelay)
            {
                // A follower may not know that the entry is committed. A leader tells it.
                await router.Directory.TryReachLeaderAsync(bucket, CallTimeout, cancellationToken);
            }
        }
    }
}
