using OrleansStore.Placement;
using OrleansStore.Service.Replicas.Cluster;
using OrleansStore.Service.Replicas.Hosts;
using OrleansStore.Service.Replicas.Resources;
using OrleansStore.Service.Replicas.Tables;
using OrleansStore.Service.Replicas.Turns;
using OrleansStore.Service.Work;
using OrleansStore.Storage.Tables;

namespace OrleansStore.Service.Replicas.Upkeep;

/// <summary>Keeps the tables of a silo within their budgets: it chooses the buckets to flush, sizes the cache, and starts merges. Only ticks use it.</summary>
internal sealed class TableUpkeep(
    SiloStorage storage, TableBudget budget, BudgetOptions options, TableThreads threads, HostTable hosts, LoadedHosts loaded, SiloClock clock,
    FailureReporter failures, SiloTopology topology)
{
    // With one worker, the merge of a large bucket would let the small tables of all others pile up.
    private const int MergeWorkers = 2;

    // A merge that had no room on the disk is tried again after this time.
    private static readonly TimeSpan MergeInterval = TimeSpan.FromSeconds(1);
    private static readonly HostInput Flush = new HostInput.IfLoaded(static replica => replica.Tables.RequestFlush());
    private static readonly HostInput FollowMerges = new HostInput.IfLoaded(static replica => replica.Tables.FollowMerges());

    private ITableStore? _tables;
    private Worker[]? _mergers;
    private MonotonicTime _nextMerge;
    private volatile bool _isMergeDue;

    public void Tick()
    {
        if ((_tables ??= Connect()) is not { } tables)
        {
            return;
        }

        if (tables.CacheBytes != budget.CacheBytes)
        {
            tables.CacheBytes = budget.CacheBytes;
        }

        if (budget.UsedBytes - budget.ChangeBytes is > 0 and var excess)
        {
            FlushLargest(excess);
        }

        if (_isMergeDue || clock.Now >= _nextMerge)
        {
            (_isMergeDue, _nextMerge) = (false, clock.Now + MergeInterval);
            WakeMergers(tables);
        }
    }

    private ITableStore? Connect()
    {
        if (storage.Current?.Tables is not { } tables)
        {
            return null;
        }

        tables.IsSlowOverride = options.IsSlow;
        tables.Compresses = Compresses;
        tables.WorkDue += () => _isMergeDue = true;
        tables.Replaced += bucket => hosts.Find(bucket)?.Post(FollowMerges);
        tables.Damaged += OnDamaged;

        // A sleeping bucket would otherwise count as a copy until its first read.
        tables.CheckChains();
        return tables;
    }

    private bool Compresses(BucketId bucket) =>
        topology is { Placement: var map } && !map.Topology.RulesOf(map.KeyspaceOf(bucket)).SkipsCompression;

    private void OnDamaged(BucketId bucket, CorruptionException damage)
    {
        if (hosts.GetOrAdd(bucket) is { } host)
        {
            failures.NoteTableDamage(bucket);
            host.Post(new HostInput.Damaged(damage));
        }
    }

    private void FlushLargest(long excess)
    {
        var shares = loaded.All.Values.Select(static host => (Host: host, host.Share.Bytes, host.Share.IsSaving)).ToList();
        excess -= shares.Where(static each => each.IsSaving).Sum(static each => each.Bytes);
        var candidates = shares.Where(static each => each is { IsSaving: false, Bytes: > 0 });
        foreach (var (host, bytes, _) in candidates.OrderByDescending(static each => each.Bytes).ThenBy(static each => each.Host.Bucket))
        {
            if (excess <= 0)
            {
                return;
            }

            host.Post(Flush);
            excess -= bytes;
        }
    }

    private void WakeMergers(ITableStore tables)
    {
        if (_mergers is null && tables.Statistics.Tables == 0)
        {
            return;
        }

        _mergers ??= [.. Enumerable.Range(0, MergeWorkers).Select(_ => StartMerger(tables))];
        foreach (var merger in _mergers.Where(static each => each.IsRested))
        {
            merger.Wake();
        }
    }

    private Worker StartMerger(ITableStore tables) =>
        threads.Work.Start("table-merge", Pacing.OnDemand(MergeInterval) with { IsBlocking = true }, async stopping =>
        {
            while (await tables.MaintainAsync(stopping))
            {
                stopping.ThrowIfCancellationRequested();
            }

            return TimeSpan.Zero;
        });
}
