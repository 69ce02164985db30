using OrleansStore.Storage.Encryption;
using OrleansStore.Storage.Files;
using OrleansStore.Storage.Folders;
using OrleansStore.Storage.Log;
using OrleansStore.Storage.Testing;

namespace OrleansStore.Storage.Tests.Contract;

/// <summary>Opens storage on a real disk.</summary>
internal static class FileProcess
{
    public static async Task<StorageProcess> StartAsync(string path, MasterKeys? keys = null)
    {
        var folder = await DataFolder.OpenAsync(new LocalFileSystem(), path);
        try
        {
            await folder.UnlockAsync(keys, TimeProvider.System);
        }
        catch
        {
            await folder.DisposeAsync();
            throw;
        }

        if (folder.Identity is null)
        {
            await folder.InitializeAsync(StorageHost.Identity);
        }

        var completions = new AwaitedCompletions();
        var thread = new DedicatedThreadScheduler("log of the contract");
        var options = new StorageOptions { MaxBatchBytes = 64 << 10, CopyBudgetBytes = 4096, MinReserveBytes = 0, ReservePercent = 0 };
        var storage = await FileReplicaStorage.OpenAsync(folder, options, thread, TimeProvider.System, completions);
        return new StorageProcess(storage, completions, async () =>
        {
            await storage.DisposeAsync();
            await folder.DisposeAsync();
            thread.Dispose();
        });
    }
}
