using System.Collections.Frozen;
using OrleansStore.Service.Peers;

namespace OrleansStore.Service.Replicas.Cluster;

/// <summary>Finds the silos that are so far away that saving a round trip is worth extra messages. Ticks update it, and any thread may read it.</summary>
/// <remarks>
/// The length of a line sets a floor that many samples come close to, while the delays of a busy machine scatter widely. So a silo is distant once several
/// samples have confirmed the shortest one since the start of the process.
/// </remarks>
internal sealed class Distances(Func<IReadOnlyList<LinkStatus>> readLinks)
{
    private const int MinSamples = 8;
    private const double Tolerance = 1.25;

    private static readonly TimeSpan MinRoundTrip = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(250);

    private readonly Dictionary<SiloId, (int Samples, TimeSpan Shortest)> _seen = [];
    private volatile FrozenSet<SiloId> _distant = [];
    private volatile SiloId[] _near = [];
    private MonotonicTime? _nextSample;
    private long _longestTicks;

    public bool IsAnyDistant => _distant.Count > 0;

    /// <summary>The floor of the round trips to the farthest distant silo.</summary>
    public TimeSpan Longest => new(Volatile.Read(ref _longestTicks));

    /// <summary>The silos that are certainly not distant. One short round trip proves that, because load only lengthens them.</summary>
    public IReadOnlyList<SiloId> Near => _near;

    public bool IsDistant(SiloId silo) => _distant.Contains(silo);

    public void Tick(MonotonicTime now)
    {
        if (now < _nextSample)
        {
            return;
        }

        _nextSample = now + Interval;
        var hasChanged = false;
        foreach (var link in readLinks().Where(static link => link is { State: LinkState.Up, RoundTrip: not null }))
        {
            var sample = link.RoundTrip!.Value;
            var (samples, shortest) = _seen.TryGetValue(link.Peer, out var last) && last.Shortest <= sample * Tolerance ? last : (0, sample);
            _seen[link.Peer] = (Math.Min(samples + (sample <= shortest * Tolerance ? 1 : 0), MinSamples), sample < shortest ? sample : shortest);
            hasChanged |= _seen[link.Peer] != last;
        }

        if (hasChanged)
        {
            _near = [.. from each in _seen where each.Value.Shortest < MinRoundTrip select each.Key];
            _distant = [.. from each in _seen where each.Value.Samples == MinSamples && each.Value.Shortest >= MinRoundTrip select each.Key];
            Volatile.Write(ref _longestTicks, _distant.Select(silo => _seen[silo].Shortest.Ticks).DefaultIfEmpty().Max());
        }
    }
}
