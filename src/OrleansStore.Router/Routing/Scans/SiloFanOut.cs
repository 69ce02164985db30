using System.Collections.Immutable;
using OrleansStore.Placement;
using OrleansStore.Service.Engine;
using OrleansStore.Service.Paging;
using OrleansStore.Service.Routing.Calls;

namespace OrleansStore.Service.Routing.Scans;

/// <summary>Reads a page with one request to each silo that has buckets of it, in this datacenter if possible.</summary>
internal sealed class SiloFanOut(IBucketClient client, ISiloScans scans, PlacementMap map, RequestClock clock, StorePosition? seen)
{
    // A silo that hangs must leave time to read its buckets through their leaders.
    private static readonly TimeSpan MaxTimeout = TimeSpan.FromSeconds(1);

    private SiloScan? _prepared;

    /// <summary>Waits for the network on behalf of a later <see cref="ReadAsync"/> of the same buckets, if this silo has all of them.</summary>
    public async Task PrepareAsync(ScanRequest request, ImmutableArray<BucketId> buckets)
    {
        if (Divide(request, buckets) is [var (silo, scan)] && silo == client.Local)
        {
            _prepared = scan with { Proof = await scans.ProveAsync(scan) };
        }
    }

    /// <exception cref="OperationCanceledException">The caller gave up.</exception>
    public async Task<SiloPage> ReadAsync(ScanRequest request, ImmutableArray<BucketId> buckets)
    {
        var shares = _prepared is null ? Divide(request, buckets) : [(client.Local, _prepared with { Page = request })];
        var reads = shares.Select(share => ReadShareAsync(share.Silo, share.Scan));
        try
        {
            var answers = await Task.WhenAll(reads).WaitAsync(clock.Token);
            var page = PageMerge.Join(request, Array.ConvertAll(answers, static answer => answer.Page));
            return new SiloPage(page, [.. answers.SelectMany(static answer => answer.Unread)]);
        }
        catch (OperationCanceledException) when (clock.HasEnded)
        {
            clock.ThrowIfCallerCancelled();
            return new SiloPage(new ScanPage(ReadStatus.Unavailable, [], null, Revision.None, LogIndex.None), []);
        }
    }

    /// <summary>Whether each read of these buckets costs a round trip to a distant leader, while their values come from this datacenter.</summary>
    public bool AreNearWithDistantLeaders(ImmutableArray<BucketId> buckets) =>
        map.Topology.Silos.Any(silo => client.IsDistant(silo.Id)) && buckets.All(bucket => SourceOf(bucket) == map.SiloOf(bucket, client.Home));

    private List<(SiloId Silo, SiloScan Scan)> Divide(ScanRequest request, ImmutableArray<BucketId> buckets)
    {
        var timeout = TimeSpan.FromTicks(Math.Clamp((clock.LastAttempt - client.Now).Ticks / 4, 0, MaxTimeout.Ticks));
        return [.. buckets.GroupBy(SourceOf)
            .Select(share => (share.Key, new SiloScan(request, [.. share.Select(bucket => (bucket, map.RangeOf(bucket).Splits))], timeout)))];
    }

    private async Task<SiloPage> ReadShareAsync(SiloId silo, SiloScan scan)
    {
        var share = ImmutableArray.CreateRange(scan.Buckets, static each => each.Bucket);
        var answer = await scans.ScanAsync(silo, scan) ?? new SiloPage(PageMerge.Join(scan.Page, []), share);

        // A bucket without a record in the page counts too, because the caller has seen that its keys are absent.
        seen?.NoteAll(answer.Unread.IsEmpty ? share.AsSpan() : [.. share.Except(answer.Unread)], answer.Indexes.AsSpan());
        return answer;
    }

    private SiloId SourceOf(BucketId bucket)
    {
        var (near, witness) = (map.SiloOf(bucket, client.Home), map.WitnessOf(bucket));
        if (near != witness && map.IsHeldBy(bucket, near) && client.IsReachable(near))
        {
            return near;
        }

        foreach (var voter in map.SilosOf(bucket))
        {
            if (voter != witness && client.IsReachable(voter))
            {
                return voter;
            }
        }

        return map.PrimaryOf(bucket);
    }
}
