using System.Collections.Immutable;
using OrleansStore.Buckets.Indexes;
using OrleansStore.Buckets.Records;
using OrleansStore.Service.Paging;
using OrleansStore.Service.Replicas.Calls;
using OrleansStore.Service.Replicas.Cluster;
using OrleansStore.Service.Replicas.Hosts;
using OrleansStore.Service.Replicas.Resources;
using OrleansStore.Service.Replicas.Tables;
using OrleansStore.Service.Wire;

namespace OrleansStore.Service.Replicas.Scans;

/// <summary>Reads one page from all local replicas that are proven to be current, in any role and without waking them. Safe for concurrent use.</summary>
internal sealed class SiloScanner(
    HostTable hosts, SiloCalls calls, LogEndExchange logEnds, SiloTopology topology, TableThreads threads, ClusterMonitor cluster) : ISiloScans
{
    // The number of threads that read for one page while the disk is slow.
    private const int SlowReaders = 8;

    private readonly ScanProver _prover = new(hosts, logEnds, cluster, threads.Work.Time);
    private readonly SiloClock _clock = new(threads.Work.Time);

    public Task<ScanProof> ProveAsync(SiloScan scan) => _prover.ProveAsync(scan);

    public async Task<SiloPage?> ScanAsync(SiloId silo, SiloScan scan)
    {
        if (silo == topology.Local)
        {
            return await ScanHereAsync(scan);
        }

        var answer = await calls.CallAsync(silo, SiloTopic.Scan, SiloScanCodec.EncodeScan(scan), 2 * scan.Timeout);
        return answer.Failure is null ? SiloScanCodec.DecodeAnswer(answer.Body) : null;
    }

    /// <summary>Starts to answer other silos. The stored logs must have been listed, or they would be reported as empty.</summary>
    public void Start()
    {
        calls.Handle(SiloTopic.LogEnds, logEnds.AnswerAsync);
        calls.Handle(SiloTopic.Scan, AnswerAsync);
    }

    /// <summary>Whether a view has every entry that was committed before the scan began.</summary>
    /// <remarks>
    /// The entry after the view can commit only in a quorum that overlaps every majority of the view's voters. So it had not committed if such a majority
    /// has no longer log. This also holds for a replica that has missed changes of the members, or a split, because those are entries too.
    /// </remarks>
    internal static bool IsCurrent(in ReplicaView view, BucketId bucket, ReplicaId own, List<LogEndReport> reports)
    {
        var confirmations = view.Config.IsVoter(own) && !view.IsBehindOwnLog ? 1 : 0;
        foreach (var report in reports)
        {
            confirmations += report.Ends[bucket.Number] <= view.Index && view.Config.IsVoter(report.Replica) ? 1 : 0;
        }

        return !view.Config.IsJoint && (view.HasLease || confirmations > view.Config.Voters.Length / 2);
    }

    private static KeyRange RangeOf(ScanRequest request) => KeyRange.Of(request.Namespace, request.Prefix, request.Start, request.End);

    /// <summary>Reads one view after the other, so that only one cursor is open. The bound falls quickly, and most views then cost a single seek.</summary>
    private static ScanPage Read(ScanRequest request, IEnumerable<ReplicaView> views)
    {
        if (request.Index is { } index)
        {
            return new IndexReader(request, index, [.. views.Select(static view => view.Records)]).Read();
        }

        var range = RangeOf(request);
        if (request.IncludeTotals)
        {
            return PageMerge.OfCount(views.Sum(view => (long)view.Records.CountIn(range)));
        }

        var merge = new PageMerge(request);
        foreach (var view in views)
        {
            if (!view.Records.MayHaveAnyIn(!request.IsDescending && merge.Bound is { } bound ? new KeyRange(range.Namespace, range.Start, bound) : range))
            {
                continue;
            }

            foreach (var record in view.Records.Range(request))
            {
                if (merge.Admit(record.Key))
                {
                    merge.Add(PageCollector.Show(record, request));
                }
                else if (!merge.IsInPage(record.Key.Span))
                {
                    break;
                }
            }
        }

        return merge.TakePage();
    }

    private async Task<byte[]> AnswerAsync(ReadOnlyMemory<byte> body) => SiloScanCodec.EncodeAnswer(
        await ScanHereAsync(SiloScanCodec.DecodeScan(body)) ?? throw new StoreException(ErrorCode.Unavailable, "It cannot read its tables now."));

    private async Task<SiloPage?> ScanHereAsync(SiloScan scan)
    {
        // The views are taken after the reports, so that they include the entries that have arrived meanwhile.
        var proof = scan.Proof ?? await ProveAsync(scan);
        var views = new List<ReplicaView>(scan.Buckets.Length);
        try
        {
            var unread = KeepCurrent(scan, proof.Reports, await TakeViewsAsync(scan, proof), views);
            var page = views.Exists(static view => view.Tables is not null) ? await ReadTablesAsync(scan.Page, views) : Read(scan.Page, views);
            return new SiloPage(page, unread) { Indexes = [.. views.Select(static view => view.Index)] };
        }
        catch (Exception reason) when (reason is CorruptionException { IsInTable: true } or StoreException or OperationCanceledException)
        {
            // A table is unreadable, or the silo stops. Storage reports the damage, and the router turns to the leaders.
            return null;
        }
        finally
        {
            views.ForEach(static view => view.Tables?.Dispose());
        }
    }

    /// <returns>The views in the order of the buckets, with null for each replica that cannot serve the scan.</returns>
    private async ValueTask<ReplicaView?[]> TakeViewsAsync(SiloScan scan, ScanProof proof)
    {
        var (range, views, now) = (RangeOf(scan.Page), new ReplicaView?[scan.Buckets.Length], _clock.Now);
        List<(int Index, TaskCompletionSource<ReplicaView?> View)> busy = [];
        try
        {
            foreach (var (i, (bucket, splits)) in scan.Buckets.Index())
            {
                if (hosts.Find(bucket) is { State: HostState.Active, Viewer: var viewer } && !viewer.TryTake(range, splits, proof.Own[i], now, out views[i]))
                {
                    busy.Add((i, viewer.TakeInTurn(range, splits, proof.Own[i])));
                }
            }
        }
        catch
        {
            // A replica with prepared transactions reads its tables for a view, which can fail. The pins of the other views must not outlive the scan.
            foreach (var (i, view) in busy.Where(static each => !each.View.TrySetResult(null)))
            {
                views[i] = await view.Task;
            }

            Array.ForEach(views, static view => view?.Tables?.Dispose());
            throw;
        }

        using var timer = busy.Count == 0
            ? null
            : threads.Work.Time.CreateTimer(_ => busy.ForEach(static each => each.View.TrySetResult(null)), null, scan.Timeout, Timeout.InfiniteTimeSpan);
        foreach (var (i, view) in busy)
        {
            views[i] = await view.Task;
        }

        return views;
    }

    /// <returns>The buckets that have no current view.</returns>
    private ImmutableArray<BucketId> KeepCurrent(SiloScan scan, List<LogEndReport> reports, ReplicaView?[] candidates, List<ReplicaView> views)
    {
        var unread = ImmutableArray.CreateBuilder<BucketId>();
        foreach (var ((bucket, _), taken) in scan.Buckets.Zip(candidates))
        {
            if (taken is { } view && hosts.Find(bucket) is { } host && IsCurrent(view, bucket, host.Id, reports))
            {
                views.Add(view);
            }
            else
            {
                taken?.Tables?.Dispose();
                unread.Add(bucket);
            }
        }

        return unread.DrainToImmutable();
    }

    private async Task<ScanPage> ReadTablesAsync(ScanRequest request, List<ReplicaView> views)
    {
        var readers = views.Exists(static view => view.Tables is { Tables.IsSlow: true }) ? SlowReaders : 1;
        var reads = views.Chunk((views.Count + readers - 1) / readers)
            .Select(share => threads.Work.CallBlockingAsync(() => Task.FromResult(Read(request, share))));
        return PageMerge.Join(request, await Task.WhenAll(reads));
    }
}
