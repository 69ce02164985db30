using System.Security.Cryptography;
using System.Text;

namespace OrleansStore.Backup.Hosting;

/// <summary>Lets one process at a time write or delete the backups of a target. Other targets do not wait for it.</summary>
/// <remarks>
/// Two servers may know one place under different names, or mount it at different paths. So a runner locks both the name and the location. All these locks
/// are in one bucket, so their fencing tokens order the backups of a target.
/// </remarks>
/// <param name="environment">The dependencies of the backups.</param>
/// <param name="name">The name of the target.</param>
/// <param name="location">Its folder or bucket.</param>
internal sealed class TargetLock(BackupEnvironment environment, string name, string location)
{
    private static readonly TimeSpan LongWait = TimeSpan.FromMinutes(10);

    private readonly string _nameLock = $"{{{RunnerLock.Name}}}/name/{name}";
    private readonly string _locationLock =
        $"{{{RunnerLock.Name}}}/location/{Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(location)), 0, sizeof(ulong))}";

    /// <summary>Runs work under the lock, so that this store prunes nothing in the target meanwhile.</summary>
    public async Task RunAsync(Func<RunnerLock, CancellationToken, Task> work, CancellationToken cancellationToken)
    {
        if (!await TryRunAsync(LongWait, work, cancellationToken))
        {
            throw new StoreException(
                ErrorCode.LockHeld, $"Another operation has locked the backup target {name} for {Durations.Format(LongWait)}. Try again when it has ended.");
        }
    }

    /// <summary>Waits until the present holder and those in the queue have ended. Returns false if that takes too long.</summary>
    public Task<bool> TryPassAsync(TimeSpan wait, CancellationToken cancellationToken) => TryRunAsync(wait, DoNothingAsync, cancellationToken);

    /// <summary>Runs work under the lock, as <see cref="RunnerLock.TryRunAsync"/> does.</summary>
    public async Task<bool> TryRunAsync(TimeSpan wait, Func<RunnerLock, CancellationToken, Task> work, CancellationToken cancellationToken)
    {
        var hasRun = false;
        await TryAsync(
            _nameLock,
            async (outer, token) => hasRun = await TryAsync(_locationLock, (inner, stop) => work(inner.Within(outer), stop), token),
            cancellationToken);
        return hasRun;

        Task<bool> TryAsync(string lockName, Func<RunnerLock, CancellationToken, Task> step, CancellationToken token) =>
            RunnerLock.TryRunAsync(environment.Store, environment.Time, environment.Random, lockName, wait, step, token);
    }

    private static Task DoNothingAsync(RunnerLock held, CancellationToken cancellationToken) => Task.CompletedTask;
}
