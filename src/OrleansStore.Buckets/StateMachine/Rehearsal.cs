using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.Indexes;
using OrleansStore.Buckets.Records;
using OrleansStore.Buckets.Restores;
using OrleansStore.Buckets.StateMachine.Changes;
using OrleansStore.Buckets.Tables;

namespace OrleansStore.Buckets.StateMachine;

/// <summary>Reads what a command needs ahead of its apply: by looking up its keys, or by applying it to a copy of the state that is then discarded.</summary>
/// <remarks>The copy may lack earlier commands, so the real command can still miss the cache. That costs time, and never changes a result.</remarks>
internal static class Rehearsal
{
    // A put may keep a previous record of this multiple of its own size, so that the log in memory bounds the memory of these records.
    private const int KeptSizeFactor = 2;
    private const int RecordHeaderBytes = 64;

    /// <summary>Whether a transaction touches only single keys, and all of them are in memory.</summary>
    public static bool IsCached(RecordReader records, Transaction transaction) =>
        HasSingleKeys(transaction) && ListKeys(transaction, writer: null).All(each => records.IsCached(each.Key));

    /// <summary>Plans the reads of a command. If it names all its keys, they are lookups, and otherwise a rehearsal.</summary>
    public static ReadPlan Plan(StateParts state, BucketCommand command)
    {
        var (transaction, id) = command switch
        {
            TransactionCommand write => (write.Transaction, write.Identity.Id),
            PrepareCommand prepare => (prepare.Part.Transaction, default),
            _ => (null, default(RequestId)),
        };
        var key = id.Form == RequestIdForm.Opaque ? id.Key : null;
        var slots = key is not null && state.Settings.RemembersSlots ? SlotSet.Of(transaction!) : default;
        if (!(state.Records.NextExpiry <= command.Stamp) && state.Keys.IsCached(key, slots, command.Stamp)
            && (transaction is null || (!state.Documents.Concern(transaction.AllOperations) && HasSingleKeys(transaction))))
        {
            return transaction is null ? default : PlanLookups(state, transaction);
        }

        var copy = state.ForkRecords(withHistory: false);
        return new ReadPlan(() =>
        {
            _ = key is null ? default : copy.Keys.Recall(key, content: null, factor: 1, slots);
            new BucketState(copy).Run(
                transaction is null ? new AdvanceTimeCommand(command.Stamp) : new TransactionCommand(command.Stamp, default, transaction));
        });
    }

    /// <summary>Whether the transaction touches no other keys than those that it names.</summary>
    private static bool HasSingleKeys(Transaction transaction) =>
        transaction is { Ordered: null, UsesRanges: false, UsesLeases: false } && !RestoreStep.IsStep(transaction) && !IndexStep.IsStep(transaction)
        && transaction.Guards.All(static guard => guard.Kind != GuardKind.CompareRange) && transaction.AllOperations.All(static step => step.Keys.IsOneKey);

    /// <summary>Lists the keys that a transaction names, each with the size of the largest previous record that may be kept for it.</summary>
    /// <param name="transaction">The transaction.</param>
    /// <param name="writer">Decides which puts need only the head of that record; null if all need the whole record.</param>
    private static IEnumerable<(StoreKey Key, int MaxBytes, bool TakesHead)> ListKeys(Transaction transaction, RecordWriter? writer)
    {
        foreach (var guard in transaction.Guards)
        {
            if (guard.Kind != GuardKind.Before)
            {
                yield return (guard.Key, 0, false);
            }
        }

        foreach (var step in transaction.AllOperations)
        {
            var maxBytes = KeptSizeFactor * (RecordHeaderBytes + step.Key.Bytes.Length + step.Value.Length);
            yield return step.Kind != OperationKind.Put ? (step.Key, 0, false)
                : writer?.NeedsOnlyHead(step.Key) == true ? (step.Key, Math.Min(maxBytes, StoredItems<ByKey>.MaxRememberedBytes), true)
                : (step.Key, maxBytes <= StoredItems<ByKey>.MaxRememberedBytes ? maxBytes : 0, false);
        }
    }

    // Lookups need no copy of the state. A copy would make the next write clone a path in each tree.
    private static ReadPlan PlanLookups(StateParts state, Transaction transaction)
    {
        // A branch with other steps is evaluated first, which needs whole records.
        var isPlain = transaction.AllOperations.All(static step => step.Kind is OperationKind.Put or OperationKind.Delete);
        KeyLookups<ByKey>? lookups = null;
        foreach (var (key, maxBytes, takesHead) in ListKeys(transaction, isPlain ? state.Writer : null))
        {
            state.Records.Reader.LookAhead(key, maxBytes, takesHead, ref lookups);
        }

        return lookups is null ? default : new ReadPlan(lookups.MissingCount > 0 ? lookups.ReadMissing : null, lookups.MissingCount, lookups);
    }
}
