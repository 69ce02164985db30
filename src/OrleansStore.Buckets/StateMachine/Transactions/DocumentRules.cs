using System.Collections.Immutable;
using OrleansStore.Buckets.Records;
using OrleansStore.Buckets.StateMachine.Changes;
using OrleansStore.Buckets.StateMachine.Indexes;
using OrleansStore.Buckets.StateMachine.Prepared;
using OrleansStore.Buckets.Steps;
using OrleansStore.Indexes;

namespace OrleansStore.Buckets.StateMachine.Transactions;

/// <summary>Connects transactions to indexes: it checks their changes of documents and schemas, and runs those that are steps on indexes.</summary>
internal sealed class DocumentRules(BucketSettings settings, ChangeJournal journal, IndexTable table, ClaimTable claims, IndexWriter writer, PartTable parts)
{
    /// <summary>Whether operations may put a document or a schema.</summary>
    public bool Concern(ImmutableArray<Operation> operations) => settings.HasIndexes
        && operations.Any(static step => step.Kind is OperationKind.Put or OperationKind.Increment
        && IndexTable.MayConcern(step.Key.Namespace, step.Key.Bytes.Span));

    /// <summary>Whether operations may delete more documents than any write may. A single page of a deletion by prefix ends in time by itself.</summary>
    public bool MayRemoveMany(ImmutableArray<Operation> operations) => settings.BoundsWork
        && operations.Any(step => step.Kind == OperationKind.DeleteRange
            ? step.Key.Namespace == NamespaceId.Default && (step.Range is not null || operations.Length > 1)
            : operations.Length > IndexLimits.FewDocuments && step.IsDeletion && IndexTable.MayConcern(step.Key.Namespace, step.Key.Bytes.Span))
        && table.HasCopies();

    /// <summary>Whether evaluated changes may delete more documents than any write may.</summary>
    public bool MayRemoveMany(List<PendingChange> changes) =>
        settings.BoundsWork && (changes.Count > IndexLimits.FewDocuments || changes.Exists(static each => each.Range is not null)) && table.HasCopies();

    /// <inheritdoc cref="IndexWriter.WorkOfRemoval"/>
    public long WorkOfRemoval(PackedRecord record) => writer.WorkOfRemoval(record);

    /// <summary>Whether a transaction puts a document of a collection with a unique index, whose claims a write of one bucket may not find here.</summary>
    public bool MayNeedClaims(Transaction transaction, bool isPrepared) => transaction is { Tickets: null, Ordered: null } && Concern(transaction.AllOperations)
        && transaction.AllOperations.Any(step => CollectionName.OfDocument(step.Key) is var name && table.FindCopy(name) is { } copy
            && copy.Builds.Any(static build => build.Values.Definition.IsUnique) && (isPrepared || table.HasRemoteClaims(name, copy)));

    /// <summary>Checks puts and deletions. Returns their refusal or the claims that they need; null if they may be applied.</summary>
    public WriteResult? Check(Transaction transaction, bool succeeded, bool isPrepared, WallTime now)
    {
        var check = new WriteCheck(table, claims, journal.Revision) { LimitsRemovals = settings.BoundsWork, ChecksVersions = settings.ChecksVersions };
        foreach (var step in transaction.BranchOf(succeeded))
        {
            check.Add(step.Key, step.Kind == OperationKind.Put ? step.Value : default(ReadOnlyMemory<byte>?));
        }

        return check.Run(transaction, succeeded, isPrepared, parts.Locks, now);
    }

    /// <summary>Checks the evaluated changes of any transaction likewise.</summary>
    public WriteResult? Check(Transaction transaction, bool succeeded, bool isPrepared, WallTime now, List<PendingChange> changes)
    {
        var check = new WriteCheck(table, claims, journal.Revision) { LimitsRemovals = settings.BoundsWork, ChecksVersions = settings.ChecksVersions };
        foreach (var change in changes)
        {
            if (change.Range is { } range)
            {
                check.Delete(range);
            }
            else
            {
                check.Add(change.Key, IndexTable.ValueOf(change.Record));
            }
        }

        return check.Run(transaction, succeeded, isPrepared, parts.Locks, now);
    }

    public WriteResult RunStep(Transaction step) =>
        new IndexStepRunner(table, claims, writer, journal.Revision, settings.ChecksVersions).Run(step, parts.Locks, journal.Time) is { } data
        ? new WriteResult(WriteStatus.Applied, journal.Revision) { IndexData = data }
        : new WriteResult(WriteStatus.PreconditionFailed, journal.Revision) { FailedGuard = 0 };
}
