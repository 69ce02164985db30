using System.Collections.Concurrent;
using OrleansStore.Archive.Folders;
using OrleansStore.Archive.Manifests;

namespace OrleansStore.Archive.Pruning;

/// <summary>Remembers the summaries of one folder, so that the hourly pruning does not read thousands again. Safe for concurrent use.</summary>
/// <remarks>They lack the names of the keyspaces, which can be many.</remarks>
internal sealed class SummaryCache
{
    private const int ConcurrentReads = 16;

    private readonly ConcurrentDictionary<BackupId, BackupSummary> _known = new();

    public void Add(BackupSummary summary) => _known[summary.Id] = summary with { Keyspaces = [] };

    /// <summary>Returns the summaries that can be read among all backups of the folder, and forgets those of older ones that are gone.</summary>
    public async Task<Dictionary<BackupId, BackupSummary>> ReadAsync(StoreFolder folder, List<BackupId> backups, CancellationToken cancellationToken)
    {
        // The last backup of a day displaces the others, so it must still be readable.
        var newest = backups.LastOrDefault().Sequence;
        var lastOfDays = backups.GroupBy(static id => id.Time.Date).Select(static day => day.Last());
        foreach (var id in _known.Keys.Where(id => id.Sequence <= newest).Except(backups).Concat(lastOfDays))
        {
            _known.TryRemove(id, out _);
        }

        foreach (var batch in backups.Where(id => !_known.ContainsKey(id)).Chunk(ConcurrentReads))
        {
            (await Task.WhenAll(batch.Select(id => folder.TryReadSummaryAsync(id, cancellationToken)))).OfType<BackupSummary>().ToList().ForEach(Add);
        }

        return backups.Select(id => _known.GetValueOrDefault(id)).OfType<BackupSummary>().ToDictionary(static summary => summary.Id);
    }
}
