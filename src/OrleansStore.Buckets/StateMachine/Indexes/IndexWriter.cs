using OrleansStore.Buckets.Indexes;
using OrleansStore.Buckets.Records;
using OrleansStore.Indexes;

namespace OrleansStore.Buckets.StateMachine.Indexes;

/// <summary>Makes the records of indexes follow every change of a document or a schema, in the command that makes it. It cannot fail.</summary>
internal sealed class IndexWriter(IndexTable table, ClaimTable claims)
{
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
            // A build that has not reached the document has no entry to remove.
            foreach (var lost in change.Lost)
            {
                if (table.Remove(lost.Entry.Key) && lost.IsExclusive)
                {
                    claims.OnLost(change.Copy, lost.Entry, now);
                }
            }

            foreach (var gained in change.Gained)
            {
                Add(change.Copy, gained, now);
            }
        }
        else if (CollectionName.OfSchema(key) is { IsEmpty: false } name)
        {
            var state = table.FindState(name);
            var next = state.Follow(name, current.IsValid && TryParse(current.Value, out _) is { IsAdopted: true } schema ? schema : null, now);
            if (!ReferenceEquals(next, state))
            {
                table.PutState(name, next, now);
            }
        }
    }

    /// <summary>Adds an entry. If it is exclusive, <see cref="ClaimCheck"/> must have allowed it.</summary>
    public void Add(CollectionCopy copy, BuildEntry gained, WallTime now)
    {
        table.Put(gained.Entry.Key, default);
        if (gained.IsExclusive)
        {
            claims.OnGained(copy, gained.Entry, now);
        }
    }
}
