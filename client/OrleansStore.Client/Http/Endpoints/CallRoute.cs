using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;

namespace OrleansStore.Client.Http.Endpoints;

/// <summary>Chooses the endpoint for each attempt of one request. Not safe for concurrent use.</summary>
/// <remarks>
/// It chooses the endpoint that is available soonest. Ties go to the endpoint with the fewest attempts, and then to the preferred one.
/// <para>A first attempt that goes directly to the leader gets half of <c>AttemptTimeout</c>, which is about the time in which a hung leader is
/// replaced.</para>
/// </remarks>
internal sealed class CallRoute
{
    private readonly EndpointList _list;
    private readonly ImmutableArray<int> _order;
    private int[]? _tries;
    private TimeSpan[]? _retryAt;

    public CallRoute(EndpointSet endpoints)
    {
        _list = endpoints.Begin();
        _order = _list.Order.Next();
    }

    /// <summary>The endpoints that the request started with.</summary>
    public EndpointList List => _list;

    /// <summary>How many endpoints there are.</summary>
    public int Count => _list.All.Length;

    /// <summary>Returns the endpoint for the next attempt.</summary>
    public Endpoint Next(TimeSpan now)
    {
        var best = _list.All[_order[0]];
        var bestReady = ReadyAt(best, now);
        for (var i = 1; i < _list.All.Length && (bestReady > now || TriesOf(best) > 0); i++)
        {
            var candidate = _list.All[_order[i]];
            var ready = ReadyAt(candidate, now);
            if (ready < bestReady || (ready == bestReady && TriesOf(candidate) < TriesOf(best)))
            {
                (best, bestReady) = (candidate, ready);
            }
        }

        return best;
    }

    /// <summary>Returns the remaining delay that an endpoint has requested. A cool-down causes no wait; it only makes other endpoints preferred.</summary>
    public TimeSpan WaitFor(Endpoint endpoint, TimeSpan now) =>
        _retryAt is { } times && times[endpoint.Index] > now ? times[endpoint.Index] - now : TimeSpan.Zero;

    /// <summary>Records a failed attempt.</summary>
    /// <param name="endpoint">The endpoint of the attempt.</param>
    /// <param name="retryAt">The time at which the endpoint accepts a retry; now or earlier if it requested no delay.</param>
    public void Failed(Endpoint endpoint, TimeSpan retryAt)
    {
        Prepare();
        _tries[endpoint.Index]++;
        _retryAt[endpoint.Index] = retryAt;
    }

    private TimeSpan ReadyAt(Endpoint endpoint, TimeSpan now)
    {
        var ready = endpoint.Health.ReadyAt(now);
        return _retryAt is { } times && times[endpoint.Index] > ready ? times[endpoint.Index] : ready;
    }

    private int TriesOf(Endpoint endpoint) => _tries is null ? 0 : _tries[endpoint.Index];

    // Allocated lazily, because most requests succeed at the first attempt.
    [MemberNotNull(nameof(_tries), nameof(_retryAt))]
    private void Prepare()
    {
        _tries ??= new int[_list.All.Length];
        _retryAt ??= new TimeSpan[_list.All.Length];
    }
}
