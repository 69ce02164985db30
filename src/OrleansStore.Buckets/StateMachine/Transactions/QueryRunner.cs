using OrleansStore.Buckets.History;
using OrleansStore.Buckets.Parts;
using OrleansStore.Buckets.Records;
using OrleansStore.Buckets.StateMachine.Changes;
using OrleansStore.Diagnostics;

namespace OrleansStore.Buckets.StateMachine.Transactions;

/// <summary>Runs read-only transactions outside the log.</summary>
internal sealed class QueryRunner(ChangeJournal journal, RecordTable records, TransactionRunner transactions)
{
    private const int KeysPerCheck = 1024;

    /// <summary>Runs a query, unless the answer that the caller got at revision <paramref name="since"/> is still valid.</summary>
    public WriteResult Run(Transaction transaction, Revision? since)
    {
        Invariant.Check(transaction.IsReadOnly, "a query changes nothing");
        return since is { } seen && !WasTouched(transaction, seen) ? new WriteResult(WriteStatus.Applied, seen)
            : HasTooLargeRange(transaction) ? new WriteResult(WriteStatus.RangeTooLarge, Revision.None)
            : transactions.Run(transaction);
    }

    /// <summary>Whether the ranges that a transaction compares or counts have too many records.</summary>
    /// <remarks>
    /// The leader checks this before it proposes, and the check is not repeated at apply time. The limit only bounds the replicas' work, so a few extra records
    /// do no harm.
    /// </remarks>
    public bool HasTooLargeRange(Transaction transaction) => transaction.UsesRanges
        ? transaction.Guards.Where(VisitsRange).Sum(guard => (long)records.Reader.CountIn(guard.Keys)) > OrderedTransaction.MaxVisitedRecords
        : transaction.IsExtended && (transaction.Guards.Any(guard => VisitsRange(guard) && IsTooLarge(guard.Key))
            || transaction.AllOperations.Any(step => step.IsCount && IsTooLarge(step.Key)));

    private static bool VisitsRange(Guard guard) => guard.Kind == GuardKind.CompareRange && guard.Field != CompareField.Count;

    private bool IsTooLarge(StoreKey prefix) => records.Reader.Range(prefix).Skip(StoreLimits.MaxRangeRecords).Any();

    /// <summary>Whether a key that the transaction reads may have changed after a revision, even if it has since changed back.</summary>
    private bool WasTouched(Transaction transaction, Revision since)
    {
        var history = journal.History.Current;
        if (journal.Revision == since)
        {
            return false;
        }

        if (since < history.Compacted || since > journal.Revision)
        {
            return true;
        }

        var changes = new KeyLocks();
        var events = history.From(since.Next, needsValues: HistoryView.NoValues);
        foreach (var keys in events.Select(static change => change.Record.DetachedKey).Chunk(KeysPerCheck))
        {
            changes.Clear();
            Array.ForEach(keys, changes.AddChange);
            if (changes.Blocks(transaction))
            {
                return true;
            }
        }

        return false;
    }
}
