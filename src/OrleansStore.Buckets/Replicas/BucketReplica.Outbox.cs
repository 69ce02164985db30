using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.Errands;
using OrleansStore.Buckets.History;
using OrleansStore.Buckets.Records;

namespace OrleansStore.Buckets.Replicas;

/// <content>Outbox messages: the leader delivers them to other buckets until those confirm them.</content>
public sealed partial class BucketReplica
{
    // The delay before the next delivery to a bucket, after a delivery failed or its acknowledgement was proposed.
    private static readonly TimeSpan OutboxRetryDelay = TimeSpan.FromMilliseconds(200);

    // The maximum number of concurrent deliveries.
    private const int MaxDeliveries = 16;

    // The earliest time of the next delivery to each target bucket, or null while a delivery is in flight.
    private readonly Dictionary<BucketId, MonotonicTime?> _served = [];

    /// <summary>Records the result of a delivery.</summary>
    /// <param name="time">The time.</param>
    /// <param name="target">The target bucket.</param>
    /// <param name="performed">The result of <see cref="ErrandDelivery.ReadAnswer"/>, or null if the target was unreachable or gave no definite answer.</param>
    public void CompleteErrands(ReplicaTime time, BucketId target, ErrandMark? performed)
    {
        Observe(time);
        _served[target] = time.Now + OutboxRetryDelay;
        if (performed is { } mark && LeadsLocks())
        {
            if (_state.Acknowledge(target, mark) is { } acknowledgement)
            {
                _unproposed.Add(
                    (new PendingProposal(0, null, Term.None), CommandCodec.Encode(new TransactionCommand(ReadBucketTime(), default, acknowledgement))));
            }
            else
            {
                _served.Remove(target);
            }
        }
    }

    private void SendOutboxMessages()
    {
        if (_state.ErrandCount == 0 || !LeadsLocks())
        {
            return;
        }

        foreach (var target in _state.OutboxTargets())
        {
            if (_served.Values.Count(static next => next is null) == MaxDeliveries)
            {
                break;
            }

            if (!_served.TryGetValue(target, out var next) || next <= _time.Now)
            {
                _served[target] = null;
                Effects.Errands.Add(_state.NextDelivery(target));
            }
        }
    }

    private void ObserveOutboxChange(in ChangeEvent change)
    {
        var key = change.Record.Key.Span;
        if (change.Kind != ChangeKind.Put && change.Record.Namespace == NamespaceId.System && OutboxKeys.IsMessage(key)
            && _served.GetValueOrDefault(OutboxKeys.TargetOf(key)) is not null)
        {
            // The acknowledgement has been applied, so the next messages can be sent.
            _served.Remove(OutboxKeys.TargetOf(key));
        }
    }
}
