using OrleansStore.Buckets.Indexes;
using OrleansStore.Buckets.Records;
using OrleansStore.Indexes;

namespace OrleansStore.Buckets.StateMachine.Indexes;

/// <summary>Makes the records of indexes follow every change of a document or a schema, in the command that makes it. It cannot fail.</summary>
/// <param name="table">The records of indexes.</param>
/// <param name="claims">The claims.</param>
/// <param name="boundsWork">Returns whether the feature level limits the entries that a command removes.</param>
/// <param name="isOverrun">Returns whether the changes of all buckets exceed their budget. It affects no result.</param>
internal sealed class IndexWriter(IndexTable table, ClaimTable claims, Func<bool> boundsWork, Func<bool> isOverrun)
{
    // A sweep needs memory for each document, and makes the next flush read all entries, so it pays off only for documents with many.
    private const int MinSweptEntries = 32;

    // The work of the running command, in the unit of DocumentChange.Work. It is equal on all replicas.
    private long _work;

    /// <summary>Whether the command has done so much that it must leave the removal of further documents to later commands.</summary>
    public bool IsExhausted => boundsWork() && _work >= IndexLimits.MaxStepWork;

    /// <summary>Reads a schema record. Returns null, and perhaps a reason, if buckets have nothing to enforce for it.</summary>
    public static CollectionSchema? TryParse(ReadOnlyMemory<byte> value, out string? problem)
    {
        try
        {
            problem = null;
            return CollectionSchema.Parse(value);
        }
        catch (StoreException invalid)
        {
            problem = invalid.Message;
            return null;
        }
    }

    /// <summary>Follows the change of a key.</summary>
    /// <param name="previous">The record before; not valid if there was none.</param>
    /// <param name="current">The record now; not valid if it was removed.</param>
    /// <param name="now">The applied time.</param>
    public void Follow(PackedRecord previous, PackedRecord current, WallTime now)
    {
        var key = new StoreKey(NamespaceId.Default, (current.IsValid ? current : previous).Key);
        if (table.Compare(key, IndexTable.ValueOf(previous), IndexTable.ValueOf(current), isApplied: true) is { } change)
        {
            RemoveLost(change, isRemoved: !current.IsValid, now);
            _work += change.Work;
            foreach (var gained in change.Gained)
            {
                Add(change.Copy, gained, now);
            }
        }
        else if (CollectionName.OfSchema(key) is { IsEmpty: false } name)
        {
            var state = table.FindState(name);
            var schema = current.IsValid ? TryParse(current.Value, out _) : null;
            var next = state.Follow(name, schema is { IsAdopted: true } ? schema : null, now, readsUnits: boundsWork());
            if (!ReferenceEquals(next, state))
            {
                table.PutState(name, next, now);
            }
        }
    }

    /// <summary>Whether a key is that of a document whose collection has indexes.</summary>
    public bool IsIndexed(StoreKey key) =>
        IndexTable.MayConcern(key.Namespace, key.Bytes.Span) && table.FindCopy(CollectionName.OfDocument(key)) is { Builds.IsEmpty: false };

    /// <summary>Returns the <see cref="DocumentChange.Work"/> that counts against the limit of a command if it removes a record.</summary>
    public long WorkOfRemoval(PackedRecord record) => boundsWork() && new StoreKey(record.Namespace, record.Key) is var key && IsIndexed(key)
        ? table.Compare(key, record.Value, after: null, isApplied: false)!.Work
        : 0;

    public void EndCommand()
    {
        table.CompleteSweep();
        _work = 0;
    }

    /// <summary>Adds an entry. If it is exclusive, <see cref="ClaimCheck"/> must have allowed it.</summary>
    public void Add(CollectionCopy copy, BuildEntry gained, WallTime now)
    {
        table.CompleteSweep();
        table.Put(gained.Entry.Key, default);
        if (gained.IsExclusive)
        {
            claims.OnGained(copy, gained.Entry, now);
        }
    }

    private void RemoveLost(DocumentChange change, bool isRemoved, WallTime now)
    {
        // The choice changes no result. It bounds the memory of the commands that cannot be divided, which include all those of level 9.
        var sweeps = isRemoved && change.Lost.Count >= MinSweptEntries && (_work >= IndexLimits.MaxStepWork || (!boundsWork() && isOverrun()));
        if (sweeps)
        {
            table.BeginSweep(change.Copy, change.Key);
        }

        // A build that has not reached the document has no entry to remove.
        foreach (var lost in change.Lost)
        {
            if ((sweeps ? table.Sweep(lost.Entry.Key) : table.Remove(lost.Entry.Key)) && lost.IsExclusive)
            {
                claims.OnLost(change.Copy, lost.Entry, now);
            }
        }
    }
}
