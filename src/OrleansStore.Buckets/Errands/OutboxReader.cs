using System.Collections.Immutable;
using OrleansStore.Buckets.Records;

namespace OrleansStore.Buckets.Errands;

/// <summary>Reads the outbox of a bucket, which holds the changes that it must make in other buckets.</summary>
/// <remarks>Each message is applied in its target once and in order, despite leader changes and duplicate deliveries.</remarks>
internal sealed class OutboxReader(RecordTable records)
{
    // The limit for one delivery. It leaves space in the transaction for the inbox operations.
    private const int MaxOperationsPerDelivery = StoreLimits.MaxOperations - 2;
    private const int MaxBytesPerDelivery = StoreLimits.MaxTransactionBytes / 2;

    /// <summary>Returns the buckets that have pending outbox messages.</summary>
    public IEnumerable<BucketId> Targets()
    {
        var start = OutboxKeys.Outbox;
        while (records.Own.OutboxMessages > 0 && records.Reader.Range(OutboxKeys.Outbox, start).FirstOrDefault() is { IsValid: true } first)
        {
            var target = OutboxKeys.TargetOf(first.Key.Span);
            yield return target;
            start = OutboxKeys.Of(target, ulong.MaxValue);
        }
    }

    /// <summary>Returns the messages for a bucket, in order. Enumerate them before the next command.</summary>
    public IEnumerable<OutboxMessage> MessagesFor(BucketId target) =>
        records.Reader.Range(OutboxKeys.OutboxOf(target)).Select(static record => new OutboxMessage(record));

    /// <summary>Returns the next batch of messages for a bucket. A key may appear only once in a batch.</summary>
    public ErrandDelivery NextDelivery(BucketId target)
    {
        var operations = ImmutableArray.CreateBuilder<Operation>();
        var keys = new HashSet<StoreKey>();
        var (previous, last, bytes) = (default(ErrandMark), default(ErrandMark), 0);
        foreach (var message in MessagesFor(target))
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
    public Transaction? Acknowledge(BucketId target, ErrandMark performed)
    {
        var messages = MessagesFor(target).Take(StoreLimits.MaxOperations).ToArray();
        var done = Array.FindIndex(messages, message => message.Mark == performed);
        if (done >= 0)
        {
            return new Transaction([], [.. messages.Take(done + 1).Select(static message => Operation.Delete(message.Key))]);
        }

        if (messages.Length == 0 || messages[0].Previous == performed || !records.Reader.TryGet(OutboxKeys.LastSentTo(target), out var last))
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
