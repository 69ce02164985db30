using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.Replicas.LocalState;
using OrleansStore.Buckets.Splits;
using OrleansStore.Buckets.StateMachine;
using OrleansStore.Consensus;
using OrleansStore.Diagnostics;
using OrleansStore.Placement.Hashing;

namespace OrleansStore.Buckets.Replicas.Splits;

/// <summary>Stops the apply before a split until the driver has made the child durable. No later state of the parent can then outlive the child.</summary>
internal sealed class SplitBarrier(RaftCore core, AppliedState applied)
{
    // The last entry that was examined. While its term is unchanged, so are all entries before it.
    private (LogIndex Index, Term? Term) _examined;

    // The range of that entry, if it is a split that has not been applied.
    private HashRange? _pending;
    private (BucketState Source, BucketState Half)? _result;

    /// <summary>Whether the log holds a split that is not applied, committed or not.</summary>
    public bool IsPending => _pending is not null;

    /// <summary>The range of the bucket, if only the driver's work is missing to apply its split.</summary>
    public HashRange? Due => _result is null && applied.Index.Next == _examined.Index && _examined.Index <= core.CommitIndex ? _pending : null;

    /// <summary>Examines the new entries, and lowers the apply limit that the prefetcher has just set.</summary>
    public void Advance()
    {
        if (_examined.Index <= applied.Index || _examined.Index < core.FirstIndex || core.TermAt(_examined.Index) != _examined.Term)
        {
            (_examined, _pending) = ((new LogIndex(Math.Max(applied.Index.Value, core.FirstIndex.Value - 1)), null), null);
        }

        while (_pending is null && _examined.Index < core.LastEntry.Index)
        {
            var entry = core.Entries(_examined.Index.Next, _examined.Index.Next).Span[0];
            _examined = (entry.Index, entry.Term);
            _pending = SplitCommand.IsIn(entry) ? ((SplitCommand)CommandCodec.Decode(entry.Data)).Range : null;
        }

        if (_result?.Source != applied.State)
        {
            Release();
        }

        if (IsPending)
        {
            core.ApplyLimit = new LogIndex(Math.Min(core.ApplyLimit?.Value ?? ulong.MaxValue, _examined.Index.Value - (_result is null ? 1UL : 0)));
        }
    }

    /// <summary>Returns the work for a split that is <see cref="Due"/>. The caller must pin the tables of the state.</summary>
    public SplitOrder CreateOrder()
    {
        var (state, position) = (applied.State, new SnapshotMetadata(_examined.Index, _examined.Term!.Value, core.Config));
        return new SplitOrder(state, new StateSplit(state, Due!.Value), position, CreatesChild: !state.IsHollow || applied.IsWitness);
    }

    /// <summary>Takes over the parent's half. It is discarded if the state has been replaced meanwhile.</summary>
    public void Complete(SplitOrder order, BucketState half)
    {
        Release();
        _result = (order.Source, half);
    }

    /// <summary>Applies the split.</summary>
    public void Apply()
    {
        Invariant.Check(_result?.Source == applied.State, "a split is applied only with its result");
        applied.KeepHalf(_result!.Value.Half);
        _result = null;
    }

    public void Release()
    {
        _result?.Half.Tables.Release();
        _result = null;
    }
}
