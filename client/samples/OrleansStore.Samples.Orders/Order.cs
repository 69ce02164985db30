namespace OrleansStore.Samples.Orders;

/// <summary>An order as it is stored. It never changes.</summary>
internal sealed record Order(string Id, string Customer, string Item, int Quantity, string Address, DateTimeOffset PlacedAt);
