using OrleansStore.Buckets.Errands;
using OrleansStore.Buckets.Parts;
using OrleansStore.Service.Engine;

namespace OrleansStore.Service.Replicas;

/// <content>Delivers outbox messages and resolves transactions for the buckets that this process leads.</content>
public sealed partial class BucketSilo
{
    private volatile IErrandCarrier? _carrier;

    /// <inheritdoc/>
    public void UseCarrier(IErrandCarrier carrier) => _carrier = carrier;

    /// <summary>
    /// Starts an outbox delivery and reports any result to the bucket. A bucket that was unloaded meanwhile delivers again when it is reloaded.
    /// </summary>
    internal void Deliver(BucketHost host, ErrandDelivery delivery) => RunInTurns(async () =>
    {
        ErrandMark? performed = null;
        try
        {
            if (_carrier is { } carrier && !_isStopping)
            {
                performed = delivery.ReadAnswer(await carrier.DeliverAsync(delivery.Target, delivery.ToTransaction(host.Bucket), Stopping));
            }
        }
        catch (OperationCanceledException) when (Stopping.IsCancellationRequested)
        {
            // The next leader delivers it.
        }
        finally
        {
            host.Post(new HostInput.Delivered(delivery.Target, performed));
        }
    });

    /// <summary>Starts to resolve a cross-bucket transaction. The bucket receives the decision like the other participants, or asks again.</summary>
    internal void Settle(BucketHost host, PartSettlement settlement) => RunInTurns(async () =>
    {
        try
        {
            if (_carrier is { } carrier && !_isStopping)
            {
                await carrier.SettleAsync(host.Bucket, settlement, Stopping);
            }
        }
        catch (OperationCanceledException) when (Stopping.IsCancellationRequested)
        {
            // The next leader resolves it.
        }
    });
}
