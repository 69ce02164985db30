using OrleansStore.Buckets.Errands;
using OrleansStore.Buckets.History;
using OrleansStore.Buckets.Records;
using OrleansStore.Buckets.Replicas.LocalState;
using OrleansStore.Buckets.Replicas.Queues;

namespace OrleansStore.Buckets.Replicas.Leader;

/// <summary>Has the leader deliver outbox messages to other buckets until those confirm them.</summary>
internal sealed class OutboxSender(LeaderTenure tenure, AppliedState applied, ReplicaClock clock, ProposalQueue proposals, ReplicaEffects effects)
{
    private const int MaxConcurrentDeliveries = 16;

    // The delay before the next delivery to a bucket, after a delivery failed or its acknowledgement was proposed.
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(200);

    // The earliest time of the next delivery to each target bucket, or null while a delivery is in flight.
    private readonly Dictionary<BucketId, MonotonicTime?> _nextDelivery = [];

    public void SendDue()
    {
        if (applied.State.ErrandCount == 0 || !tenure.Check())
        {
            return;
        }

        foreach (var target in applied.State.OutboxTargets())
        {
            if (_nextDelivery.Values.Count(static next => next is null) == MaxConcurrentDeliveries)
            {
                break;
            }

            if (!_nextDelivery.TryGetValue(target, out var next) || next <= clock.Now)
            {
                _nextDelivery[target] = null;
                effects.Errands.Add(applied.State.NextDelivery(target));
            }
        }
    }

    /// <summary>Records the result of a delivery, and proposes to delete the messages that the target has confirmed.</summary>
    public void OnDelivered(BucketId target, ErrandMark? performed)
    {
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
