using OrleansStore.Archive.Folders;
using OrleansStore.Archive.Manifests;
using OrleansStore.Backup.Operations;

namespace OrleansStore.Backup.Hosting;

/// <summary>Protects one backup from pruning while it is restored, without stopping other backups.</summary>
/// <remarks>The pin is a marker in the target, which the pruners of all releases honor. A lock of its own shows that its restore is alive.</remarks>
internal static class BackupPin
{
    public static Task<bool> IsHeldAsync(BackupService service, BackupId pin, CancellationToken cancellationToken) =>
        RunnerLock.MayBeHeldAsync(service.Store, LockOf(pin), cancellationToken);

    /// <summary>Runs work while no pruner deletes a backup of this store or its objects.</summary>
    public static async Task RunAsync(
        BackupService service, string target, StoreFolder folder, BackupId backup, RunningOperation operation, Func<CancellationToken, Task> work,
        CancellationToken stopping)
    {
        var (pin, isPinned) = (BackupId.ForPin(folder.Store, service.Time.GetUtcNow(), service.Random.NextUInt64()), false);
        var name = $"{Area.Runs}/{pin}";
        await RunnerLock.TryRunAsync(service.Store, service.Time, service.Random, LockOf(pin), TimeSpan.Zero, RunPinnedAsync, stopping);

        // A store or a target that takes no writes gets no backups either, so the restore may hold their lock.
        await (isPinned ? Task.CompletedTask : service.LockOf(target).RunAsync((_, token) => work(token), stopping));

        async Task RunPinnedAsync(RunnerLock held, CancellationToken token)
        {
            isPinned = held.IsHeld && await TryAsync(() => folder.WriteTextAsync(name, backup.ToString(), token), "Backups wait for this restore.");
            if (!isPinned)
            {
                return;
            }

            // Pruners look for pins and delete manifests under this lock. A manifest that exists afterwards therefore stays.
            await service.LockOf(target).RunAsync(static (_, _) => Task.CompletedTask, token);
            if (!await folder.ExistsAsync($"{Area.Manifests}/{backup}", token))
            {
                throw ManifestFiles.NotFound(backup, folder.Location);
            }

            // After a failure, the next pruning removes the pin.
            await work(token);
            await TryAsync(() => folder.DeleteAsync(name, token), "The next pruning removes the marker of this restore.");
        }

        async Task<bool> TryAsync(Func<Task> call, string consequence)
        {
            try
            {
                await call();
                return true;
            }
            catch (StoreException failure)
            {
                operation.AddNote($"{consequence} {failure.Message}");
                return false;
            }
        }
    }

    private static string LockOf(BackupId pin) => $"{RunnerLock.Name}/restore-{pin.Sequence}";
}
