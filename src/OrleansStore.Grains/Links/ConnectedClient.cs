using System.Diagnostics;
using OrleansStore.Grains.Abstractions;

namespace OrleansStore.Grains.Links;

/// <summary>A connected cluster client that tracks whether its calls get responses. Safe for concurrent use.</summary>
internal sealed class ConnectedClient(IGrainFactory grains, GatewaySelector gateways)
{
    private readonly TaskCompletionSource _silent = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Lock _gate = new();
    private int _missed;
    private long _lastMissedAt;

    /// <summary>The grain for the next call.</summary>
    public IPeerGatewayGrain Gateway => gateways.Select();

    /// <summary>Completes when several consecutive calls have timed out.</summary>
    public Task Silent => _silent.Task;

    public T GetGrain<T>()
        where T : IGrainWithIntegerKey => grains.GetGrain<T>(0);

    /// <summary>
    /// Awaits a call and records whether it got a response. A refusal or an immediate error does not count as a timeout, because the client handles those
    /// itself.
    /// </summary>
    public async ValueTask<bool> CallAsync(ValueTask<bool> call)
    {
        var began = Stopwatch.GetTimestamp();
        try
        {
            var answer = await call;
            lock (_gate)
            {
                _missed = 0;
            }

            return answer;
        }
        catch (TimeoutException)
        {
            CountMissed(began);
            throw;
        }
    }

    private void CountMissed(long began)
    {
        lock (_gate)
        {
            // Calls run concurrently, so one pause of the peer times out all of them. Count that only once.
            if (_missed > 0 && began < _lastMissedAt)
            {
                return;
            }

            _lastMissedAt = Stopwatch.GetTimestamp();
            if (++_missed >= RemoteGateway.MissedCallLimit)
            {
                _silent.TrySetResult();
            }
        }
    }
}
