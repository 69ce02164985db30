using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.StateMachine;
using OrleansStore.Consensus;

namespace OrleansStore.Buckets.Replicas.Requests;

/// <summary>Decides whether entries that are not applied yet could change the result of a read. In case of doubt they could.</summary>
internal static class ReadConflicts
{
    // Decoding more entries would cost more than the wait saves.
    private const int MaxEntries = 32;

    public static bool Exist(BucketRequest request, ReadOnlySpan<Entry> entries, BucketState state)
    {
        if (request is not ReadRequest { IgnoresOtherKeys: true, Key: var key } || key.Namespace == NamespaceId.System || key.Namespace == NamespaceId.Indexes
            || entries.Length > MaxEntries)
        {
            return !entries.IsEmpty;
        }

        var due = state.NextDueTime;
        foreach (ref readonly var entry in entries)
        {
            // Every command first removes the records that are due at its time.
            if (entry.Type != EntryType.Normal || entry.Data.IsEmpty || CommandCodec.Decode(entry.Data) is not { } command
                || due <= command.Stamp || due <= state.AppliedTime || !Spares(command, key))
            {
                return true;
            }
        }

        return false;
    }

    private static bool Spares(BucketCommand command, StoreKey key) =>
        ((command as TransactionCommand)?.Transaction ?? (command as PrepareCommand)?.Part.Transaction) is { Ordered: null } transaction
        && transaction.AllOperations.All(step => step.IsRead || (IsChangeOfOneRecord(step) && step.Key != key));

    private static bool IsChangeOfOneRecord(Operation step) =>
        step.Kind is OperationKind.Put or OperationKind.Delete or OperationKind.Increment && step.Key.Namespace == NamespaceId.Default;
}
