using Microsoft.Extensions.Logging;
using OrleansStore.Consensus.Membership;
using OrleansStore.Service.Memory;
using OrleansStore.Service.Peers;
using OrleansStore.Service.Replicas.Resources;
using OrleansStore.Service.Replicas.Tables;
using OrleansStore.Storage;

namespace OrleansStore.Service.Replicas.Cluster;

/// <summary>Watches the links, clock, memory and disk of this process, and publishes them as a <see cref="ClusterView"/>. Safe for concurrent use.</summary>
internal sealed class ClusterMonitor
{
    private readonly SiloTopology _topology;
    private readonly IPeerLinks _links;
    private readonly SiloStorage _storage;
    private readonly MemoryMonitor _memory;
    private readonly TableBudget _tables;
    private readonly Func<bool> _isMachineMemoryShort;
    private readonly ILogger _logger;

    // Both ticks and link changes measure. The lock ensures that the later measurement wins.
    private readonly Lock _gate = new();
    private readonly Dictionary<SiloId, Probation> _probations = [];
    private readonly Func<SiloId, bool, bool> _observe;
    private volatile ClusterView _view;
    private MonotonicTime _lastTick;
    private long _roundTripTicks;
    private bool _hasResigned;

    public ClusterMonitor(
        SiloTopology topology, IPeerLinks links, SiloStorage storage, MemoryMonitor memory, TableBudget tables, Func<bool> isMachineMemoryShort, ILogger logger)
    {
        (_topology, _links, _storage, _memory, _isMachineMemoryShort, _logger) = (topology, links, storage, memory, isMachineMemoryShort, logger);
        (_tables, Distances, _observe) = (tables, new Distances(links.Status), Observe);
        _view = ClusterView.Refresh(null, topology, links, MayLead, refusesWritesWith: null, DatacenterCondition.None, isMachineMemoryShort());
    }

    /// <summary>Raised by <see cref="Refresh"/> if a datacenter that is joining has become reachable.</summary>
    public event Action? JoinerReturned;

    /// <summary>The state of the datacenters as of the last refresh.</summary>
    public ClusterView View => _view;

    /// <summary>The longest recent round trip to a reachable datacenter. It changes all the time, so it is not part of the view.</summary>
    public TimeSpan RoundTrip => new(Volatile.Read(ref _roundTripTicks));

    public Distances Distances { get; }

    public required RecentBuckets Recent { get; init; }

    public required SiloHealth Health { get; init; }

    /// <inheritdoc cref="SiloOptions.MaxProbation"/>
    public required TimeSpan MaxProbation { get; init; }

    /// <summary>Whether the <see cref="Recent"/> buckets stay awake.</summary>
    public bool KeepsBucketsAwake => Distances.IsAnyDistant && !_view.IsMemoryShort;

    /// <summary>Whether this datacenter may lead: its clock agrees with the others' and it is not being stopped.</summary>
    public bool MayLead { get; private set; } = true;

    /// <summary>Describes how the local clock differs from the others'; null if it agrees with them.</summary>
    public string? ClockSkew { get; private set; }

    /// <summary>Whether the group of a bucket cannot change its members until the local replica has caught up, whatever space that takes.</summary>
    public bool IsAwaited(BucketId bucket, GroupConfig config) =>
        _topology.Placement is var map && map.Contains(bucket)
        && View.IsAwaited(config, _topology.LocalReplica, isLeaving: !map.IsHeldBy(bucket, _topology.Local), _topology.Silent);

    /// <summary>Whether a datacenter had free capacity for writes at the last refresh.</summary>
    public bool HasRoom(DatacenterId datacenter) => !_view.ConditionOf(datacenter).IsShort();

    public void Tick(MonotonicTime now)
    {
        _lastTick = now;
        Health.Tick(now, _view, _topology.Local);
        CheckClock();
        Refresh();
    }

    /// <summary>Measures memory, disk and links, and publishes the result to the peers and to the buckets of this process.</summary>
    public void Refresh()
    {
        _memory.Measure();
        var condition = (_storage.Space != DiskSpaceState.Ample ? DatacenterCondition.DiskFull : DatacenterCondition.None)
            | (_storage.IsNearlyExhausted ? DatacenterCondition.DiskNearlyExhausted : DatacenterCondition.None)
            | (_memory.State >= MemoryState.Full ? DatacenterCondition.MemoryFull : DatacenterCondition.None);
        condition |= Health.Condition | (_view.CountUnreachable() > 0 ? DatacenterCondition.LinkDown : DatacenterCondition.None)
            | (!condition.IsShort() && _storage.Current?.Impediment is not null ? DatacenterCondition.StorageStalled : DatacenterCondition.None);
        _links.ReportCondition(condition);
        bool hasJoinerReturned;
        lock (_gate)
        {
            var (last, space) = (_view, _storage.Space);
            var refusal = space != DiskSpaceState.Ample ? WriteStatus.DiskFull : _memory.Reading.RefusesWritesWith;
            refusal ??= _tables.IsOverrun ? WriteStatus.Throttled : null;
            var isMemoryShort = _memory.State >= MemoryState.Scarce || _isMachineMemoryShort();
            var next = _view = ClusterView.Refresh(last, _topology, _links, MayLead, refusal, condition, isMemoryShort, space, _observe);
            MeasureRoundTrip(next);
            hasJoinerReturned = !ReferenceEquals(last, next) && _topology.Placement.Topology.Silos.Any(
                datacenter => _topology.Members.IsJoining(datacenter.Id) && next.IsReachable(datacenter.Id) && !last.IsReachable(datacenter.Id));
        }

        if (hasJoinerReturned)
        {
            JoinerReturned?.Invoke();
        }
    }

    /// <summary>Updates <see cref="MayLead"/> from the clock comparison of the links. The buckets see it after the next refresh.</summary>
    public void CheckClock()
    {
        lock (_gate)
        {
            var skew = _links.OwnClock;
            if (skew is null && ClockSkew is not null)
            {
                _logger.LogClockAgrees();
            }
            else if (skew is not null && ClockSkew is null)
            {
                _logger.LogClockSkew(skew);
            }

            ClockSkew = skew;
            MayLead = skew is null && !_hasResigned;
        }
    }

    /// <summary>Clears <see cref="MayLead"/> permanently, because the process is stopping.</summary>
    public void Resign()
    {
        lock (_gate)
        {
            (_hasResigned, MayLead) = (true, false);
        }
    }

    /// <summary>
    /// The first other datacenter in ring order that is reachable and votes in a bucket's group, preferring a healthy one. Null if there is none.
    /// </summary>
    public ReplicaId? FindSuccessor(BucketId bucket, GroupConfig? config)
    {
        ReplicaId? found = null;
        foreach (var datacenter in _topology.LeadersOf(bucket))
        {
            if (datacenter == _topology.Local || _links.StateOf(datacenter) != LinkState.Up || config?.IsVoter(_topology.Members.Current(datacenter)) == false)
            {
                continue;
            }

            if (_view.IsFitToLead(datacenter))
            {
                return _topology.Members.Current(datacenter);
            }

            found ??= _topology.Members.Current(datacenter);
        }

        return found;
    }

    private bool Observe(SiloId peer, bool isHealthy)
    {
        if (!_probations.TryGetValue(peer, out var probation))
        {
            _probations[peer] = probation = new Probation(MaxProbation);
        }

        // A silo that reaches no majority may itself be at fault.
        var isExcused = !isHealthy && 2 * _view.CountUnreachable() >= _topology.Placement.Topology.Silos.Length;
        return probation.Observe(_lastTick, isHealthy, isExcused);
    }

    private void MeasureRoundTrip(ClusterView view)
    {
        long longest = 0;
        foreach (var datacenter in _topology.Placement.Topology.Silos)
        {
            if (datacenter.Id != _topology.Local && view.IsReachable(datacenter.Id))
            {
                longest = Math.Max(longest, _links.PeakRoundTripOf(datacenter.Id).Ticks);
            }
        }

        Volatile.Write(ref _roundTripTicks, longest);
    }
}
