using OrleansStore.Archive.Folders;
using OrleansStore.Archive.Manifests;
using OrleansStore.Archive.Targets;

namespace OrleansStore.Archive.Pruning;

/// <summary>Runs a short step under the lock of the target, and throws unless the lock was held throughout.</summary>
internal delegate Task LockedStep(Func<CancellationToken, Task> step, CancellationToken cancellationToken);

/// <summary>Deletes backups, and the objects that no other backup needs. The design page lists the rules that make this safe.</summary>
/// <param name="folder">The folder of the store.</param>
/// <param name="locked">Runs the steps that need the lock. Backups go on between them.</param>
internal sealed class Pruner(StoreFolder folder, LockedStep locked)
{
    // A backup waits for at most one such batch.
    private const int DeletionsPerStep = 64;

    public SummaryCache Summaries { get; init; } = new();

    /// <summary>The interval of the schedule, if there is one.</summary>
    public TimeSpan? Every { get; init; }

    /// <summary>Whether the operator has confirmed that the gaps between the backups are real.</summary>
    public bool TrustsClock { get; init; }

    /// <summary>Whether only the backups of the default schedule expire.</summary>
    public bool OnlyAutomatic { get; init; }

    /// <summary>Returns whether the restore that wrote a pin may still be running.</summary>
    public Func<BackupId, CancellationToken, Task<bool>> IsPinHeldAsync { get; init; } = static (_, _) => Task.FromResult(true);

    /// <summary>Returns whether an unfinished restore needs a backup to continue.</summary>
    public Func<BackupId, bool> IsBeingRestored { get; init; } = static _ => false;

    /// <summary>Applies a retention. It always keeps rescues, and the newest, newest complete and newest verified backup.</summary>
    public async Task<PruneResult> PruneAsync(Retention retention, DateTimeOffset now, bool isDryRun, CancellationToken cancellationToken)
    {
        var listing = await ListAsync(cancellationToken);
        var regular = listing.Backups.FindAll(id => !id.IsRescue);
        var verified = await folder.ListIdsAsync(Area.Verified, cancellationToken);
        var damaged = listing.Damage.Keys.ToList();
        var intact = regular.Except(damaged).ToList();

        // A backup that lacks data never takes the place of one that has them. It keeps its own place too, because its other data can be restored.
        List<BackupId> flawed = [.. damaged, .. intact.Where(id => listing.Summaries.GetValueOrDefault(id) is not { IsPartial: false })];
        var selective = intact.Where(id => listing.Summaries.GetValueOrDefault(id)?.Excluded is not null);
        List<BackupId>[] lacking =
            [[], damaged, flawed, [.. flawed, .. selective], [.. flawed, .. listing.Damage.Values.SelectMany(static affected => affected)]];
        List<BackupId> doomed =
        [
            .. regular.Except(listing.Needed).Except(intact.Intersect(verified).TakeLast(1))
                .Except(lacking.SelectMany(each => retention.Select(regular, each, now).Concat(regular.Except(each).TakeLast(1)))),
        ];

        doomed.RemoveAll(id => OnlyAutomatic && listing.Summaries.GetValueOrDefault(id)?.IsAutomatic != true);
        var doubt = TrustsClock ? null : TimeGaps.Spare(doomed, regular, lacking, retention, Every, now);
        return (isDryRun ? new PruneResult(doomed, Objects: 0, Notes: []) : await DeleteAsync(listing, doomed, cancellationToken)) with { Doubt = doubt };
    }

    /// <summary>Deletes one backup.</summary>
    /// <exception cref="StoreException">It does not exist, or the next backup may reuse it, or a restore needs it.</exception>
    public async Task<PruneResult> DeleteAsync(BackupId id, CancellationToken cancellationToken)
    {
        var listing = await ListAsync(cancellationToken);
        return !listing.Backups.Contains(id) ? throw ManifestFiles.NotFound(id, folder.Location)
            : !listing.Needed.Contains(id) && await DeleteAsync(listing, [id], cancellationToken) is { Backups: [_] } result ? result
            : throw new StoreException(
                ErrorCode.Unsafe,
                $"Backup {id} was not deleted, because it is the newest one, or an unfinished run or restore uses it. "
                    + "Create another backup first, or end the restore.");
    }

    private async Task<Listing> ListAsync(CancellationToken cancellationToken)
    {
        List<BackupId> backups = [], needed = [];
        await locked(
            async token =>
            {
                // A run deletes its marker after it has written its manifest. With the markers first, one of the two is always seen.
                var markers = await folder.ListIdsAsync(Area.Runs, token);
                backups = await folder.ListIdsAsync(Area.Manifests, token);
                needed = await FindNeededAsync(backups, markers, token);
            },
            cancellationToken);
        var summaries = await Summaries.ReadAsync(folder, backups.FindAll(static id => !id.IsRescue), cancellationToken);
        return new Listing(backups, needed, summaries, await SharedDamage.ReadAsync(folder, summaries.Values, cancellationToken));
    }

    /// <summary>Returns the backups whose objects a run may be reusing, or that a restore reads. It deletes the pins of restores that have died.</summary>
    private async Task<List<BackupId>> FindNeededAsync(List<BackupId> backups, List<BackupId> markers, CancellationToken cancellationToken)
    {
        var newest = backups.LastOrDefault().Sequence;
        HashSet<string?> named = [];
        foreach (var run in markers.Where(run => run.Sequence > newest))
        {
            if (run.IsPin && !await IsPinHeldAsync(run, cancellationToken))
            {
                await folder.DeleteAsync($"{Area.Runs}/{run}", cancellationToken);
            }
            else
            {
                named.Add(await folder.ReadTextAsync($"{Area.Runs}/{run}", cancellationToken));
            }
        }

        return backups.FindAll(id => (!id.IsRescue && id.Sequence == newest) || named.Contains(id.ToString()) || IsBeingRestored(id));
    }

    private async Task<PruneResult> DeleteAsync(Listing before, List<BackupId> doomed, CancellationToken cancellationToken)
    {
        List<BackupId> deleted = [];
        foreach (var batch in doomed.Chunk(DeletionsPerStep))
        {
            await locked(
                async token =>
                {
                    // A restore may have begun since the list.
                    var unused = batch.Except(await FindNeededAsync(before.Backups, await folder.ListIdsAsync(Area.Runs, token), token)).ToList();
                    await Task.WhenAll(unused.Select(id => folder.DeleteAsync($"{Area.Manifests}/{id}", token)));
                    deleted.AddRange(unused);
                },
                cancellationToken);
        }

        // Every backup that exists now keeps its objects, including those that were made in the meantime.
        var listing = deleted.Count == 0 ? before : await ListAsync(cancellationToken);
        var (kept, newest) = (listing.Backups.ToHashSet(), listing.Backups.LastOrDefault().Sequence);
        var live = new LiveObjects(folder, listing.Summaries);
        foreach (var id in listing.Backups)
        {
            await live.AddAsync(id, cancellationToken);
        }

        var objects = await SweepAsync(Area.Chunks, (run, number) => !live.Contains(run, number))
            + await SweepAsync(Area.Blobs, (run, number) => !live.Contains(run, number));
        await SweepAsync(Area.Runs, (_, _) => true);
        await SweepAsync(Area.Manifests, (_, rest) => rest.EndsWith(FolderBackupTarget.PartialSuffix, StringComparison.Ordinal));
        await SweepAsync(Area.Verified, (run, _) => !kept.Contains(run));

        // A failed verification forces the next backup to be a full one, so its marker stays until that has happened.
        // It also stays while a kept backup may share the damage, or the next pruning would take that one for intact.
        await SweepAsync(Area.Damaged, (run, _) => !kept.Contains(run) && (run.IsRescue || run.Sequence < live.LastBase)
            && listing.Damage.GetValueOrDefault(run, []).Count == 0);
        return new PruneResult(deleted, objects, live.Notes);

        // Names are "area/run", "area/run/number", or one of them with the suffix of a partial file. Later runs and rescues may still be writing.
        Task<long> SweepAsync(string area, Func<BackupId, string, bool> isGarbage) => DeleteAllAsync(
            folder.ListAsync(area, cancellationToken).Where(name => name[(area.Length + 1)..].Split(['/', '.'], 2) is var parts
                && BackupId.TryParse(parts[0], out var run) && (run.IsRescue ? deleted.Contains(run) : run.Sequence <= newest)
                && isGarbage(run, parts.ElementAtOrDefault(1) ?? string.Empty)),
            cancellationToken);
    }

    // A restore of release 0.7 writes no pin. It holds the lock, and expects that nothing is deleted between its verification and its end.
    private async Task<long> DeleteAllAsync(IAsyncEnumerable<string> names, CancellationToken cancellationToken)
    {
        var count = 0L;
        await foreach (var batch in names.Chunk(DeletionsPerStep))
        {
            await locked(token => Task.WhenAll(batch.Select(name => folder.DeleteAsync(name, token))), cancellationToken);
            count += batch.Length;
        }

        return count;
    }

    /// <param name="Backups">All backups, oldest first.</param>
    /// <param name="Needed">The backups that must stay, whatever the retention.</param>
    /// <param name="Summaries">The summaries that can be read, without those of rescues.</param>
    /// <param name="Damage">The backups that are marked as damaged, each with those that may share its damage.</param>
    private sealed record Listing(
        List<BackupId> Backups, List<BackupId> Needed, Dictionary<BackupId, BackupSummary> Summaries, Dictionary<BackupId, List<BackupId>> Damage);
}
