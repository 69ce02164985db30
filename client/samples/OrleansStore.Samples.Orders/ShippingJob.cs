namespace OrleansStore.Samples.Orders;

/// <summary>An order that waits for its shipment.</summary>
internal sealed record ShippingJob(Order Order);
