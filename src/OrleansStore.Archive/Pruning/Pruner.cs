using OrleansStore.Archive.Folders;
using OrleansStore.Archive.Manifests;
using OrleansStore.Archive.Targets;

namespace OrleansStore.Archive.Pruning;

/// <summary>Deletes backups, and the objects that no other backup needs. The design page lists the rules that make this safe.</summary>
/// <param name="folder">The folder of the store.</param>
/// <param name="confirmLock">Throws unless the caller has held the one-runner lock since before the call of this class.</param>
internal sealed class Pruner(StoreFolder folder, Func<CancellationToken, Task> confirmLock)
{
    private const int ConcurrentCalls = 16;

    /// <summary>Applies a retention. It always keeps rescues, and the newest, newest complete and newest verified backup.</summary>
    public async Task<PruneResult> PruneAsync(Retention retention, DateTimeOffset now, bool isDryRun, CancellationToken cancellationToken)
    {
        var listing = await ListAsync(cancellationToken);
        var regular = listing.Backups.FindAll(id => !id.IsRescue);
        var verified = await folder.ListIdsAsync(Area.Verified, cancellationToken);
        var damaged = listing.Damage.Keys.ToList();
        var intact = regular.Except(damaged).ToList();

        // A backup that lacks data never takes the place of one that has them.
        List<BackupId> flawed = [.. damaged], selective = [];
        foreach (var id in intact)
        {
            if (listing.Summaries.GetValueOrDefault(id) is not { IsPartial: false } summary)
            {
                flawed.Add(id);
            }
            else if (summary.Excluded is not null)
            {
                selective.Add(id);
            }
        }

        List<BackupId> doomed =
        [
            .. regular.Except(listing.Needed).Except(intact.Intersect(verified).TakeLast(1))
                .Except(KeptWithout(damaged)).Except(KeptWithout(flawed)).Except(KeptWithout([.. flawed, .. selective]))
                .Except(KeptWithout([.. flawed, .. listing.Damage.Values.SelectMany(static affected => affected)])),
        ];
        return isDryRun ? new PruneResult(doomed, Objects: 0, Notes: []) : await DeleteAsync(listing, doomed, cancellationToken);

        IEnumerable<BackupId> KeptWithout(List<BackupId> lacking) => retention.Select(regular, lacking, now).Concat(regular.Except(lacking).TakeLast(1));
    }

    /// <summary>Deletes one backup.</summary>
    /// <exception cref="StoreException">It does not exist, or the next backup may reuse it.</exception>
    public async Task<PruneResult> DeleteAsync(BackupId id, CancellationToken cancellationToken)
    {
        var listing = await ListAsync(cancellationToken);
        return !listing.Backups.Contains(id) ? throw ManifestFiles.NotFound(id, folder.Location)
            : listing.Needed.Contains(id) ? throw new StoreException(
                ErrorCode.Unsafe, $"Backup {id} was not deleted, because it is the newest one or an unfinished run uses it. Create another backup first.")
            : await DeleteAsync(listing, [id], cancellationToken);
    }

    private async Task<Listing> ListAsync(CancellationToken cancellationToken)
    {
        // A run deletes its marker after it has written its manifest. With the markers first, one of the two is always seen.
        Dictionary<BackupId, string?> parents = [];
        foreach (var run in await folder.ListIdsAsync(Area.Runs, cancellationToken))
        {
            parents[run] = await folder.ReadTextAsync($"{Area.Runs}/{run}", cancellationToken);
        }

        var backups = await folder.ListIdsAsync(Area.Manifests, cancellationToken);
        var newest = backups.LastOrDefault().Sequence;
        var reused = parents.Where(run => run.Key.Sequence > newest).Select(run => run.Value).ToHashSet(StringComparer.Ordinal);
        var listing = new Listing(backups, newest, backups.FindAll(id => !id.IsRescue && (id.Sequence == newest || reused.Contains(id.ToString()))));
        foreach (var batch in backups.Where(static id => !id.IsRescue).Chunk(ConcurrentCalls))
        {
            foreach (var summary in (await Task.WhenAll(batch.Select(id => folder.TryReadSummaryAsync(id, cancellationToken)))).OfType<BackupSummary>())
            {
                listing.Summaries.Add(summary.Id, summary);
            }
        }

        return listing with { Damage = await SharedDamage.ReadAsync(folder, listing.Summaries.Values, cancellationToken) };
    }

    private async Task<PruneResult> DeleteAsync(Listing listing, List<BackupId> doomed, CancellationToken cancellationToken)
    {
        var kept = listing.Backups.Except(doomed).ToList();
        var live = new LiveObjects(folder, listing.Summaries);
        foreach (var id in kept)
        {
            await live.AddAsync(id, cancellationToken);
        }

        await confirmLock(cancellationToken);
        await DeleteAllAsync(doomed.Select(static id => $"{Area.Manifests}/{id}").ToAsyncEnumerable(), cancellationToken);
        var objects = await SweepAsync(Area.Chunks, (run, number) => !live.Contains(run, number))
            + await SweepAsync(Area.Blobs, (run, number) => !live.Contains(run, number));
        await SweepAsync(Area.Runs, (_, _) => true);
        await SweepAsync(Area.Manifests, (_, rest) => rest.EndsWith(FolderBackupTarget.PartialSuffix, StringComparison.Ordinal));
        await SweepAsync(Area.Verified, (run, _) => !kept.Contains(run));

        // A failed verification forces the next backup to be a full one, so its marker stays until that has happened.
        // It also stays while a kept backup may share the damage, or the next pruning would take that one for intact.
        await SweepAsync(Area.Damaged, (run, _) => !kept.Contains(run) && (run.IsRescue || run.Sequence < live.LastBase)
            && !listing.Damage.GetValueOrDefault(run, []).Intersect(kept).Any());
        return new PruneResult(doomed, objects, live.Notes);

        // Names are "area/run", "area/run/number", or one of them with the suffix of a partial file. Later runs and rescues may still be writing.
        Task<long> SweepAsync(string area, Func<BackupId, string, bool> isGarbage) => DeleteAllAsync(
            folder.ListAsync(area, cancellationToken).Where(name => name[(area.Length + 1)..].Split(['/', '.'], 2) is var parts
                && BackupId.TryParse(parts[0], out var run) && (run.IsRescue ? doomed.Contains(run) : run.Sequence <= listing.Newest)
                && isGarbage(run, parts.ElementAtOrDefault(1) ?? string.Empty)),
            cancellationToken);
    }

    private async Task<long> DeleteAllAsync(IAsyncEnumerable<string> names, CancellationToken cancellationToken)
    {
        var count = 0L;
        await foreach (var batch in names.Chunk(ConcurrentCalls))
        {
            await Task.WhenAll(batch.Select(name => folder.DeleteAsync(name, cancellationToken)));
            count += batch.Length;
        }

        return count;
    }

    /// <param name="Backups">All backups, oldest first.</param>
    /// <param name="Newest">The sequence of the newest one, or 0.</param>
    /// <param name="Needed">The backups whose objects a run may be reusing.</param>
    private sealed record Listing(List<BackupId> Backups, ulong Newest, List<BackupId> Needed)
    {
        /// <summary>The summaries that can be read, without those of rescues.</summary>
        public Dictionary<BackupId, BackupSummary> Summaries { get; } = [];

        /// <summary>The backups that are marked as damaged, each with those that may share its damage.</summary>
        public Dictionary<BackupId, List<BackupId>> Damage { get; init; } = [];
    }
}
