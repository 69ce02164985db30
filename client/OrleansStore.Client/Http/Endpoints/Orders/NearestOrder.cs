using System.Collections.Immutable;

namespace OrleansStore.Client.Http.Endpoints.Orders;

/// <summary>
/// Prefers the endpoint with the lowest network latency, measured with small probes while there are requests. The best of several probes counts, so that the
/// result reflects distance and not load.
/// </summary>
/// <param name="count">How many endpoints there are.</param>
/// <param name="time">The clock.</param>
/// <param name="probe">Sends a cheap probe to the endpoint at an index and returns whether it responded.</param>
internal sealed class NearestOrder(int count, TimeProvider time, Func<int, CancellationToken, ValueTask<bool>> probe) : EndpointOrder
{
    /// <summary>How long a measurement is used before it is repeated.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromMinutes(1);

    private const int ProbesPerEndpoint = 5;
    private static readonly TimeSpan ProbeTimeout = TimeSpan.FromSeconds(2);

    // Group latencies into classes that are a factor of 1.5 wide. Otherwise requests would alternate between similar endpoints.
    private static readonly double Step = Math.Log(1.5);

    private readonly long _origin = time.GetTimestamp();
    private long _nextTicks;
    private ImmutableArray<int> _order = [.. Enumerable.Range(0, count)];

    /// <summary>The measurement that runs, or ran last.</summary>
    public Task Measuring { get; private set; } = Task.CompletedTask;

    public override ImmutableArray<int> Next()
    {
        var now = time.GetElapsedTime(_origin).Ticks;
        var next = Interlocked.Read(ref _nextTicks);
        if (now >= next && Interlocked.CompareExchange(ref _nextTicks, now + Interval.Ticks, next) == next)
        {
            // This runs in the background. The current request does not wait for it.
            Measuring = MeasureAsync();
        }

        return _order;
    }

    private async Task MeasureAsync()
    {
        // Measure one endpoint at a time, because concurrent probes would delay each other.
        var classes = new int[count];
        for (var place = 0; place < count; place++)
        {
            classes[place] = await MeasureAsync(place).ConfigureAwait(false);
        }

        ImmutableInterlocked.InterlockedExchange(ref _order, Sort(classes));
    }

    private async Task<int> MeasureAsync(int place)
    {
        using var end = new CancellationTokenSource(ProbeTimeout, time);
        var best = TimeSpan.MaxValue;
        for (var i = 0; i < ProbesPerEndpoint && !end.IsCancellationRequested; i++)
        {
            var sentAt = time.GetTimestamp();
            if (!await probe(place, end.Token).ConfigureAwait(false))
            {
                break;
            }

            best = time.GetElapsedTime(sentAt) is var took && took < best ? took : best;
        }

        // Adding 1 keeps small fractions of a millisecond from affecting the class.
        return best == TimeSpan.MaxValue ? int.MaxValue : (int)Math.Round(Math.Log(1 + best.TotalMilliseconds) / Step);
    }
}
