using System.Collections.Immutable;
using OrleansStore.Buckets.Records;

namespace OrleansStore.Buckets.Errands;

/// <summary>
/// A batch of outbox messages that the target bucket applies atomically. The driver sends <see cref="ToTransaction"/> to the target's leader, retrying as
/// needed, and reports the target's position with <see cref="Replicas.BucketReplica.CompleteErrands"/>.
/// </summary>
/// <param name="Target">The target bucket.</param>
/// <param name="Previous">The message before the batch. It must be the last one that the target applied.</param>
/// <param name="Last">The last message of the batch.</param>
/// <param name="Operations">The operations of all messages in the batch.</param>
public sealed record ErrandDelivery(BucketId Target, ErrandMark Previous, ErrandMark Last, ImmutableArray<Operation> Operations)
{
    /// <summary>Returns the transaction for the target. Its guard ensures that the batch is applied once and in order, however often it is sent.</summary>
    /// <param name="source">The bucket that sends it.</param>
    public Transaction ToTransaction(BucketId source)
    {
        var inbox = OutboxKeys.InboxOf(source);
        return new Transaction(
            [Previous.IsErrand ? Guard.ValueEquals(inbox, Previous.Encode()) : Guard.NotExists(inbox)],
            [.. Operations, Operation.Put(inbox, Last.Encode())],
            [Operation.Get(inbox)],
            StoreLimits.MaxValueBytes);
    }

    /// <summary>Returns the last message that the target had applied when it answered, or null if it rejected the delivery or the outcome is unknown.</summary>
    /// <param name="answer">The answer to <see cref="ToTransaction"/>.</param>
    public ErrandMark? ReadAnswer(WriteResult answer)
    {
        ArgumentNullException.ThrowIfNull(answer);
        return answer switch
        {
            { Status: WriteStatus.Applied, Succeeded: true } => Last,
            { Status: WriteStatus.Applied, Steps: [var present] } => present.Records is [var record] ? ErrandMark.Read(record.Value.Span) : default(ErrandMark),
            _ => null,
        };
    }
}
