namespace OrleansStore.Orleans.Streams.Receiving;

/// <summary>The failed attempts to deliver an event.</summary>
/// <param name="Subscription">The subscription; empty if Orleans failed before it called the subscriber.</param>
/// <param name="Error">The exception of the last attempt; null if it is unknown.</param>
/// <param name="IsOutage">Whether the store or a silo failed meanwhile, so that the subscriber may not be the cause.</param>
internal sealed record DeliveryFailure(Guid Subscription, Exception? Error, bool IsOutage);
