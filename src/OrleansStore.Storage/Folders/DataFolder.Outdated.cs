using System.Globalization;
using OrleansStore.Storage.Files;

namespace OrleansStore.Storage.Folders;

/// <content>Measures and deletes set-aside data, which takes up space that the active data may need.</content>
public sealed partial class DataFolder
{
    /// <summary>Measures the total size of all set-aside data, including data set aside by earlier runs.</summary>
    /// <returns>The size in bytes.</returns>
    /// <exception cref="IOException">An IO operation failed.</exception>
    public async ValueTask<long> MeasureAsideAsync()
    {
        var sum = 0L;
        await foreach (var path in ListOutdatedAsync())
        {
            await using var file = await _files.OpenAsync(path, FileOpenMode.Read);
            sum += await file.GetLengthAsync();
        }

        return sum;
    }

    /// <summary>Deletes all set-aside data. If a crash interrupts the deletion, the next call finishes it.</summary>
    /// <returns>Whether there was anything to delete.</returns>
    /// <exception cref="IOException">An IO operation failed.</exception>
    public async ValueTask<bool> RemoveAsideAsync()
    {
        var isAny = false;
        await foreach (var path in ListOutdatedAsync())
        {
            await _files.DeleteAsync(path);
            isAny = true;
        }

        foreach (var name in await _files.ListAsync(Path))
        {
            if (!IsOutdated(name, out var own) || own is not (LogName or SnapshotsName))
            {
                continue;
            }

            var folder = FilePath.Join(Path, name);
            foreach (var bucket in await _files.ListAsync(folder))
            {
                await _files.DeleteDirectoryAsync(FilePath.Join(folder, bucket));
            }

            await _files.DeleteDirectoryAsync(folder);
            isAny = true;
        }

        return isAny;
    }

    /// <summary>Lists the files that were set aside.</summary>
    private async IAsyncEnumerable<string> ListOutdatedAsync()
    {
        foreach (var name in await _files.ListAsync(Path))
        {
            var path = FilePath.Join(Path, name);
            if (!IsOutdated(name, out var own))
            {
                continue;
            }

            if (own is not (LogName or SnapshotsName))
            {
                yield return path;
                continue;
            }

            foreach (var child in await _files.ListAsync(path))
            {
                // The log folder contains files, while the snapshot folder contains a subfolder for each bucket.
                var inner = FilePath.Join(path, child);
                if (own == LogName)
                {
                    yield return inner;
                    continue;
                }

                foreach (var file in await _files.ListAsync(inner))
                {
                    yield return FilePath.Join(inner, file);
                }
            }
        }
    }

    private static bool IsOutdated(string name, out string own)
    {
        var dot = name.LastIndexOf('.');
        own = dot < 0 ? string.Empty : name[..dot];
        return dot >= 0 && own is LogName or SnapshotsName or StoreFile.Name or FormationName or "history.bin"
            && ulong.TryParse(name.AsSpan(dot + 1), NumberStyles.None, CultureInfo.InvariantCulture, out _);
    }
}
