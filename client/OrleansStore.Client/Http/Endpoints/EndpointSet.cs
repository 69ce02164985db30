using System.Collections.Immutable;
using Microsoft.Extensions.Logging;
using OrleansStore.Client.Http.Endpoints.Orders;
using OrleansStore.Client.Retries;

namespace OrleansStore.Client.Http.Endpoints;

/// <summary>The endpoints of a client, with their health.</summary>
internal sealed partial class EndpointSet
{
    private readonly StoreClientOptions _options;
    private readonly TimeProvider _time;
    private readonly LockedRandom _random;
    private readonly ILogger _logger;
    private readonly Func<Endpoint, CancellationToken, ValueTask<bool>> _probe;
    private readonly long _origin;
    private volatile EndpointList _current;

    /// <param name="options">The addresses and the selection strategy.</param>
    /// <param name="time">The clock.</param>
    /// <param name="random">Spreads probes.</param>
    /// <param name="logger">Logs when an endpoint fails and recovers.</param>
    /// <param name="probe">Sends a cheap probe to an endpoint and returns whether it responded.</param>
    public EndpointSet(
        StoreClientOptions options,
        TimeProvider time,
        LockedRandom random,
        ILogger logger,
        Func<Endpoint, CancellationToken, ValueTask<bool>> probe)
    {
        (_options, _time, _random, _logger, _probe, _origin) = (options, time, random, logger, probe, time.GetTimestamp());
        _current = ListOf([.. options.Endpoints], []);
    }

    /// <summary>Discovers further endpoints; null if the client uses only the configured ones. Set it before the first request.</summary>
    public EndpointDiscovery? Discovery { get; set; }

    /// <summary>The endpoints as they are known now.</summary>
    public EndpointList Current => _current;

    /// <summary>The endpoints for a request that begins.</summary>
    public EndpointList Begin()
    {
        // This runs in the background. The current request does not wait for it.
        Discovery?.BeginIfDue();
        return _current;
    }

    /// <summary>Adds the discovered addresses after the configured ones. Calls must not overlap.</summary>
    public void Learn(ImmutableArray<Uri> addresses)
    {
        var before = _current.All;
        ImmutableArray<Uri> all = [.. _options.Endpoints, .. addresses];
        if (!all.SequenceEqual(before.Select(static endpoint => endpoint.Location)))
        {
            _current = ListOf(all, before);
            LogEndpoints(_logger, string.Join(", ", all.Select(static address => address.GetLeftPart(UriPartial.Authority))));
        }
    }

    private EndpointList ListOf(ImmutableArray<Uri> addresses, ImmutableArray<Endpoint> before)
    {
        ImmutableArray<Endpoint> all =
        [
            .. addresses.Select(
                (address, index) => new Endpoint(index, address, before.FirstOrDefault(each => each.Location == address)?.Health ?? CreateHealth()))
        ];
        return new EndpointList(all, EndpointOrder.Create(_options.Selection, all.Length, _time, _random, (place, end) => _probe(all[place], end)));
    }

    private EndpointHealth CreateHealth() => new(_options.FailuresBeforeRest, _options.EndpointRest, _options.MaxEndpointRest);

    /// <summary>The time since this object was made, on a monotonic clock.</summary>
    public TimeSpan Now => _time.GetElapsedTime(_origin);

    /// <summary>Records the result of a request.</summary>
    /// <param name="endpoint">The endpoint of the attempt.</param>
    /// <param name="isProbe">The result of <see cref="EndpointHealth.Enter"/> for this request.</param>
    /// <param name="blame">The effect on the endpoint's health.</param>
    /// <param name="elapsed">The response time; null if it is not a measure of the endpoint.</param>
    public void Report(Endpoint endpoint, bool isProbe, Blame blame, TimeSpan? elapsed = null)
    {
        switch (blame)
        {
            case Blame.None:
                // The index is valid only in the list that the endpoint belongs to.
                if (elapsed is { } took && _current is var list && endpoint.Index < list.All.Length && ReferenceEquals(list.All[endpoint.Index], endpoint))
                {
                    list.Order.Answered(endpoint.Index, took);
                }

                if (endpoint.Health.Succeed())
                {
                    LogServing(_logger, endpoint.Origin);
                }

                break;
            case Blame.Undecided:
                endpoint.Health.Abandon(isProbe);
                break;
            default:
                if (endpoint.Health.Fail(Now, isProbe, blame == Blame.Broken, _random.NextFraction()) is { } rest && !isProbe)
                {
                    LogResting(_logger, endpoint.Origin, rest.TotalMilliseconds);
                }

                break;
        }
    }

    [LoggerMessage(1, LogLevel.Warning, "Endpoint {Endpoint} is failing. The client skips it for {RestMilliseconds:F0} ms and then probes it.")]
    private static partial void LogResting(ILogger logger, string endpoint, double restMilliseconds);

    [LoggerMessage(3, LogLevel.Information, "The endpoints of the store are now {Endpoints}.")]
    private static partial void LogEndpoints(ILogger logger, string endpoints);

    [LoggerMessage(2, LogLevel.Information, "Endpoint {Endpoint} has recovered.")]
    private static partial void LogServing(ILogger logger, string endpoint);
}
