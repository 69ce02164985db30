using OrleansStore.Buckets.Errands;
using OrleansStore.Buckets.Parts;
using OrleansStore.Service.Engine;
using OrleansStore.Service.Replicas.Turns;
using OrleansStore.Service.Work;

namespace OrleansStore.Service.Replicas.Effects;

/// <summary>Delivers outbox messages and resolves cross-bucket transactions for the buckets that this process leads. Safe for concurrent use.</summary>
internal sealed class OutboxCourier(WorkGroup work)
{
    private volatile IErrandCarrier? _carrier;

    /// <summary>The keepers of indexes, which also need the router.</summary>
    public IndexKeeperPosts IndexKeepers { get; } = new(work);

    /// <summary>Sets the router that carries the requests to other buckets. Until then, deliveries fail and are retried.</summary>
    public void UseCarrier(IErrandCarrier carrier) => IndexKeepers.Carrier = _carrier = carrier;

    /// <summary>Starts a delivery and posts its result to the bucket. A bucket that was unloaded meanwhile delivers again when it is reloaded.</summary>
    public void Deliver(BucketId bucket, Mailbox mailbox, ErrandDelivery delivery) => work.Run("outbox-delivery", async () =>
    {
        ErrandMark? performed = null;
        try
        {
            if (_carrier is { } carrier && !work.IsStopping)
            {
                performed = delivery.ReadAnswer(await carrier.DeliverAsync(delivery.Target, delivery.ToTransaction(bucket), work.Stopping));
            }
        }
        catch (OperationCanceledException) when (work.Stopping.IsCancellationRequested)
        {
            // The next leader delivers it.
        }
        finally
        {
            mailbox.Post(new HostInput.Delivered(delivery.Target, performed));
        }
    });

    /// <summary>Starts to resolve a cross-bucket transaction. The bucket receives the decision like the other participants, or asks again.</summary>
    public void Settle(BucketId bucket, PartSettlement settlement) => work.Run("transaction-recovery", async () =>
    {
        try
        {
            if (_carrier is { } carrier && !work.IsStopping)
            {
                await carrier.SettleAsync(bucket, settlement, work.Stopping);
            }
        }
        catch (OperationCanceledException) when (work.Stopping.IsCancellationRequested)
        {
            // The next leader resolves it.
        }
    });
}
