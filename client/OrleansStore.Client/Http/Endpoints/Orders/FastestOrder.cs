using System.Collections.Immutable;

namespace OrleansStore.Client.Http.Endpoints.Orders;

/// <summary>Prefers the endpoint with the lowest moving average of response times.</summary>
/// <remarks>
/// A separate probe would not be representative of real requests. So some real requests go to the other endpoints, to keep all averages current.
/// </remarks>
internal sealed class FastestOrder(int count) : EndpointOrder
{
    private const int RequestsPerTrial = 16;

    // The weight of the newest sample. The average follows a change within about twenty responses, and one slow response does not move all requests.
    private const double Weight = 0.1;

    private readonly Lock _lock = new();

    // 0 until the first response, so that an unmeasured endpoint is tried first.
    private readonly double[] _milliseconds = new double[count];
    private int _requests;
    private int _lastTrial;

    public override ImmutableArray<int> Next()
    {
        lock (_lock)
        {
            var order = Sort(_milliseconds);
            if (++_requests % RequestsPerTrial != 0)
            {
                return order;
            }

            _lastTrial = (_lastTrial + 1) % count;
            return [_lastTrial, .. order.Where(place => place != _lastTrial)];
        }
    }

    public override void Answered(int endpoint, TimeSpan elapsed)
    {
        lock (_lock)
        {
            ref var average = ref _milliseconds[endpoint];
            average = average == 0 ? elapsed.TotalMilliseconds : (average * (1 - Weight)) + (elapsed.TotalMilliseconds * Weight);
        }
    }
}
