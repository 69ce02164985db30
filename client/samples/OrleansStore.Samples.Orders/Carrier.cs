namespace OrleansStore.Samples.Orders;

/// <summary>Books a shipment, and returns its tracking number. It can be called again for an order, so a carrier must recognize the order's id.</summary>
internal delegate Task<string> Carrier(Order order, CancellationToken cancellationToken);
