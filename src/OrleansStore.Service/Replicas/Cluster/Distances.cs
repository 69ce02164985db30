using System.Collections.Frozen;
using OrleansStore.Service.Peers;

namespace OrleansStore.Service.Replicas.Cluster;

/// <summary>Finds the silos that are so far away that saving a round trip is worth extra messages. Ticks update it, and any thread may read it.</summary>
/// <remarks>It uses the shortest round trip since the start of the process, because the others also contain the delays of busy machines.</remarks>
internal sealed class Distances(IPeerLinks links)
{
    private const int MinSamples = 8;

    private static readonly TimeSpan MinRoundTrip = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(250);

    private readonly Dictionary<SiloId, (int Samples, bool IsNear)> _seen = [];
    private volatile FrozenSet<SiloId> _distant = [];
    private MonotonicTime? _nextSample;

    public bool IsAnyDistant => _distant.Count > 0;

    public bool IsDistant(SiloId silo) => _distant.Contains(silo);

    public void Tick(MonotonicTime now)
    {
        if (now < _nextSample)
        {
            return;
        }

        _nextSample = now + Interval;
        var hasChanged = false;
        foreach (var link in links.Status().Where(static link => link is { State: LinkState.Up, RoundTrip: not null }))
        {
            var last = _seen.GetValueOrDefault(link.Peer);
            _seen[link.Peer] = (Math.Min(last.Samples + 1, MinSamples), last.IsNear || link.RoundTrip < MinRoundTrip);
            hasChanged |= _seen[link.Peer] != last;
        }

        _distant = hasChanged ? [.. _seen.Where(static each => each.Value is (MinSamples, false)).Select(static each => each.Key)] : _distant;
    }
}
