using System.Collections.Immutable;
using OrleansStore.Tables;

namespace OrleansStore.Buckets.History;

/// <summary>Keeps the changes that the size limits push out of a history early, until the watches have had time to read them.</summary>
/// <remarks>
/// One write can be larger than the whole history. Without this buffer it would end every watch of its bucket. The buffer is not replicated, is not part
/// of snapshots and exists only while the replica is watched, so only watches may read it.
/// </remarks>
internal sealed class EvictedChanges
{
    /// <summary>How long after a change it is kept.</summary>
    public static readonly TimeSpan Lifetime = TimeSpan.FromSeconds(30);

    /// <summary>The most bytes of new records. Previous records do not count: they were in memory already, and one revision can delete any amount.</summary>
    public const long MaxBytes = 32 * 1024 * 1024;

    // A stored revision above this multiple of the tables' load limit is not loaded. Referring to every one would keep merged tables on disk.
    private const int LoadedFactor = 16;

    private readonly HistoryLog _log = new();
    private WallTime _keptFrom;
    private long _maxMemoryBytes = long.MaxValue;

    /// <param name="compacted">The last revision that the history has dropped so far.</param>
    public EvictedChanges(Revision compacted) => _log.RestoreCompacted(compacted);

    /// <summary>The changes that directly precede those of the history.</summary>
    public HistoryView Current => _log.Current;

    /// <inheritdoc cref="HistoryLog.LastRuns"/>
    public ImmutableArray<ChangeRun> LastRuns => _log.LastRuns;

    public void Add(ChangeEvent change) => _log.Append(change);

    /// <summary>Adds a revision from tables. It is not read if it has expired already.</summary>
    public void Add(RevisionSummary revision, ITableSet tables)
    {
        if (revision.Time < _keptFrom)
        {
            _log.DropAll(revision.Revision);
            return;
        }

        var run = new ChangeRun(tables, skip => HistoryEntries.ReadEvents(tables, revision.Revision, skip)) { Count = revision.Count, Bytes = revision.Bytes };
        var isLarge = revision.Bytes > LoadedFactor * tables.LoadBytes;
        foreach (var change in isLarge ? [ChangeEvent.Of(run, revision.Revision, revision.Time)] : run.Read())
        {
            Add(change);
        }

        _log.TrimMemory(_keptFrom, MaxBytes, _maxMemoryBytes);
    }

    /// <param name="now">The time.</param>
    /// <param name="maxTotalBytes">A limit that includes the previous records, for a bucket that loads them from tables.</param>
    public void Trim(WallTime now, long maxTotalBytes = long.MaxValue)
    {
        (_keptFrom, _maxMemoryBytes) = (now + -Lifetime, maxTotalBytes);
        _log.TrimMemory(_keptFrom, MaxBytes, maxTotalBytes);
    }

    /// <summary>Applies the limit on memory again. Call this after each revision, because one turn can apply any number of commands.</summary>
    public void Trim() => _log.TrimMemory(_keptFrom, long.MaxValue, _maxMemoryBytes);
}
