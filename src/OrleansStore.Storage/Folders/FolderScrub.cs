using OrleansStore.Storage.Files;
using OrleansStore.Storage.Log;
using OrleansStore.Storage.Snapshots;
using OrleansStore.Storage.Tables;

namespace OrleansStore.Storage.Folders;

/// <summary>Verifies the files of an open storage as the next start and the next activations would. It changes nothing, and blocks no writer.</summary>
/// <param name="files">The files as they are stored.</param>
/// <param name="snapshotFiles">The same files, decrypted if the folder is encrypted.</param>
/// <param name="identity">The owner of the files.</param>
/// <param name="log">The log.</param>
/// <param name="snapshots">The snapshots.</param>
/// <param name="tables">The tables, if the file system supports them.</param>
internal sealed class FolderScrub(
    IFileSystem files, IFileSystem snapshotFiles, StoreIdentity identity, WriteAheadLog log, FileSnapshotStore snapshots, TableStore? tables)
{
    /// <summary>Reads every segment, and the newest snapshot of every bucket with its tables, once.</summary>
    /// <exception cref="CorruptionException">A segment or a snapshot is damaged or missing.</exception>
    /// <exception cref="IOException">The operating system failed.</exception>
    public async Task RunAsync(ScrubPace pace)
    {
        foreach (var (header, path, end) in log.ListSegments())
        {
            await CheckAsync(path, () => new(log.ListSegments()[0].Header.Number <= header.Number), file => VerifySegmentAsync(file, header.Number, end, pace));
        }

        foreach (var bucket in snapshots.ListBuckets())
        {
            if (snapshots.Newest(bucket) is { } snapshot)
            {
                var path = snapshots.PathOf(snapshot);
                await CheckAsync(path, () => IsNewestAsync(snapshot), _ => VerifySnapshotAsync(path, snapshot, pace));
            }
        }

        await (tables?.ScrubAsync(pace) ?? Task.CompletedTask);
    }

    private async ValueTask<bool> IsNewestAsync(SnapshotDescriptor snapshot) =>
        !await snapshots.IsReplacedAsync(snapshot) && snapshots.Newest(snapshot.Bucket) == snapshot;

    /// <summary>Verifies a file from the device. A failure does not count if the storage has dropped or replaced the file meanwhile.</summary>
    private async Task CheckAsync(string path, Func<ValueTask<bool>> isNeeded, Func<IFile, Task> verify)
    {
        try
        {
            await using var file = await files.OpenAsync(path, FileOpenMode.Read);
            file.DropCache();
            await verify(file);
        }
        catch (Exception failure) when (failure is CorruptionException or FileNotFoundException or DirectoryNotFoundException)
        {
            if (await isNeeded())
            {
                throw failure as CorruptionException ?? new CorruptionException(path, 0, "a file", "none");
            }
        }
    }

    private async Task VerifySegmentAsync(IFile file, ulong number, long end, ScrubPace pace)
    {
        var reader = new SegmentReader(file, Math.Min(end, await file.GetLengthAsync()), pace);
        var header = SegmentHeader.Read(file.Path, (await reader.ReadAsync(0, SegmentHeader.SizeBytes)).Span, identity, number);
        var scanned = await SegmentScan.WalkAsync(reader, header, static (in _, _) => { });
        if (scanned.Position != end)
        {
            throw new CorruptionException(file.Path, scanned.Position, $"valid batches up to offset {end}", "an invalid batch");
        }
    }

    private async Task VerifySnapshotAsync(string path, SnapshotDescriptor snapshot, ScrubPace pace)
    {
        await using var file = await snapshotFiles.OpenAsync(path, FileOpenMode.Read);
        await SnapshotVerification.VerifyAsync(file, identity.StoreId, snapshot, pace);
    }
}
