using System.Collections.Concurrent;
using System.Collections.Immutable;
using Microsoft.Extensions.Logging;
using OrleansStore.Placement;
using OrleansStore.Service.Peers;

namespace OrleansStore.Datacenters.Silos;

/// <summary>
/// One silo's access to the links of a datacenter with several silos. One silo holds the links, and the others send through it. An incoming payload for a
/// bucket is routed to the silo that hosts the bucket's actor.
/// </summary>
/// <remarks>
/// <code>
///   this silo's buckets ── TrySend ──► links, if held here ──────────────────────────► other datacenters
///                             │            else outbox ──► the silo that holds them ──►
///                             └─ to the own datacenter ──► where the bucket is
///   links, if held here ── OnPayload ──► where the bucket is: this silo's buckets, or an outbox, or waiting until it is located
///   other silos ── Receive ──► the same
/// </code>
/// <para>Payloads are never duplicated: each arrives at most once, on any path. Payloads of the same class on the same path stay in order. When a bucket moves,
/// later payloads may overtake earlier ones. That is safe, because Raft tolerates reordering and requests have ids.</para>
/// <para>Safe for concurrent use.</para>
/// </remarks>
public sealed partial class SiloSwitch : IPeerLinks, IPeerHandler, IAsyncDisposable
{
    // The forwarding limit. A frame reaches it only if the silos that forwarded it had stale locations for its bucket.
    private const int MaxHops = 3;

    private readonly ISiloCluster _cluster;
    private readonly DatacenterId _local;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly ConcurrentDictionary<OutboxKey, SiloOutbox> _outboxes = new();

    // The last known silo of each bucket. Other buckets are located when needed.
    private readonly ConcurrentDictionary<BucketId, SiloName> _locations = new();
    private readonly WaitingFrames _waiting;
    private readonly ITimer _timer;

    // Buckets that had a replica here in an earlier topology. Their actors may still receive requests.
    private readonly ConcurrentDictionary<BucketId, bool> _former = new();
    private volatile PlacementMap _placement;
    private volatile DatacenterId[] _peers;
    private volatile IPeerHandler? _buckets;
    private volatile HeldLinks? _held;
    private volatile ReceivedReport? _lastReport;

    /// <summary>Creates a switch that delivers nothing until <see cref="Start"/> is called.</summary>
    /// <param name="cluster">The silos of this datacenter.</param>
    /// <param name="local">This datacenter.</param>
    /// <param name="placement">Which datacenters hold which bucket.</param>
    /// <param name="time">The clocks.</param>
    /// <param name="logger">The logger.</param>
    public SiloSwitch(ISiloCluster cluster, DatacenterId local, PlacementMap placement, TimeProvider time, ILogger logger)
    {
        ArgumentNullException.ThrowIfNull(cluster);
        ArgumentNullException.ThrowIfNull(placement);
        ArgumentNullException.ThrowIfNull(time);
        (_cluster, _local, _placement, _time, _logger) = (cluster, local, placement, time, logger);
        _peers = PeersOf(placement);
        _waiting = new WaitingFrames(time);
        _timer = time.CreateTimer(_ => Tick(), null, ReportInterval, ReportInterval);
    }

    /// <summary>The silo known to hold the links, or null if there is none.</summary>
    public SiloName? Holder => _held is not null ? _cluster.Self : CurrentReport?.From;

    /// <inheritdoc/>
    public string? OwnClock => _held is { } held ? held.Links.OwnClock : CurrentReport?.Report.OwnClock;

    /// <summary>Switches to a new topology.</summary>
    internal void ChangeTopology(PlacementMap next)
    {
        var before = _placement;
        foreach (var bucket in before.AllBuckets.Where(bucket => before.IsHeldBy(bucket, _local)))
        {
            _former[bucket] = true;
        }

        (_placement, _peers) = (next, PeersOf(next));
    }

    /// <summary>Starts delivering incoming payloads to this silo's buckets.</summary>
    public void Start(IPeerHandler buckets) => _buckets = buckets;

    /// <inheritdoc/>
    public bool TrySend(DatacenterId to, LinkClass linkClass, ReadOnlySpan<byte> payload)
    {
        if (to == _local)
        {
            var isTaken = Route(_local, linkClass, hops: 0, payload);
            _buckets?.OnBatchEnd();
            return isTaken;
        }

        return _held is { } held ? held.Links.TrySend(to, linkClass, payload)
            : StateOf(to) == LinkState.Up && Holder is { } holder && TrySend(holder, new SiloFrame(SiloFrameKind.Outward, linkClass, 0, to, payload));
    }

    /// <inheritdoc/>
    public LinkState StateOf(DatacenterId peer) =>
        _held is { } held ? held.Links.StateOf(peer) : ReportOf(peer)?.State ?? LinkState.Down;

    /// <inheritdoc/>
    public DatacenterCondition ConditionOf(DatacenterId peer) =>
        _held is { } held ? held.Links.ConditionOf(peer) : ReportOf(peer)?.Condition ?? DatacenterCondition.None;

    /// <inheritdoc/>
    TimeSpan IPeerLinks.PeakRoundTripOf(DatacenterId peer) =>
        _held is { Links: IPeerLinks links } ? links.PeakRoundTripOf(peer) : ReportOf(peer)?.RoundTrip ?? TimeSpan.Zero;

    /// <inheritdoc/>
    public IReadOnlyList<LinkStatus> Status() =>
        _held is { } held ? held.Links.Status()
        : CurrentReport is { } present ? present.Report.Links
        : [.. _peers.Select(peer => new LinkStatus(peer, LinkState.Down, "no silo of this datacenter holds the links"))];

    /// <inheritdoc/>
    public void OnPayload(DatacenterId from, LinkClass linkClass, ReadOnlySpan<byte> payload) => Route(from, linkClass, hops: 0, payload);

    /// <inheritdoc/>
    public void OnBatchEnd() => _buckets?.OnBatchEnd();

    /// <inheritdoc/>
    public void OnLinkChanged(DatacenterId peer, LinkState state)
    {
        _buckets?.OnLinkChanged(peer, state);
        Report();
    }

    /// <summary>Processes a batch from another silo.</summary>
    /// <param name="from">That silo.</param>
    /// <param name="batch">Valid during the call only.</param>
    /// <returns>The distinct buckets that the sender wrongly expected on this silo. Their payloads are forwarded.</returns>
    public ImmutableArray<BucketId> Receive(SiloName from, ReadOnlySpan<byte> batch)
    {
        HashSet<BucketId> misplaced = [];
        try
        {
            if (batch.IsEmpty || batch[0] != SiloFrame.FormatVersion)
            {
                throw new CorruptionException($"A batch from silo {from} does not have format version {SiloFrame.FormatVersion}.");
            }

            for (var rest = batch[1..]; !rest.IsEmpty;)
            {
                Take(from, SiloFrame.Take(ref rest), misplaced);
            }
        }
        catch (CorruptionException reason)
        {
            LogBadBatch(from, reason);
        }

        _buckets?.OnBatchEnd();
        return [.. misplaced];
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _timer.DisposeAsync();
        foreach (var outbox in _outboxes.Values)
        {
            outbox.Close();
        }
    }

    private void Take(SiloName from, in SiloFrame frame, HashSet<BucketId> misplaced)
    {
        switch (frame.Kind)
        {
            case SiloFrameKind.Inward:
                if (TryFindBucket(frame.Payload) is { } bucket && !_cluster.IsHere(bucket))
                {
                    misplaced.Add(bucket);
                }

                Route(frame.Datacenter, frame.Class, frame.Hops, frame.Payload);
                break;
            case SiloFrameKind.Outward when _peers.Contains(frame.Datacenter) || _placement.HasChanged:
                // The payload is dropped, as on a broken connection, if this silo no longer holds the links or the datacenter has been removed.
                _held?.Links.TrySend(frame.Datacenter, frame.Class, frame.Payload);
                break;
            case SiloFrameKind.Report:
                OnReport(from, LinkReport.Decode(frame.Payload));
                break;
            case SiloFrameKind.Condition:
                OnCondition(from, frame.Payload);
                break;
            case SiloFrameKind.Support:
                OnSupport(from, frame.Payload);
                break;
            case SiloFrameKind.Notice:
                Noticed?.Invoke(SiloNotice.Decode(frame.Payload));
                break;
            case SiloFrameKind.Rise:
                _isUpgradeRequested = 1;
                break;
            default:
                throw new CorruptionException($"Silo {from} sent a payload for datacenter {frame.Datacenter}, which is not a peer.");
        }
    }

    private DatacenterId[] PeersOf(PlacementMap placement) =>
        [.. placement.Topology.Silos.Select(static datacenter => datacenter.Id).Where(id => id != _local)];

    private bool TrySend(SiloName to, in SiloFrame frame) =>
        _outboxes.GetOrAdd(new OutboxKey(to, frame.Class), static (key, self) => new SiloOutbox(key.Silo, self._cluster, self._logger, self.Forget), this)
            .TryAdd(frame);

    private void Forget(SiloName silo, ImmutableArray<BucketId> buckets)
    {
        foreach (var bucket in buckets)
        {
            _locations.TryRemove(KeyValuePair.Create(bucket, silo));
        }
    }

    /// <summary>Removes the outboxes, bucket locations and feature levels of silos that have left.</summary>
    private void DropGone()
    {
        var members = _cluster.Members;
        foreach (var (key, outbox) in _outboxes)
        {
            if (!members.Contains(key.Silo) && _outboxes.TryRemove(key, out _))
            {
                outbox.Close();
            }
        }

        foreach (var place in _locations)
        {
            if (!members.Contains(place.Value))
            {
                _locations.TryRemove(place);
            }
        }

        foreach (var silo in _supports.Keys)
        {
            if (!members.Contains(silo))
            {
                _supports.TryRemove(silo, out _);
            }
        }
    }

    private readonly record struct OutboxKey(SiloName Silo, LinkClass Class);

    [LoggerMessage(6201, LogLevel.Warning, "An invalid message from silo {Silo} was dropped")]
    private partial void LogBadBatch(SiloName silo, Exception reason);
}
