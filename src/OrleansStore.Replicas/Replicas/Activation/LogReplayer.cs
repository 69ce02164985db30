using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.StateMachine;
using OrleansStore.Consensus;
using OrleansStore.Consensus.Membership;
using OrleansStore.Diagnostics;
using OrleansStore.Service.Replicas.Resources;
using OrleansStore.Service.Replicas.Snapshots;
using OrleansStore.Service.Replicas.Tables;
using OrleansStore.Storage;

namespace OrleansStore.Service.Replicas.Activation;

/// <summary>Applies the committed entries of a stored log to the state of its snapshot, up to the first split. Safe for concurrent use.</summary>
/// <remarks>
/// After a start, every entry may need a read from the disk. In a turn, that would delay the heartbeats of other buckets. A long log is read in pages, and
/// its applied entries are not kept.
/// </remarks>
internal sealed class LogReplayer(SiloStorage storage, SnapshotLoader snapshots, TableBudget budget, TableThreads threads)
{
    // A database looks at all entries of the requested range.
    private const ulong MaxPageEntries = 4096;
    private const long MinPageBytes = 256 * 1024;

    /// <inheritdoc cref="TableBudget.LoadedLogBytes"/>
    public long MaxLoadedBytes => budget.LoadedLogBytes;

    /// <summary>Replays the log if the state has tables, or if storage has not loaded the log. The result has all entries that the replica needs.</summary>
    public Task<StoredReplica> RunAsync(StoredReplica stored) =>
        stored.Opened.State.UnreadLast is not null ? snapshots.RunInPiecesAsync(() => ReplayUnreadAsync(stored))
        : stored.State.HasTables ? threads.Work.CallBlockingAsync(() => ApplyAsync(stored, stored.Opened.State.Entries))
        : Task.FromResult(stored);

    private async Task<StoredReplica> ReplayUnreadAsync(StoredReplica stored)
    {
        // A log-only replica applies nothing here, and keeps the entries from its snapshot on. Other members get the older ones from storage.
        var (log, first, isHollow) = (stored.Opened.State, stored.Applied, stored.State.IsHollow);
        List<Entry> kept = [];
        for (var next = first > log.CompactedTo.Index ? first : log.CompactedTo.Index.Next; next <= log.LastIndex; next = kept[^1].Index.Next)
        {
            var page = await ReadAsync(stored.Opened.Log, next);
            kept.AddRange(page);
            if (!isHollow)
            {
                stored = await ApplyAsync(stored, page);
                kept.RemoveAll(entry => entry.Index < stored.Applied);
            }
        }

        var skippedBytes = Math.Max(0, log.SkippedBytes - kept.Sum(static entry => (long)entry.Data.Length));
        return stored with { Opened = stored.Opened with { State = log with { Entries = kept, UnreadLast = null, SkippedBytes = skippedBytes } } };
    }

    private async Task<IReadOnlyList<Entry>> ReadAsync(IReplicaLog log, LogIndex first) =>
        await log.ReadEntriesAsync(first, first + MaxPageEntries, Math.Max(MinPageBytes, MaxLoadedBytes), threads.Work.Stopping) is [_, ..] page
            ? page
            : throw MissingEntry(log, first);

    private StoreException MissingEntry(IReplicaLog log, LogIndex index) => storage.Failure
        ?? new StoreException(ErrorCode.WriterFenced, $"Entry {index} has left the log of bucket {log.Bucket} while it was being loaded.");

    /// <summary>Applies those of the entries that follow the state without a gap.</summary>
    private async Task<StoredReplica> ApplyAsync(StoredReplica stored, IReadOnlyList<Entry> entries)
    {
        var (state, applied, config, hasSpace) = (stored.State, stored.Applied, stored.Config, storage.Opened.Tables is not null);
        foreach (var entry in entries.SkipWhile(entry => entry.Index <= stored.Applied))
        {
            threads.Work.Stopping.ThrowIfCancellationRequested();
            if (entry.Index != applied.Next || entry.Index > stored.Opened.State.HardState.Commit || SplitCommand.IsIn(entry))
            {
                break;
            }

            if (hasSpace && state.FeatureLevel >= FeatureLevels.Tables && state.Tables.FlushableBytes > budget.ConversionBytes)
            {
                hasSpace = await snapshots.TryFlushAsync(stored.Opened.Log.Bucket, state);
            }

            state.Tables.IsOverrun = !hasSpace || budget.IsExceeded;
            if (entry.Type == EntryType.ConfigChange)
            {
                var error = ConfigChanger.TryApply(config, ConfigChange.Decode(entry.Data.Span), out var next);
                Invariant.Check(error == ConfigChangeError.None, $"a committed configuration change does not fit {config}: {error}");
                config = next;
            }
            else
            {
                state.Apply(entry.Data);
            }

            applied = entry.Index;
        }

        return stored with { Applied = applied, Config = config };
    }
}
