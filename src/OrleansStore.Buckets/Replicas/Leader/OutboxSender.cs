using OrleansStore.Buckets.Errands;
using OrleansStore.Buckets.History;
using OrleansStore.Buckets.Records;
using OrleansStore.Buckets.Replicas.LocalState;
using OrleansStore.Buckets.Replicas.Queues;

namespace OrleansStore.Buckets.Replicas.Leader;

/// <summary>Has the leader deliver outbox messages to other buckets until those confirm them.</summary>
internal sealed class OutboxSender(LeaderTenure tenure, AppliedState applied, ReplicaClock clock, ProposalQueue proposals, ReplicaEffects effects)
{
    // The deliveries in flight are limited by their size, so that the end of a lease reaches all its buckets in one round trip.
    private const int MaxBytesInFlight = 4 << 20;
    private const int BytesPerDelivery = 1024;

    // The delay before the next delivery to a bucket, after a delivery failed or its acknowledgement was proposed.
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(200);

    // The earliest time of the next delivery to each target bucket, or null while a delivery is in flight.
    private readonly Dictionary<BucketId, MonotonicTime?> _nextDelivery = [];

    // The size of each delivery in flight, and their sum.
    private readonly Dictionary<BucketId, int> _sizes = [];
    private int _bytesInFlight;

    public void SendDue()
    {
        if (applied.State.ErrandCount == 0 || !tenure.Check())
        {
            return;
        }

        foreach (var target in applied.State.OutboxTargets())
        {
            if (_bytesInFlight >= MaxBytesInFlight)
            {
                break;
            }

            if (!_nextDelivery.TryGetValue(target, out var next) || next <= clock.Now)
            {
                _nextDelivery[target] = null;
                var delivery = applied.State.NextDelivery(target);
                _bytesInFlight += _sizes[target] = BytesPerDelivery + delivery.Operations.Sum(static step => step.Key.Bytes.Length + step.Value.Length);
                effects.Errands.Add(delivery);
            }
        }
    }

    /// <summary>Records the result of a delivery, and proposes to delete the messages that the target has confirmed.</summary>
    public void OnDelivered(BucketId target, ErrandMark? performed)
    {
        _bytesInFlight -= _sizes.Remove(target, out var bytes) ? bytes : 0;
        _nextDelivery[target] = clock.Now + RetryDelay;
        if (performed is not { } mark || !tenure.Check())
        {
            return;
        }

        if (applied.State.Acknowledge(target, mark) is { } acknowledgement)
        {
            proposals.AddOwn(acknowledgement);
        }
        else
        {
            _nextDelivery.Remove(target);
        }
    }

    /// <summary>Notes a change during a tenure. Once an acknowledgement has been applied, the next messages can be sent without a delay.</summary>
    public void Observe(in ChangeEvent change)
    {
        var key = change.Record.Key.Span;
        if (change.Kind != ChangeKind.Put && change.Record.Namespace == NamespaceId.System && OutboxKeys.IsMessage(key)
            && _nextDelivery.GetValueOrDefault(OutboxKeys.TargetOf(key)) is not null)
        {
            _nextDelivery.Remove(OutboxKeys.TargetOf(key));
        }
    }
}
