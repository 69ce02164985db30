using OrleansStore.Placement;
using OrleansStore.Service.Engine;
using OrleansStore.Service.Routing.Calls;
using OrleansStore.Service.Routing.Policies;

namespace OrleansStore.Service.Routing.Routes;

/// <summary>The placement and leader hints of one keyspace, from which it plans the route of each request to a bucket. Safe for concurrent use.</summary>
internal sealed class KeyspaceRoutes
{
    private readonly RouterEnvironment _environment;
    private readonly LeaderHints _hints;
    private readonly Func<BucketId, int, bool> _tryLearnSplit;
    private readonly Lock _lock = new();

    // Invariant: its epoch and the splits that it knows only rise. It is replaced under the lock.
    private volatile PlacementMap _map;
    private volatile Keyspace? _definition;

    /// <summary>Creates the routes of a keyspace.</summary>
    /// <param name="environment">The shared ports.</param>
    /// <param name="map">The placement of its buckets.</param>
    /// <param name="definition">Its entry in the topology; null for the default keyspace.</param>
    public KeyspaceRoutes(RouterEnvironment environment, PlacementMap map, Keyspace? definition)
    {
        (_environment, _map, _definition) = (environment, map, definition);
        (_hints, _tryLearnSplit) = (new LeaderHints(CountWithChildren(map)), TryLearnSplit);
        RecordSize = new ByteQuota(map.BucketCount.Value);
        FileSize = new ByteQuota(map.BucketCount.Value, countsFiles: true);
    }

    /// <summary>The current placement of the keyspace's buckets.</summary>
    public PlacementMap Map => _map;

    /// <summary>The keyspace's entry in the topology; null for the default keyspace.</summary>
    public Keyspace? Definition => _definition;

    public string Name => _definition?.Name ?? Keyspace.DefaultName;

    public KeyspaceRules Rules => _map.Topology.RulesOf(_definition);

    /// <summary>The estimated size of the records, by which routes flag writes as over the quota.</summary>
    public ByteQuota RecordSize { get; }

    /// <summary>Like <see cref="RecordSize"/>, for files.</summary>
    public ByteQuota FileSize { get; }

    /// <summary>The mark of the backup that is being loaded into the keyspace; null if there is none.</summary>
    public RestoreMark? Restore => _map is { Topology.Restores.IsEmpty: false } map ? map.Topology.FindRestore(map.Keyspace) : null;

    /// <summary>Adopts a later topology, and keeps the splits that are known of a doubling that is still open.</summary>
    public void Update(PlacementMap map, Keyspace? definition)
    {
        lock (_lock)
        {
            var count = map.BucketCount.Value;
            var parents = _map.Buckets.Skip(count).Select(child => child with { Number = child.Number - (uint)count }).Where(map.IsSplitting);
            _hints.Grow(CountWithChildren(map));
            (_map, _definition) = (parents.Aggregate(map, static (view, parent) => view.WithSplit(parent)), definition);
        }
    }

    /// <summary>Notes that a bucket has passed at least the given number of splits.</summary>
    /// <returns>Whether <see cref="Map"/> reflects them. It cannot before the topology with that doubling has arrived.</returns>
    public bool TryLearnSplit(BucketId bucket, int splits)
    {
        lock (_lock)
        {
            if (_map.RangeOf(bucket).Splits < splits && _map.IsSplitting(bucket))
            {
                _map = _map.WithSplit(bucket);
            }

            return _map.RangeOf(bucket).Splits >= splits;
        }
    }

    /// <summary>Runs a query on a bucket. If the bucket has split since the given map, it runs on each bucket that has a part of its keys instead.</summary>
    public async Task<T[]> CoverAsync<T>(PlacementMap map, BucketId bucket, Func<PlacementMap, BucketId, Task<T>> query)
    {
        try
        {
            return [await query(map, bucket)];
        }
        catch (BucketSplitException)
        {
            var (later, count) = (_map, 1u << map.RangeOf(bucket).Bits);
            var answers = await Task.WhenAll(later.Buckets.Where(heir => heir.Number % count == bucket.Number).Select(heir => CoverAsync(later, heir, query)));
            return [.. answers.SelectMany(static each => each)];
        }
    }

    /// <summary>Performs a request at the leader of the bucket that has a key, whatever splits happen meanwhile.</summary>
    public async ValueTask<T> CallOwnerAsync<T>(StoreKey key, RequestTracker<T> tracker, RequestContext context, RequestClock clock)
        where T : class
    {
        while (true)
        {
            try
            {
                return await _environment.Caller.CallAsync(ToLeader(key), tracker, context, clock);
            }
            catch (BucketSplitException)
            {
                // The next plan knows the split.
            }
        }
    }

    public BucketId BucketOf(StoreKey key) => _map.BucketOf(key.Namespace, key.Bytes.Span);

    /// <summary>The name of this silo; null while each datacenter has only its founding silo, which has the datacenter's name.</summary>
    public string? Silo => _map.Topology is { HasSilos: true } topology ? topology.FindSilo(_environment.Local)?.Name : null;

    /// <summary>Returns the last known leader of a bucket; <see cref="DatacenterId.None"/> if there is none, or the bucket is of another keyspace.</summary>
    public DatacenterId FindLeader(BucketId bucket) => bucket.Keyspace == _map.Keyspace && _map.Contains(bucket) ? _hints.Find(bucket) : DatacenterId.None;

    /// <summary>Returns the administration operations for the local replica of a bucket.</summary>
    /// <param name="number">The number of the bucket in this keyspace, or its packed id, as the response to a write has it.</param>
    public IBucketAdministration AdministrationOf(ulong number) =>
        new BucketId(unchecked((uint)number)) { Keyspace = _map.Keyspace } is var bucket && (number == bucket.Number || number == bucket.Packed)
            ? _environment.Client.AdministrationOf(bucket)
            : throw new StoreException(ErrorCode.NotFound, $"Bucket {number} is not in this keyspace. Send the request to the keyspace that named it.");

    /// <summary>Plans the route to the leader of the bucket that has a key, by the current placement.</summary>
    public RoutePlan ToLeader(StoreKey key)
    {
        var map = _map;
        return ToLeader(map, map.BucketOf(key.Namespace, key.Bytes.Span));
    }

    /// <summary>Plans the route to the leader of a bucket, by the current placement. The request must not depend on which keys the bucket has.</summary>
    public RoutePlan ToLeader(BucketId bucket) => ToLeader(_map, bucket);

    /// <summary>Plans the route to the leader of a bucket, by the placement with which a request began.</summary>
    public RoutePlan ToLeader(PlacementMap map, BucketId bucket) => PlanFor(map, bucket, ReadConsistency.Linearizable);

    /// <summary>Plans the route to a replica that can serve a read with the given consistency.</summary>
    public RoutePlan PlanFor(PlacementMap map, BucketId bucket, ReadConsistency consistency)
    {
        var rules = Rules;
        return new(map, bucket, anyReplica: consistency != ReadConsistency.Linearizable, _hints, _environment.Client, _environment.Options)
        {
            ReadsLocally = rules.ReadsLocally,
            AwaitsAllVoters = rules.AwaitsAllVoters,
            TryLearnSplit = _tryLearnSplit,

            // Quotas take effect after a restore, because the original may have exceeded them.
            IsOverQuota = rules.QuotaBytes > 0 && RecordSize.Bytes >= rules.QuotaBytes && Restore is null,
            IsOverFileQuota = rules.QuotaFileBytes > 0 && FileSize.Bytes >= rules.QuotaFileBytes && Restore is null,
        };
    }

    private static int CountWithChildren(PlacementMap map) => map.BucketCount.Value << (map.Topology.SplitPlanOf(map.Keyspace).IsOpen ? 1 : 0);
}
