using OrleansStore.Client;
using OrleansStore.Queues;

namespace OrleansStore.Samples.Orders;

/// <summary>Ships an order. The carrier may be called again for it, but its shipment is recorded once.</summary>
internal sealed class ShippingHandler(Carrier carrier) : IJobHandler<ShippingJob>
{
    public static readonly WorkerOptions Options = new() { Concurrency = 4, MaxAttempts = 3, VisibilityTimeout = TimeSpan.FromSeconds(10) };

    public async Task HandleAsync(Job<ShippingJob> job, CancellationToken cancellationToken)
    {
        var tracking = await carrier(job.Value.Order, cancellationToken);
        await job.CompleteAsync(
            tx =>
            {
                tx.Put(Keys.Shipment(job.Value.Order.Id), tracking);
                tx.Increment(Keys.ShipmentCount);
            },
            cancellationToken);
    }
}
