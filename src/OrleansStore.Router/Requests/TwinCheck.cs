using OrleansStore.Indexes;
using OrleansStore.Service.Routing.Indexes;
using OrleansStore.Service.Routing.Keyspaces;

namespace OrleansStore.Service.Requests;

/// <summary>Refuses the put of a record that would give an existing document a second key, so that one of the two would be hidden.</summary>
/// <remarks>The check precedes the write, so two concurrent puts can both pass it. <see cref="DocumentIds"/> then decides which one counts.</remarks>
internal static class TwinCheck
{
    private const string Reason = "A document with this id is stored under its other key, with or without escapes. Write it by its id.";

    public static bool AppliesTo(Operation step) =>
        step is { Kind: OperationKind.Put, Role: StepRole.Record } && !CollectionName.OfDocument(step.Key).IsEmpty && DocumentIds.TwinOf(step.Key) is not null;

    /// <summary>Returns null if the transaction may be performed.</summary>
    public static async Task<WriteResult?> FindRefusalAsync(
        KeyspaceRouter entry, Transaction transaction, RequestContext context, CancellationToken cancellationToken)
    {
        foreach (var put in transaction.AllOperations.Where(AppliesTo))
        {
            var router = put.Keyspace is null ? entry : await entry.Directory.OpenAsync(put.Keyspace, cancellationToken);
            var twin = DocumentIds.TwinOf(put.Key)!.Value;
            var isMoved = transaction.AllOperations.Any(step => step.IsDeletion && step.Key == twin && step.Keyspace == put.Keyspace);

            // The nearest replica is asked first, so that a put without a twin takes no further round trip.
            if (!isMoved && await ExistsAsync(router, twin, ReadConsistency.Eventual) && await ExistsAsync(router, twin, ReadConsistency.Linearizable)
                && !await ExistsAsync(router, put.Key, ReadConsistency.Linearizable))
            {
                return new WriteResult(WriteStatus.InvalidDocument, Revision.None) { Refusal = new IndexRefusal(put.Key, Index: "", Reason) };
            }
        }

        return null;

        async Task<bool> ExistsAsync(KeyspaceRouter router, StoreKey key, ReadConsistency consistency) =>
            KeyspaceIndexes.RecordOf(await router.Reader.ReadAsync(key, consistency, context with { Seen = null }, cancellationToken)) is not null;
    }
}
