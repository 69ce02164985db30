using OrleansStore.Buckets.Replicas.LocalState;
using OrleansStore.Consensus;

namespace OrleansStore.Buckets.Replicas.Tables;

/// <summary>While the disk is slow, reads what new entries need in the background, and holds back their apply until then.</summary>
/// <remarks>The reads begin when an entry is appended, so they overlap its replication. Heartbeats and acknowledgements do not wait for them.</remarks>
internal sealed class Prefetcher(RaftCore core, AppliedState applied, BackgroundReads reads)
{
    private const int MaxRunning = 16;

    // Blocks that are read further ahead might leave the cache before they are used.
    private const ulong MaxEntriesAhead = 128;

    private readonly List<LogIndex> _running = [];
    private LogIndex _examined;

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
            _examined = _examined.Next;
            Examine(core.Entries(_examined, _examined).Span[0]);
        }

        return _running.Count == 0 ? _examined : Max(new LogIndex(_running.Min().Value - 1), _urgent);
    }

    private static LogIndex Min(LogIndex left, LogIndex right) => left < right ? left : right;

    private static LogIndex Max(LogIndex left, LogIndex right) => left > right ? left : right;

    private void Examine(in Entry entry)
    {
        if (entry.Type == EntryType.Normal && applied.State.PrepareRehearsal(entry.Data) is { } rehearsal)
        {
            var index = entry.Index;
            _running.Add(index);
            reads.Start(applied.State, rehearsal, () => _running.Remove(index));
        }
    }
}
