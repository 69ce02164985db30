using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.Replicas.LocalState;
using OrleansStore.Buckets.StateMachine;

namespace OrleansStore.Buckets.Replicas.Queues;

/// <summary>Reserves memory for the records in replies. Those from tables are copies, while a bucket without tables shares them with its state.</summary>
internal sealed class ReplyMemory(AppliedState applied, ReplicaConditions conditions)
{
    /// <summary>Whether the results of writes have taken so much memory that this bucket must produce no more for now.</summary>
    public bool IsOverdrawn => conditions.ReplyBudget is { IsOverdrawn: true } && applied.State.HasTables;

    /// <summary>Whether a write must be refused, because its result may have records. That includes a retry, which reads them again.</summary>
    public bool Refuses(BucketRequest request) => IsOverdrawn && request switch
    {
        WriteRequest write => ReturnsRecords(write.Transaction),
        PartRequest { Command: PrepareCommand prepare } => ReturnsRecords(prepare.Part.Transaction),
        _ => false,
    };

    /// <summary>Returns the reply to a read with its reservation, or null if there is no memory for it. Safe for concurrent use.</summary>
    public BucketReply? TryReserve(in BucketReply reply, BucketState state) => Measure(reply, state) is not { } charge ? reply
        : charge.Budget.TryReserve(charge.Bytes) is { } reservation ? reply with { Reservation = reservation }
        : null;

    /// <summary>Returns the reply to an applied entry with its reservation. It cannot be refused.</summary>
    public BucketReply Reserve(in BucketReply reply) =>
        Measure(reply, applied.State) is { } charge ? reply with { Reservation = charge.Budget.Reserve(charge.Bytes) } : reply;

    private static bool ReturnsRecords(Transaction transaction) =>
        transaction.Ordered?.ReturnsRecords ?? transaction.AllOperations.Any(static step => step is { IsRead: true, IsCount: false });

    private (IReplyBudget Budget, long Bytes)? Measure(in BucketReply reply, BucketState state) =>
        state.HasTables && conditions.ReplyBudget is { } budget && ReplySize.Of(reply) is > ReplySize.FreeBytes and var bytes ? (budget, bytes) : null;
}
