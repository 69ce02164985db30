using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using OrleansStore.Backup.Cuts;
using OrleansStore.Buckets.Parts;
using OrleansStore.Buckets.Replicas;
using OrleansStore.Placement;
using OrleansStore.Service;
using OrleansStore.Service.Routing.Access;
using OrleansStore.Service.Routing.Keyspaces;

namespace OrleansStore.Backup.Rescues;

/// <summary>Reads the whole logs of single replicas, without a leader. Safe for concurrent use.</summary>
/// <param name="router">The router of the default keyspace.</param>
/// <param name="map">The placement when the rescue began.</param>
internal sealed class SurvivorReader(KeyspaceRouter router, PlacementMap map)
{
    private const int MaxAttempts = 20;

    // A replica may have to be loaded first.
    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(250);

    /// <summary>Finds the replica that Raft would elect among the survivors: the one whose log ends with the highest term and index.</summary>
    /// <exception cref="StoreException">A silo is reachable and should have the bucket, but does not answer.</exception>
    public async Task<SurvivingBucket> FindAsync(SurvivingBucket bucket, CancellationToken cancellationToken)
    {
        var (id, best) = (bucket.Id, bucket);

        // After a change of the topology, any silo may still have the bucket.
        foreach (var silo in map.Topology.Silos.Select(static each => each.Id).Where(each => map.HasChanged || map.IsHeldBy(id, each)))
        {
            var answer = await TryAskAsync(silo, id, RequestOf(CutQuery.LogEnd), isExpected: map.IsHeldBy(id, silo), cancellationToken);
            if (answer?.Log is { } log && (best.Log is not { } known || log.Term > known.Term || (log.Term == known.Term && log.Last > known.Last)))
            {
                best = best with { Source = silo, Log = log, Revision = answer.Revision };
            }
        }

        return best.Log is null ? best : best with { Splits = await CountSplitsAsync(best, cancellationToken) };
    }

    /// <summary>Returns the number of splits that the source of a bucket has applied by now.</summary>
    public async Task<byte> CountSplitsAsync(SurvivingBucket bucket, CancellationToken cancellationToken) =>
        (await AskAsync(bucket, RequestOf(CutQuery.Records).AtSplitRecord(), cancellationToken)).CountSplits();

    /// <summary>Lists the parts of a bucket that are prepared, or those that are committed but perhaps not in all participants.</summary>
    public async Task<List<(PartId Id, ImmutableArray<Participant> Others)>> ListPartsAsync(SurvivingBucket bucket, CutQuery query, CancellationToken token)
    {
        List<(PartId Id, ImmutableArray<Participant> Others)> parts = [];
        for (var hasMore = true; hasMore;)
        {
            var page = await AskAsync(bucket, RequestOf(query) with { Skip = parts.Count }, token);
            parts.AddRange(page.Prepared);
            hasMore = page.HasMore;
        }

        return parts;
    }

    /// <summary>Returns for each attempt whether the bucket has voted yes.</summary>
    public async Task<ImmutableArray<bool>> ReadVotesAsync(SurvivingBucket bucket, ImmutableArray<PartId> parts, CancellationToken cancellationToken) =>
        (await AskAsync(bucket, RequestOf(CutQuery.Votes) with { Parts = parts }, cancellationToken)).Votes;

    /// <summary>Lists the records of all namespaces in ascending order.</summary>
    /// <param name="bucket">The bucket.</param>
    /// <param name="committed">The prepared parts whose changes to include.</param>
    /// <param name="after">The key after which to begin; null for all records.</param>
    /// <param name="observe">Receives the revision of each page. It changes if the bucket still takes writes.</param>
    /// <param name="cancellationToken">Ends the list.</param>
    public async IAsyncEnumerable<StoreRecord> ListAsync(
        SurvivingBucket bucket, ImmutableArray<PartId> committed, StoreKey? after, Action<Revision> observe,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        for (var hasMore = true; hasMore;)
        {
            var page = await AskAsync(bucket, RequestOf(CutQuery.Records) with { Parts = committed, AfterKey = after }, cancellationToken);
            observe(page.Revision);
            foreach (var record in page.Records.Select(static packed => packed.ToRecord()))
            {
                after = record.Key;
                yield return record;
            }

            hasMore = page.HasMore;
        }
    }

    private static CutRequest RequestOf(CutQuery query) => new(CutRequest.WholeLog, LogIndex.None, query, MonotonicTime.Never);

    private async Task<CutAnswer> AskAsync(SurvivingBucket bucket, CutRequest request, CancellationToken cancellationToken) =>
        await TryAskAsync(bucket.Source, bucket.Holder, request, isExpected: true, cancellationToken) ?? throw Silent(bucket.Source, bucket.Holder);

    /// <returns>Null if the silo is unreachable, or has no replica with records.</returns>
    private async Task<CutAnswer?> TryAskAsync(DatacenterId silo, BucketId bucket, CutRequest request, bool isExpected, CancellationToken token)
    {
        for (var attempt = 1; router.Environment.Client.IsReachable(silo); attempt++)
        {
            var context = new RequestContext(CallTimeout, InternalPrincipal.Store);
            var call = await router.Environment.Client.CallAsync(silo, bucket, request with { Deadline = router.Now + CallTimeout }, context, token);
            var reply = call.Reply;
            if (reply.Cut is { Status: not CutStatus.Unavailable } answer)
            {
                return answer.Status == CutStatus.Read ? answer : null;
            }

            if (!isExpected)
            {
                break;
            }

            // Reporting the bucket as lost would hide records that exist.
            await Task.Delay(attempt < MaxAttempts ? RetryDelay : throw Silent(silo, bucket), router.Time, token);
        }

        return null;
    }

    private StoreException Silent(DatacenterId silo, BucketId bucket) => new(
        ErrorCode.Unavailable,
        $"{map.Topology.NameOf(silo)} does not answer for bucket {bucket}. Try again when it has started, or stop it to rescue without it.",
        isTransient: true);
}
