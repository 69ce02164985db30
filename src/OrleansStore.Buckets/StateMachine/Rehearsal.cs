using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.Indexes;
using OrleansStore.Buckets.Records;
using OrleansStore.Buckets.Restores;

namespace OrleansStore.Buckets.StateMachine;

/// <summary>Brings the blocks that a command needs into the cache, by applying it to a copy of the state that is then discarded.</summary>
/// <remarks>The copy may lack earlier commands, so the real command can still miss the cache. That costs time, and never changes a result.</remarks>
internal static class Rehearsal
{
    /// <summary>Whether a transaction touches only single keys, and all of them are in memory.</summary>
    public static bool IsCached(RecordReader records, Transaction transaction) => ListSingleKeys(transaction)?.All(records.IsCached) == true;

    /// <summary>Returns the rehearsal of a command, which any thread may run, or null if the command seems to need no read from storage.</summary>
    public static Action? Prepare(StateParts state, BucketCommand command)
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
            && (transaction is null ? [] : state.Documents.Concern(transaction.AllOperations) ? null : ListSingleKeys(transaction)) is { } keys)
        {
            return PrepareLookups(state.Records.Reader, keys);
        }

        var copy = state.ForkRecords(withHistory: false);
        return () =>
        {
            _ = key is null ? default : copy.Keys.Recall(key, content: null, factor: 1, slots);
            new BucketState(copy).Run(
                transaction is null ? new AdvanceTimeCommand(command.Stamp) : new TransactionCommand(command.Stamp, default, transaction));
        };
    }

    /// <summary>Returns null if the transaction may touch other keys than those that it names.</summary>
    private static IEnumerable<StoreKey>? ListSingleKeys(Transaction transaction) =>
        transaction is { Ordered: null, UsesRanges: false, UsesLeases: false } && !RestoreStep.IsStep(transaction) && !IndexStep.IsStep(transaction)
        && transaction.Guards.All(static guard => guard.Kind != GuardKind.CompareRange) && transaction.AllOperations.All(static step => step.Keys.IsOneKey)
            ? transaction.Guards.Where(static guard => guard.Kind != GuardKind.Before).Select(static guard => guard.Key)
                .Concat(transaction.AllOperations.Select(static step => step.Key))
            : null;

    // Lookups need no copy of the state. A copy would make the next write clone a path in each tree.
    private static Action? PrepareLookups(RecordReader records, IEnumerable<StoreKey> keys)
    {
        var missing = keys.Where(key => !records.IsCached(key)).ToList();
        return missing.Count == 0 ? null : () => missing.ForEach(records.Prefetch);
    }
}
