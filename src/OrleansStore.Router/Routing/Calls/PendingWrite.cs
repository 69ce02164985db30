namespace OrleansStore.Service.Routing.Calls;

/// <summary>A write to one bucket, with its route, its caller and its deadline.</summary>
internal readonly record struct PendingWrite(Transaction Transaction, RoutePlan Plan, RequestContext Context, RequestClock Clock);
