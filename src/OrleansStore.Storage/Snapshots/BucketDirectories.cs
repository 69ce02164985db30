using OrleansStore.Storage.Files;

namespace OrleansStore.Storage.Snapshots;

/// <summary>Creates the directory of a bucket for its first file, and removes it after its last one. Safe for concurrent use.</summary>
/// <remarks>The calls for one directory take turns, because syncing one that is gone would fail the storage.</remarks>
internal sealed class BucketDirectories(IFileSystem files, Func<string, ValueTask> sync)
{
    // Guards the fields below.
    private readonly Lock _gate = new();
    private readonly HashSet<string> _durable = [];
    private readonly Dictionary<string, Task> _lastCalls = [];

    /// <summary>Records that a directory exists durably.</summary>
    public void Add(string directory) => Locked(() => _durable.Add(directory));

    /// <summary>Runs a call that creates a file in a directory.</summary>
    public ValueTask<T> UseAsync<T>(string directory, Func<ValueTask<T>> create) => TakeTurnAsync(directory, async exists =>
    {
        if (!exists)
        {
            await files.CreateDirectoryAsync(directory);
            await sync(FilePath.Parent(directory));
            Add(directory);
        }

        return await create();
    });

    public async ValueTask SyncAsync(string directory) => await TakeTurnAsync(directory, async exists =>
    {
        await (exists ? sync(directory) : default);
        return exists;
    });

    /// <summary>Removes a directory if it is empty. A crash may bring it back, but not its files.</summary>
    public ValueTask<bool> TryRemoveAsync(string directory) => TakeTurnAsync(directory, async exists =>
    {
        if (!exists || (await files.ListAsync(directory)).Count > 0)
        {
            return false;
        }

        await sync(directory);
        await files.DeleteDirectoryAsync(directory);
        return Locked(() => _durable.Remove(directory));
    });

    private async ValueTask<T> TakeTurnAsync<T>(string directory, Func<bool, ValueTask<T>> call)
    {
        var turn = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        Task previous;
        lock (_gate)
        {
            (previous, _lastCalls[directory]) = (_lastCalls.GetValueOrDefault(directory, Task.CompletedTask), turn.Task);
        }

        try
        {
            await previous;
            return await call(Locked(() => _durable.Contains(directory)));
        }
        finally
        {
            Locked(() => _lastCalls[directory] == turn.Task && _lastCalls.Remove(directory));
            turn.SetResult();
        }
    }

    private bool Locked(Func<bool> access)
    {
        using var scope = _gate.EnterScope();
        return access();
    }
}
