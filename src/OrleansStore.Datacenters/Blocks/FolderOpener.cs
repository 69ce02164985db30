using System.Collections.Immutable;
using Microsoft.Extensions.Logging;
using OrleansStore.Files.Copies;
using OrleansStore.Files.Disks;
using OrleansStore.Service.Work;

namespace OrleansStore.Datacenters.Blocks;

/// <summary>Opens folders as disks, and keeps trying those that cannot be used yet. Only its properties are safe for concurrent use.</summary>
/// <remarks>An unmounted volume leaves an empty folder. So a folder becomes a new disk only if no absent disk can belong there.</remarks>
/// <param name="environment">The dependencies of a disk.</param>
/// <param name="paths">The disks that the folders held.</param>
/// <param name="known">The disks of the silo.</param>
/// <param name="serveAsync">Takes over an open disk.</param>
/// <param name="stopping">Is cancelled when the process stops.</param>
internal sealed partial class FolderOpener(
    DiskEnvironment environment, DiskPaths paths, SiloDisks known, Func<IDisk, Task> serveAsync, CancellationToken stopping)
{
    private static readonly TimeSpan MinRetryDelay = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan MaxRetryDelay = TimeSpan.FromSeconds(3);

    private volatile ImmutableList<Pending> _pending = [];

    /// <summary>Why folders are not in use, with one text for each.</summary>
    public IEnumerable<string> Problems => _pending.Select(static folder => folder.Problem).OfType<string>();

    /// <summary>Whether a folder is not open, so that its content is unknown.</summary>
    public bool HasPending => !_pending.IsEmpty;

    /// <summary>Opens a folder if that is possible without the records, and otherwise leaves it to <see cref="KeepTrying"/>.</summary>
    /// <param name="path">The folder.</param>
    /// <param name="isNew">Whether the folder is known not to be the mount point of an absent disk.</param>
    /// <param name="refusesMistakes">Whether to throw if the folder is in use, is a clone, or belongs to another store or release.</param>
    public async Task OpenAsync(string path, bool isNew, bool refusesMistakes)
    {
        var folder = new Pending(path, isNew);
        if (!await TryOpenAsync(folder, () => Task.FromResult(false), refusesMistakes))
        {
            _pending = _pending.Add(folder);
        }
    }

    /// <summary>Starts a worker that keeps trying until all folders are open.</summary>
    /// <param name="work">Its group.</param>
    /// <param name="newPath">A further folder, which is known not to be the mount point of an absent disk.</param>
    public void KeepTrying(WorkGroup work, string? newPath = null)
    {
        _pending = newPath is null ? _pending : _pending.Add(new Pending(newPath, isNew: true));
        work.Start("disk-folders", new Pacing(newPath is null ? MinRetryDelay : TimeSpan.Zero, MinRetryDelay, MaxRetryDelay), _ => RetryAsync());
    }

    [LoggerMessage(9212, LogLevel.Error, "{Problem}")]
    private static partial void LogProblem(ILogger logger, string problem);

    [LoggerMessage(9213, LogLevel.Information, "The folder {Folder} is now used for the blocks of files")]
    private static partial void LogOpened(ILogger logger, string folder);

    private static bool IsMistake(StoreException reason) =>
        reason.Code is ErrorCode.IdentityMismatch or ErrorCode.DataFolderInUse or ErrorCode.UnsupportedFormat;

    private static string AdviceFor(DiskId disk) => $"Mount its volume. If it is gone for good, run `ostore disk lost {disk}` to make the folder a new disk.";

    private async Task<TimeSpan> RetryAsync()
    {
        foreach (var folder in _pending)
        {
            if (await TryOpenAsync(folder, () => MayBecomeNewDiskAsync(folder), refusesMistakes: false))
            {
                _pending = _pending.Remove(folder);
                LogOpened(environment.Logger, folder.Path);
            }
        }

        return _pending is [var first, ..]
            ? throw new IOException(first.Problem ?? $"The folder {first.Path} cannot be used until the disk records have been read.")
            : Worker.UntilWoken;
    }

    private async Task<bool> TryOpenAsync(Pending folder, Func<Task<bool>> mayCreateAsync, bool refusesMistakes)
    {
        try
        {
            if (!folder.IsNew && !await FolderDisk.ExistsAsync(folder.Path, environment, stopping) && !await mayCreateAsync())
            {
                return false;
            }

            var disk = await FolderDisk.OpenAsync(folder.Path, environment, stopping);
            await serveAsync(disk);
            await paths.RememberAsync(folder.Path, disk.Id);
            return true;
        }
        catch (Exception reason) when (reason is CorruptionException || (reason is StoreException refusal && !(refusesMistakes && IsMistake(refusal))))
        {
            Report(folder, reason.Message);
            return false;
        }
    }

    private async Task<bool> MayBecomeNewDiskAsync(Pending folder)
    {
        if (paths.Disks.TryGetValue(folder.Path, out var former))
        {
            if (!known.IsLost(former))
            {
                Report(folder, $"It held disk {former}, which is not there now. {AdviceFor(former)}");
            }

            return await known.TryRefreshAsync(former, stopping) && known.IsLost(former);
        }

        if (!await known.TryRefreshAsync(absent: null, stopping))
        {
            return false;
        }

        if (known.List().FindAll(disk => disk.Report is not { IsReachable: true } && !paths.Disks.Values.Contains(disk.Id)) is [var (absent, _), ..])
        {
            Report(folder, $"It holds no disk, and may be the mount point of disk {absent}, which is absent. {AdviceFor(absent)}");
            return false;
        }

        return true;
    }

    private void Report(Pending folder, string reason)
    {
        var problem = $"The folder {folder.Path} is not used for the blocks of files, and the silo keeps trying. {reason}";
        if (problem != folder.Problem)
        {
            folder.Problem = problem;
            LogProblem(environment.Logger, problem);
        }
    }

    private sealed class Pending(string path, bool isNew)
    {
        public string Path => path;

        public bool IsNew => isNew;

        public string? Problem { get; set; }
    }
}
