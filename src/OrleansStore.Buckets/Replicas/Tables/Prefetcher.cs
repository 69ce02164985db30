using OrleansStore.Buckets.Records;
using OrleansStore.Buckets.Replicas.LocalState;
using OrleansStore.Buckets.StateMachine;
using OrleansStore.Buckets.Tables;
using OrleansStore.Consensus;

namespace OrleansStore.Buckets.Replicas.Tables;

/// <summary>While the disk is slow, reads what new entries need in the background, and holds back their apply until then.</summary>
/// <remarks>The reads begin when an entry is appended, so they overlap its replication. Heartbeats and acknowledgements do not wait for them.</remarks>
internal sealed class Prefetcher(RaftCore core, AppliedState applied, BackgroundReads reads)
{
    private const int MaxRunning = 16;

    // Blocks that are read further ahead might leave the cache before they are used.
    private const ulong MaxEntriesAhead = 128;

    // A switch of threads and a further turn cost about as much as a read, so entries that arrive together share them. A full window still uses all readers.
    private const int ReadsPerBatch = (int)MaxEntriesAhead / MaxRunning;

    // The first entry of each running batch.
    private readonly List<LogIndex> _running = [];
    private LogIndex _examined;

    // The finished lookups, by the index of their entry modulo the window. If that entry is replaced, its lookups are merely useless.
    private KeyLookups<ByKey>?[]? _finished;

    // The entries up to here are applied without waiting. A new activation must not show an older state than the last one.
    private LogIndex _urgent = core.CommitIndex;

    /// <summary>Lets the next flush apply the committed entries without reading ahead, even if that blocks.</summary>
    public void Hurry() => _urgent = core.CommitIndex;

    /// <summary>Starts the reads for new entries, and returns the last entry that may be applied now; null for no limit.</summary>
    public LogIndex? ReadAhead()
    {
        if (!applied.State.Tables.IsSlow || core.FirstIndex > applied.Index.Next)
        {
            return null;
        }

        var last = Min(core.LastEntry.Index, applied.Index + MaxEntriesAhead);
        _examined = Max(Min(_examined, last), Max(applied.Index, _urgent));
        while (_examined < last && _running.Count < MaxRunning)
        {
            if (ExamineBatch(last) is { } batch)
            {
                Start(batch);
            }
        }

        return _running.Count == 0 ? _examined : Max(new LogIndex(_running.Min().Value - 1), _urgent);
    }

    /// <summary>Applies a command with the records that were looked up for it.</summary>
    public ApplyResult Apply(in Entry entry)
    {
        var lookups = _finished is null ? null : Interlocked.Exchange(ref SlotOf(entry.Index), null);
        lookups?.Offer();
        var result = applied.State.Apply(entry.Data);
        lookups?.Withdraw();
        return result;
    }

    private static LogIndex Min(LogIndex left, LogIndex right) => left < right ? left : right;

    private static LogIndex Max(LogIndex left, LogIndex right) => left > right ? left : right;

    /// <summary>Examines entries until their reads fill a batch. Returns null if none needs a read.</summary>
    private List<(LogIndex Index, ReadPlan Plan)>? ExamineBatch(LogIndex last)
    {
        List<(LogIndex, ReadPlan)>? batch = null;
        for (var count = 0; _examined < last && count < ReadsPerBatch;)
        {
            _examined = _examined.Next;
            var entry = core.Entries(_examined, _examined).Span[0];
            var plan = entry.Type == EntryType.Normal ? applied.State.PlanReads(entry.Data) : default;
            if (plan.Read is null)
            {
                Finish(_examined, plan);
                continue;
            }

            (batch ??= []).Add((_examined, plan));
            count += plan.Count ?? ReadsPerBatch;
        }

        return batch;
    }

    private void Start(List<(LogIndex Index, ReadPlan Plan)> batch)
    {
        _running.Add(batch[0].Index);
        reads.Start(applied.State, () => batch.ForEach(static each => each.Plan.Read!()), () =>
        {
            _running.Remove(batch[0].Index);
            batch.ForEach(each => Finish(each.Index, each.Plan));
        });
    }

    private void Finish(LogIndex index, ReadPlan plan)
    {
        if (plan.Lookups is not null && index > applied.Index)
        {
            SlotOf(index) = plan.Lookups;
        }
    }

    private ref KeyLookups<ByKey>? SlotOf(LogIndex index) => ref (_finished ??= new KeyLookups<ByKey>?[MaxEntriesAhead])[index.Value % MaxEntriesAhead];
}
