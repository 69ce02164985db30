using System.Collections.Immutable;
using OrleansStore.Client.Http.Endpoints.Orders;

namespace OrleansStore.Client.Http.Endpoints;

/// <summary>A snapshot of the endpoints and their order of preference. A request keeps the list that it started with.</summary>
/// <param name="All">The endpoints. The index of each endpoint is its position in this array.</param>
/// <param name="Order">Which of them requests prefer.</param>
internal sealed record EndpointList(ImmutableArray<Endpoint> All, EndpointOrder Order);
