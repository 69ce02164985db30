using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.Files;
using OrleansStore.Buckets.Indexes;
using OrleansStore.Buckets.Records;
using OrleansStore.Buckets.StateMachine;
using OrleansStore.Consensus;

namespace OrleansStore.Buckets.Replicas.LocalState;

/// <summary>Determines whether commands would make a state larger, for the limits on memory, disk space and quotas.</summary>
internal static class StateGrowth
{
    /// <summary>Whether any of the entries creates a record or replaces a value with a longer one.</summary>
    public static bool Grows(BucketState state, ReadOnlySpan<Entry> entries)
    {
        foreach (ref readonly var entry in entries)
        {
            if (entry.Type == EntryType.Normal && !entry.Data.IsEmpty && CommandCodec.Decode(entry.Data) switch
                {
                    TransactionCommand command => Grows(state, command.Transaction),
                    PrepareCommand prepare => Grows(state, prepare.Part.Transaction),
                    _ => false,
                })
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Whether a transaction creates a record or replaces a value with a longer one.</summary>
    public static bool Grows(BucketState state, Transaction transaction)
    {
        foreach (var operation in transaction.AllOperations)
        {
            if (Grows(state, operation) && !transaction.Drains)
            {
                return true;
            }
        }

        return false;
    }

    public static bool Grows(BucketState state, Operation operation) => state.Effects.GrowthOf(operation).IsPositive && !IsExempt(state, operation);

    public static bool OnlyDeletes(BucketState state, Transaction transaction)
    {
        foreach (var operation in transaction.AllOperations)
        {
            if (Stores(state, operation) && !IsBookkeeping(state, operation) && !transaction.Drains)
            {
                return false;
            }
        }

        return true;
    }

    // Revoking a token or a right, and deregistering a service, also rewrite records of the store without lengthening them.
    private static bool IsBookkeeping(BucketState state, Operation operation) =>
        operation.Kind == OperationKind.Put && (operation.Key.Namespace == NamespaceId.System || operation.Key.Namespace == NamespaceId.Fronts)
        && !Grows(state, operation);

    // A put takes space in the log even if it does not grow the state.
    private static bool Stores(BucketState state, Operation operation) =>
        operation.IsDeletion || operation.IsRead ? Grows(state, operation) : !IsExempt(state, operation);

    // The upkeep of files counts as deleting, because it frees the space of their blocks. So does that of indexes.
    private static bool IsExempt(BucketState state, Operation operation) =>
        FileGrowth.IsUpkeep(state.Records, operation) || BackupKeys.IsWrittenBy(operation) || IndexStep.IsUpkeep(operation);
}
