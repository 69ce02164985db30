using OrleansStore.Archive.Folders;
using OrleansStore.Archive.Manifests;
using OrleansStore.Archive.Targets;

namespace OrleansStore.Archive.Reading;

/// <summary>Lists the backups in a target, and records the results of verifications there.</summary>
internal static class BackupCatalog
{
    /// <summary>The most backups that a list folds into periods. That is more than a week of backups that are 30 s apart.</summary>
    public const int MaxFolded = 25_000;

    private const int ConcurrentReads = 16;

    /// <summary>Lists the newest backups of all stores, newest first. It needs no key.</summary>
    /// <returns>At most <paramref name="limit"/> backups, and whether there are more.</returns>
    public static async Task<(List<ListedBackup> Backups, bool HasMore)> ListAsync(TargetCalls calls, int limit, CancellationToken cancellationToken)
    {
        var all = await ListIdsAsync(calls, cancellationToken);
        List<ListedBackup> backups = [];
        await DescribeAsync(all.Take(limit), backups, cancellationToken);
        return (backups, all.Count > limit);
    }

    /// <summary>As <see cref="ListAsync"/>, but a period of frequent backups counts as one. If it is cancelled, it returns those that it has read.</summary>
    public static async Task<(List<ListedBackup> Backups, bool HasMore)> ListPeriodsAsync(TargetCalls calls, int limit, CancellationToken cancellationToken)
    {
        // A long gap between two ids always begins a new row, so the ids alone show which backups are beyond the limit.
        var (all, rows) = (await ListIdsAsync(calls, cancellationToken), 1);
        var wanted = all.TakeWhile((each, i) => i == 0 || all[i - 1].Id.Time - each.Id.Time <= BackupPeriods.MaxInterval || ++rows <= limit)
            .Take(MaxFolded).ToList();
        var hasMore = wanted.Count < all.Count;
        List<ListedBackup> backups = [];
        try
        {
            await DescribeAsync(wanted, backups, cancellationToken);
        }
        catch (OperationCanceledException) when (backups.Count > 0)
        {
            hasMore = true;
        }

        var folded = BackupPeriods.Fold(backups);
        return ([.. folded.Take(limit)], hasMore || folded.Count > limit);
    }

    /// <summary>Describes a backup that is open.</summary>
    public static Task<ListedBackup> DescribeAsync(BackupReader reader, CancellationToken cancellationToken) =>
        AddMarkersAsync(reader.Folder, new(reader.Manifest.Summary.Id, reader.Folder.Store, reader.Manifest.Summary, null, null), cancellationToken);

    /// <summary>Verifies a backup, and records the result beside it. After damage, the next backup reuses nothing.</summary>
    /// <param name="folder">The folder that has the backup.</param>
    /// <param name="id">The backup.</param>
    /// <param name="time">The clock for the record.</param>
    /// <param name="progress">Receives the number of records that were checked, and their total.</param>
    /// <param name="cancellationToken">Cancels the verification.</param>
    /// <returns>A warning if the backup is intact but that could not be recorded, as in a target that is read-only. Otherwise null.</returns>
    public static async Task<string?> VerifyAsync(
        StoreFolder folder, BackupId id, TimeProvider time, Action<long, long> progress, CancellationToken cancellationToken)
    {
        string? current = null;
        try
        {
            var (reader, before) = (await BackupReader.OpenAsync(folder, id, cancellationToken), 0L);
            foreach (var keyspace in reader.Manifest.Keyspaces)
            {
                current = keyspace.Name;
                await reader.VerifyAsync([keyspace], done => progress(before + done, reader.Manifest.Summary.Records), cancellationToken);
                before += keyspace.Buckets.Sum(static bucket => bucket.Records);
            }
        }
        catch (StoreException damage) when (damage.Code == ErrorCode.BackupDamaged)
        {
            if (!await folder.ExistsAsync($"{Area.Manifests}/{id}", cancellationToken))
            {
                // It was pruned during the verification.
                throw ManifestFiles.NotFound(id, folder.Location);
            }

            await RecordDamageAsync(folder, id, DamageMarker.Of(damage, current), cancellationToken);
            throw;
        }

        try
        {
            await folder.WriteTextAsync($"{Area.Verified}/{id}", new WallTime(time.GetUtcNow().ToUnixTimeMilliseconds()).ToString(), cancellationToken);
            await folder.DeleteAsync($"{Area.Damaged}/{id}", cancellationToken);
            return null;
        }
        catch (StoreException failure)
        {
            return $"The backup is intact, but this could not be recorded. {failure.Message}";
        }
    }

    /// <summary>Marks a backup as damaged, which the metrics report.</summary>
    /// <exception cref="StoreException"><see cref="ErrorCode.BackupDamaged"/>: the target failed. The message names both errors.</exception>
    public static async Task RecordDamageAsync(StoreFolder folder, BackupId id, DamageMarker damage, CancellationToken cancellationToken)
    {
        try
        {
            await damage.WriteAsync(folder, id, cancellationToken);
            await folder.DeleteAsync($"{Area.Verified}/{id}", cancellationToken);
        }
        catch (StoreException failure)
        {
            // The damage matters more than the failure of the target.
            throw new StoreException(ErrorCode.BackupDamaged, $"{damage.Message} This could not be recorded. {failure.Message}", innerException: failure);
        }
    }

    /// <summary>Describes a backup, and reads its verification if it may have a marker. Returns null if it has been pruned.</summary>
    public static async Task<ListedBackup?> DescribeAsync(StoreFolder folder, BackupId id, bool hasMarker, CancellationToken cancellationToken)
    {
        try
        {
            var backup = new ListedBackup(id, folder.Store, await folder.ReadSummaryAsync(id, cancellationToken), Verified: null, Damage: null);
            return hasMarker ? await AddMarkersAsync(folder, backup, cancellationToken) : backup;
        }
        catch (StoreException failure) when (ManifestFiles.IsUnreadable(failure))
        {
            // A backup that is not found was pruned after it was listed.
            return failure.Code == ErrorCode.NotFound ? null : new ListedBackup(id, folder.Store, Summary: null, Verified: null, failure.Message);
        }
    }

    private static async Task<List<(StoreFolder Folder, BackupId Id, bool HasMarker)>> ListIdsAsync(TargetCalls calls, CancellationToken cancellationToken)
    {
        List<(StoreFolder Folder, BackupId Id, bool HasMarker)> all = [];
        foreach (var folder in await StoreFolder.ListAllAsync(calls, keys: null, cancellationToken))
        {
            HashSet<BackupId> marked =
                [.. await folder.ListIdsAsync(Area.Verified, cancellationToken), .. await folder.ListIdsAsync(Area.Damaged, cancellationToken)];
            all.AddRange((await folder.ListIdsAsync(Area.Manifests, cancellationToken)).Select(id => (folder, id, marked.Contains(id))));
        }

        return [.. all.OrderByDescending(each => (each.Id.UnixSeconds, each.Id.Sequence))];
    }

    private static async Task DescribeAsync(
        IEnumerable<(StoreFolder Folder, BackupId Id, bool HasMarker)> ids, List<ListedBackup> backups, CancellationToken cancellationToken)
    {
        foreach (var batch in ids.Chunk(ConcurrentReads))
        {
            var described = await Task.WhenAll(batch.Select(each => DescribeAsync(each.Folder, each.Id, each.HasMarker, cancellationToken)));
            backups.AddRange(described.OfType<ListedBackup>());
        }
    }

    private static async Task<ListedBackup> AddMarkersAsync(StoreFolder folder, ListedBackup backup, CancellationToken cancellationToken)
    {
        var damage = await DamageMarker.ReadAsync(folder, backup.Id, cancellationToken);
        backup = backup with { Damage = damage?.Message, DamagedKeyspaces = damage?.Keyspaces };
        try
        {
            var verified = await folder.ReadTextAsync($"{Area.Verified}/{backup.Id}", cancellationToken);
            return backup with { Verified = WallTime.TryParse(verified ?? "", out var time) ? time : null };
        }
        catch (StoreException unreadable) when (StoreFolder.IsUnusable(unreadable))
        {
            // Only the time of the verification is lost.
            return backup;
        }
    }
}
