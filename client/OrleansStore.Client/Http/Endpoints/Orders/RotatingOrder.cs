using System.Collections.Immutable;

namespace OrleansStore.Client.Http.Endpoints.Orders;

/// <summary>The configured order, rotated to start at a chosen endpoint.</summary>
/// <param name="count">How many endpoints there are.</param>
/// <param name="drawFirst">Returns the starting index, which may be any non-negative number.</param>
internal sealed class RotatingOrder(int count, Func<int> drawFirst) : EndpointOrder
{
    private readonly ImmutableArray<ImmutableArray<int>> _rotations =
        [.. Enumerable.Range(0, count).Select(first => Enumerable.Range(0, count).Select(place => (first + place) % count).ToImmutableArray())];

    public override ImmutableArray<int> Next() => _rotations[drawFirst() % count];
}
