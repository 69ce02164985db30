using Microsoft.Extensions.Logging;
using OrleansStore.Grains.Abstractions;

namespace OrleansStore.Grains.Links;

/// <summary>
/// Directs the calls of one cluster client to the gateway of the silo that holds the links. Any other silo would have to relay each call and its response.
/// Safe for concurrent use.
/// </summary>
/// <remarks>
/// <para>A cluster client cannot name a gateway. It assigns the gateways in turn to the grains that it calls, and keeps an assignment while the gateway is
/// connected. Each key of <see cref="IPeerGatewayGrain"/> therefore stands for one gateway, and the selector tries keys until the link holder answers.</para>
/// <para>Only speed depends on the choice, because every key reaches the link holder. Batches that are in flight during a change may be overtaken, and their
/// sequence numbers restore the order.</para>
/// </remarks>
/// <param name="datacenter">The name of the remote datacenter.</param>
/// <param name="grainOf">Returns the gateway grain with a key.</param>
/// <param name="gatewayCount">The number of gateways that the client knows.</param>
/// <param name="time">Paces the searches.</param>
/// <param name="logger">The logger.</param>
internal sealed partial class GatewaySelector(string datacenter, Func<long, IPeerGatewayGrain> grainOf, int gatewayCount, TimeProvider time, ILogger logger)
{
    /// <summary>The number of keys in use. It limits the activations in the remote cluster.</summary>
    internal const int KeyCount = 64;

    /// <summary>How often a client that is in use checks that its gateway still holds the links.</summary>
    internal static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    /// <summary>The interval doubles up to this limit while no link holder is found, for example because the remote silos run an older release.</summary>
    internal static readonly TimeSpan MaxInterval = TimeSpan.FromMinutes(1);

    private volatile IPeerGatewayGrain _current = grainOf(0);

    // The timestamp of the next search. It is long.MaxValue while a search runs, and if there is nothing to choose.
    private long _searchAt = gatewayCount > 1 ? long.MinValue : long.MaxValue;

    // Only the running search uses these fields.
    private TimeSpan _interval = Interval;
    private int _currentKey;
    private int _lastTriedKey;

    /// <summary>Returns the grain for the next call, and starts a search in the background if one is due.</summary>
    public IPeerGatewayGrain Select()
    {
        var due = Volatile.Read(ref _searchAt);
        if (time.GetTimestamp() >= due && Interlocked.CompareExchange(ref _searchAt, long.MaxValue, due) == due)
        {
            _ = SearchAsync();
        }

        return _current;
    }

    // This task never faults.
    private async Task SearchAsync()
    {
        var isFound = await TryUseAsync(_currentKey);
        for (var tried = 0; !isFound && tried < gatewayCount; tried++)
        {
            _lastTriedKey = (_lastTriedKey + 1) % KeyCount;
            isFound = await TryUseAsync(_lastTriedKey);
        }

        _interval = isFound ? Interval : TimeSpan.FromTicks(Math.Min(2 * _interval.Ticks, MaxInterval.Ticks));
        Volatile.Write(ref _searchAt, time.GetTimestamp() + (long)(_interval.TotalSeconds * time.TimestampFrequency));
    }

    /// <summary>Selects a key if its gateway holds the links.</summary>
    private async Task<bool> TryUseAsync(int key)
    {
        try
        {
            var gateway = grainOf(key);
            if (!await gateway.HoldsLinksAsync())
            {
                return false;
            }

            (_current, _currentKey) = (gateway, key);
            return true;
        }
        catch (Exception reason)
        {
            // An older silo answers with whichever exception its serializer throws for the unknown call.
            LogNoAnswer(logger, datacenter, reason.Message);
            return false;
        }
    }

    [LoggerMessage(7003, LogLevel.Debug, "A gateway of {Datacenter} did not report whether its silo holds the links: {Reason}")]
    private static partial void LogNoAnswer(ILogger logger, string datacenter, string reason);
}
