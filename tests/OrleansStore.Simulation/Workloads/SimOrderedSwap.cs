using OrleansStore.Service;
using OrleansStore.Service.Requests;
using OrleansStore.Service.Routing;

namespace OrleansStore.Simulation.Workloads;

/// <summary>A compare-and-set in the form of an ordered transaction. It checks the records that the steps return, also on a retry.</summary>
/// <param name="key">The key.</param>
/// <param name="expected">The value that the key must have; null if it must be missing.</param>
/// <param name="value">The new value.</param>
internal sealed class SimOrderedSwap(StoreKey key, ReadOnlyMemory<byte>? expected, byte[] value)
{
    /// <summary>The ordinary transaction with the same effect, for the checkers.</summary>
    public Transaction Equivalent { get; } =
        Transaction.Of(Operation.Put(key, value), expected is { } old ? Guard.ValueEquals(key, old) : Guard.NotExists(key));

    /// <summary>Sends the ordered transaction, and returns the result that <see cref="Equivalent"/> would have.</summary>
    public async Task<StoreReply<WriteResult>> SendAsync(StoreRouter store, RequestIdentity identity, RequestContext context)
    {
        var condition = expected is { } old ? StepCondition.Value(key, CompareOperator.Equal, old) : StepCondition.Missing(key);

        // The empty value of the first put must never become visible. The If sees the state before that put, and the read sees the second put.
        var transaction = new OrderedTransaction(
        [
            OrderedStep.Put(key, default, PutOptions.ReturnPrevious).Requiring(condition),
            OrderedStep.If([condition], [OrderedStep.Put(key, value)], []),
            OrderedStep.Read(key),
        ]);
        var reply = await store.ExecuteAsync(new OrderedRequest(transaction, identity), context, CancellationToken.None);
        if (reply.Result is not { Status: WriteStatus.Applied, Ordered: { Steps: [var first, _, var read] } result })
        {
            return reply;
        }

        if (!result.LacksRecords && !(Shows(first, expected) && Shows(read, value)))
        {
            throw new InvalidOperationException($"The ordered transaction on {key} at revision {reply.Result.Revision} returned wrong records.");
        }

        var outcome = first.Outcome == StepOutcome.Created ? OperationOutcome.Created : OperationOutcome.Replaced;
        return reply with { Result = reply.Result with { Operations = [outcome] } };
    }

    private static bool Shows(OrderedStepResult step, ReadOnlyMemory<byte>? value) =>
        value is { } bytes ? step.Records is [var record] && record.Value.Span.SequenceEqual(bytes.Span) : step.Records.IsEmpty;
}
