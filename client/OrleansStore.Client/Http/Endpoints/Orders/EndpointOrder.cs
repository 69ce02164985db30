using System.Collections.Immutable;

namespace OrleansStore.Client.Http.Endpoints.Orders;

/// <summary>Determines the order in which requests try the endpoints. Safe for concurrent use.</summary>
internal abstract class EndpointOrder
{
    /// <summary>Returns the order for the next request, as indexes into <see cref="EndpointList.All"/>.</summary>
    public abstract ImmutableArray<int> Next();

    /// <summary>A request was answered.</summary>
    /// <param name="endpoint">The index of the endpoint that responded.</param>
    /// <param name="elapsed">How long it took.</param>
    public virtual void Answered(int endpoint, TimeSpan elapsed)
    {
    }

    /// <summary>Creates the order for a selection strategy.</summary>
    public static EndpointOrder Create(
        EndpointSelection selection,
        int count,
        TimeProvider time,
        IRandomSource random,
        Func<int, CancellationToken, ValueTask<bool>> probe) =>
        selection switch
    {
        // With one endpoint there is nothing to choose, and nothing to measure.
        _ when count == 1 => new RotatingOrder(1, static () => 0),
        EndpointSelection.Nearest => new NearestOrder(count, time, probe),
        EndpointSelection.RoundRobin => new RotatingOrder(count, new Turn(random.Next(count)).Next),
        EndpointSelection.Random => new RotatingOrder(count, () => random.Next(count)),
        EndpointSelection.LeastResponseTime => new FastestOrder(count),
        _ => new RotatingOrder(count, static () => 0),
    };

    /// <summary>Returns the indexes sorted by their numbers. The sort is stable.</summary>
    protected static ImmutableArray<int> Sort<T>(IEnumerable<T> numbers) =>
        [.. numbers.Select(static (number, place) => (number, place)).OrderBy(static each => each.number).Select(static each => each.place)];

    /// <summary>A round-robin counter. Each client starts at a random index, or all would start with the same datacenter.</summary>
    private sealed class Turn(int first)
    {
        private int _last = first - 1;

        public int Next() => Interlocked.Increment(ref _last) & int.MaxValue;
    }
}
