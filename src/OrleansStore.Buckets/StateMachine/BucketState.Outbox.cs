using System.Collections.Immutable;
using OrleansStore.Buckets.Errands;
using OrleansStore.Buckets.Records;

namespace OrleansStore.Buckets.StateMachine;

/// <content>
/// The outbox: changes that this bucket must make in other buckets. Each is applied there once and in order, despite leader changes and duplicate deliveries.
/// </content>
public sealed partial class BucketState
{
    // The limit for one delivery. It leaves space in the transaction for the inbox operations.
    private const int MaxOperationsPerDelivery = StoreLimits.MaxOperations - 2;
    private const int MaxBytesPerDelivery = StoreLimits.MaxTransactionBytes / 2;

    /// <summary>The number of unconfirmed outbox messages.</summary>
    public int ErrandCount => _records.Own.OutboxMessages;

    /// <summary>
    /// Adds a message to the outbox as part of the command being applied. It cannot fail, so the code that admits the command must reserve the capacity.
    /// </summary>
    /// <param name="target">The other bucket.</param>
    /// <param name="operations">The operations, which the target applies atomically.</param>
    private void Send(BucketId target, params ImmutableArray<Operation> operations)
    {
        var last = OutboxKeys.LastSentTo(target);
        var previous = Records.TryGet(last, out var record) ? ErrandMark.Read(record.Value.Span) : default;
        var mark = new ErrandMark(previous.Number + 1, AppliedTime);
        PutRecord(Operation.Put(last, mark.Encode()));
        PutRecord(Operation.Put(OutboxKeys.Of(target, mark.Number), OutboxMessage.Encode(previous, mark, operations)));
    }

    /// <summary>Returns the buckets that have pending outbox messages.</summary>
    internal IEnumerable<BucketId> OutboxTargets()
    {
        var start = OutboxKeys.Outbox;
        while (ErrandCount > 0 && Records.Range(OutboxKeys.Outbox, start).FirstOrDefault() is { IsValid: true } first)
        {
            var target = OutboxKeys.TargetOf(first.Key.Span);
            yield return target;
            start = OutboxKeys.Of(target, ulong.MaxValue);
        }
    }

    /// <summary>Returns the messages for a bucket, in order. Enumerate them before the next command.</summary>
    internal IEnumerable<OutboxMessage> OutboxMessagesFor(BucketId target) =>
        Records.Range(OutboxKeys.OutboxOf(target)).Select(static record => new OutboxMessage(record));

    /// <summary>Returns the next batch of messages for a bucket. A key may appear only once in a batch.</summary>
    internal ErrandDelivery NextDelivery(BucketId target)
    {
        var operations = ImmutableArray.CreateBuilder<Operation>();
        var keys = new HashSet<StoreKey>();
        var (previous, last, bytes) = (default(ErrandMark), default(ErrandMark), 0);
        foreach (var message in OutboxMessagesFor(target))
        {
            var next = message.Operations;
            bytes += message.Record.ValueBytes;
            if (operations.Count > 0
                && (operations.Count + next.Length > MaxOperationsPerDelivery || bytes > MaxBytesPerDelivery
                    || next.Any(operation => keys.Contains(operation.Key))))
            {
                break;
            }

            previous = last.IsErrand ? previous : message.Previous;
            last = message.Mark;
            operations.AddRange(next);
            keys.UnionWith(next.Select(static operation => operation.Key));
        }

        return new ErrandDelivery(target, previous, last, operations.DrainToImmutable());
    }

    /// <summary>Returns the transaction that updates the outbox after a target has reported its position.</summary>
    /// <param name="target">The bucket.</param>
    /// <param name="performed">The last message that the target has applied.</param>
    /// <returns>Null if there is nothing to do, or if the messages must be sent again.</returns>
    internal Transaction? Acknowledge(BucketId target, ErrandMark performed)
    {
        var messages = OutboxMessagesFor(target).Take(StoreLimits.MaxOperations).ToArray();
        var done = Array.FindIndex(messages, message => message.Mark == performed);
        if (done >= 0)
        {
            return new Transaction([], [.. messages.Take(done + 1).Select(static message => Operation.Delete(message.Key))]);
        }

        if (messages.Length == 0 || messages[0].Previous == performed || !Records.TryGet(OutboxKeys.LastSentTo(target), out var last))
        {
            return null;
        }

        // The target has applied a message that this bucket never sent, or lacks one that it acknowledged, so one of the two was restored to an earlier state.
        // Relink the remaining messages to the target's position. This is safe:
        // 1. A message is deleted only after the target has applied it, and none from the first remaining one on has been acknowledged.
        // 2. So the target cannot have applied the first message, unless this bucket has created messages since or another leader has deleted some.
        // The guards check both conditions when the transaction is applied, under any leader.
        return new Transaction(
            [Guard.RevisionIn(messages[0].Key, [messages[0].Record.ModifyRevision]), Guard.RevisionIn(OutboxKeys.LastSentTo(target), [last.ModifyRevision])],
            [Operation.Put(messages[0].Key, messages[0].EncodeBehind(performed))],
            StoreLimits.MaxValueBytes);
    }
}
