using OrleansStore.Buckets.Parts;
using OrleansStore.Diagnostics;

namespace OrleansStore.Buckets.StateMachine;

/// <content>Read-only transactions.</content>
public sealed partial class BucketState
{
    /// <summary>Runs a read-only transaction. Call this only if a linearizable read may be served and none of the keys is write-locked.</summary>
    /// <param name="transaction">Guards and reads.</param>
    /// <param name="since">The revision of an earlier answer, or null if there is none.</param>
    /// <returns>The result that the transaction would have as a command, or only <paramref name="since"/> if the earlier answer is still valid.</returns>
    public WriteResult Query(Transaction transaction, Revision? since)
    {
        ArgumentNullException.ThrowIfNull(transaction);
        Invariant.Check(transaction.IsReadOnly, "a query changes nothing");
        return since is { } seen && !WasTouched(transaction, seen) ? new WriteResult(WriteStatus.Applied, seen)
            : HasTooLargeRange(transaction) ? new WriteResult(WriteStatus.RangeTooLarge, Revision.None)
            : Run(transaction);
    }

    /// <summary>Whether a key that the transaction reads may have changed after a revision, even if it has since changed back.</summary>
    private bool WasTouched(Transaction transaction, Revision since)
    {
        var history = _history.Current;
        if (Revision == since)
        {
            return false;
        }

        if (since < history.Compacted || since > Revision)
        {
            return true;
        }

        var changes = new KeyLocks();
        var cursor = history.Start();
        cursor.SkipChunksBelow(since.Next);
        while (cursor.MoveNext())
        {
            if (cursor.Current.Revision > since)
            {
                changes.AddChange(cursor.Current.StoreKey);
            }
        }

        return changes.Blocks(transaction);
    }
}
