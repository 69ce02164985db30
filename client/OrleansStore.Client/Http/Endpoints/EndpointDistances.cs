using System.Collections.Concurrent;

namespace OrleansStore.Client.Http.Endpoints;

/// <summary>The datacenter and the round-trip time of each endpoint, measured in the background while there are requests. Safe for concurrent use.</summary>
/// <param name="time">The clock.</param>
/// <param name="probe">Sends a cheap request, and returns the silo that responded; null if none did.</param>
internal sealed class EndpointDistances(TimeProvider time, Func<Endpoint, CancellationToken, ValueTask<ProbedSilo?>> probe)
{
    private const int ProbesPerEndpoint = 5;

    // A round trip counts as not longer if it is within this factor and this margin. Load alone causes such differences.
    private const double Tolerance = 1.5;
    private static readonly TimeSpan Margin = TimeSpan.FromMilliseconds(2);

    private static readonly TimeSpan ProbeTimeout = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan FirstInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan MaxInterval = TimeSpan.FromMinutes(1);

    private readonly ConcurrentDictionary<string, Distance> _distances = new(StringComparer.Ordinal);
    private TimeSpan _interval = FirstInterval;
    private long _nextTicks;

    /// <summary>The measurement that runs, or ran last.</summary>
    public Task Measuring { get; private set; } = Task.CompletedTask;

    /// <summary>Returns a healthy endpoint of a datacenter that is not farther than the preferred endpoint; null if there is no other such endpoint.</summary>
    public Endpoint? FindNear(EndpointList list, Endpoint preferred, int datacenter, TimeSpan now)
    {
        var next = Interlocked.Read(ref _nextTicks);
        if (now.Ticks >= next && Interlocked.CompareExchange(ref _nextTicks, long.MaxValue, next) == next)
        {
            Measuring = MeasureAsync(list, now);
        }

        if (!_distances.TryGetValue(preferred.Origin, out var nearest) || nearest.Silo.Number == datacenter)
        {
            return null;
        }

        // The client measures only under load, which distorts its round trips. A silo also knows those of quiet times.
        var isNear = Array.IndexOf(nearest.Silo.Near, datacenter) >= 0;
        foreach (var endpoint in list.All)
        {
            if (_distances.TryGetValue(endpoint.Origin, out var distance) && distance.Silo.Number == datacenter
                && (isNear || distance.RoundTrip <= (nearest.RoundTrip * Tolerance) + Margin) && endpoint.Health.ReadyAt(now) <= now)
            {
                return endpoint;
            }
        }

        return null;
    }

    /// <summary>Excludes an endpoint until a later measurement reaches it.</summary>
    public void Forget(Endpoint endpoint) => _distances.TryRemove(endpoint.Origin, out _);

    private async Task MeasureAsync(EndpointList list, TimeSpan now)
    {
        var started = time.GetTimestamp();
        try
        {
            // Near silos can be used as soon as they are identified.
            if (_distances.IsEmpty)
            {
                await Task.WhenAll(list.All.Select(IdentifyAsync)).ConfigureAwait(false);
            }

            // Measure one endpoint at a time, because concurrent probes would delay each other.
            foreach (var endpoint in list.All)
            {
                await MeasureAsync(endpoint).ConfigureAwait(false);
            }
        }
        finally
        {
            // The first measurements follow each other quickly, because a process that has just started is slow.
            var next = now + time.GetElapsedTime(started) + _interval;
            _interval = _interval * 2 < MaxInterval ? _interval * 2 : MaxInterval;
            Interlocked.Exchange(ref _nextTicks, next.Ticks);
        }
    }

    private async Task<ProbedSilo?> ProbeAsync(Endpoint endpoint)
    {
        using var end = new CancellationTokenSource(ProbeTimeout, time);
        return await probe(endpoint, end.Token).ConfigureAwait(false);
    }

    private async Task IdentifyAsync(Endpoint endpoint)
    {
        if (await ProbeAsync(endpoint).ConfigureAwait(false) is { } silo)
        {
            _distances[endpoint.Origin] = new Distance(silo, RoundTrip: null);
        }
    }

    private async Task MeasureAsync(Endpoint endpoint)
    {
        // The previous result still counts, at a higher value, so that one measurement under load does not make an endpoint distant.
        var best = (_distances.GetValueOrDefault(endpoint.Origin)?.RoundTrip * 2) ?? TimeSpan.MaxValue;
        ProbedSilo? silo = null;
        for (var i = 0; i < ProbesPerEndpoint; i++)
        {
            var sentAt = time.GetTimestamp();
            if ((silo = await ProbeAsync(endpoint).ConfigureAwait(false)) is null)
            {
                Forget(endpoint);
                return;
            }

            best = time.GetElapsedTime(sentAt) is var took && took < best ? took : best;
        }

        _distances[endpoint.Origin] = new Distance(silo!, best);
    }

    private sealed record Distance(ProbedSilo Silo, TimeSpan? RoundTrip);
}
