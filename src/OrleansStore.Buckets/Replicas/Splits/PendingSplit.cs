using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.Replicas.LocalState;
using OrleansStore.Consensus;
using OrleansStore.Placement.Hashing;

namespace OrleansStore.Buckets.Replicas.Splits;

/// <summary>Finds the first split in the log that is not applied yet, committed or not.</summary>
internal sealed class PendingSplit(RaftCore core, AppliedState applied)
{
    // The last entry that was examined. While its term is unchanged, so are all entries before it.
    private (LogIndex Index, Term? Term) _examined;

    /// <summary>The hashes of the bucket before that split; null if there is none.</summary>
    public HashRange? Range { get; private set; }

    public bool Exists => Range is not null && Index > applied.Index;

    /// <summary>The entry of the split, if it exists.</summary>
    public LogIndex Index => _examined.Index;

    /// <summary>Whether the split is committed, and is the next entry to apply.</summary>
    public bool IsDue => Exists && applied.Index.Next == Index && Index <= core.CommitIndex;

    /// <summary>Examines the new entries.</summary>
    public void Advance()
    {
        if (_examined.Index <= applied.Index || _examined.Index < core.FirstIndex || core.TermAt(_examined.Index) != _examined.Term)
        {
            (_examined, Range) = ((new LogIndex(Math.Max(applied.Index.Value, core.FirstIndex.Value - 1)), null), null);
        }

        while (Range is null && _examined.Index < core.LastEntry.Index)
        {
            var entry = core.Entries(_examined.Index.Next, _examined.Index.Next).Span[0];
            _examined = (entry.Index, entry.Term);
            Range = SplitCommand.IsIn(entry) ? ((SplitCommand)CommandCodec.Decode(entry.Data)).Range : null;
        }
    }
}
