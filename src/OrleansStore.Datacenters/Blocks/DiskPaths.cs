using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Microsoft.Extensions.Logging;
using OrleansStore.Files.Copies;
using OrleansStore.Files.Disks;
using OrleansStore.Storage.Files;

namespace OrleansStore.Datacenters.Blocks;

/// <summary>Remembers which disk each folder held, in the file <c>DISKS</c> of the data folder, as a JSON object. Calls must not overlap.</summary>
/// <remarks>If the file cannot be used, the disk records still protect every disk that has blocks. So its failures are only logged.</remarks>
/// <param name="files">The file system.</param>
/// <param name="folder">The data folder; null on PostgreSQL, where nothing is stored.</param>
/// <param name="logger">The logger.</param>
internal sealed partial class DiskPaths(IFileSystem files, string? folder, ILogger logger)
{
    private const string Name = "DISKS";
    private const int MaxBytes = 256 << 10;

    private readonly SortedDictionary<string, DiskId> _disks = new(StringComparer.Ordinal);

    public IReadOnlyDictionary<string, DiskId> Disks => _disks;

    public async Task LoadAsync()
    {
        try
        {
            if (folder is not null && await files.TryReadAsync(FilePath.Join(folder, Name), MaxBytes) is { } bytes)
            {
                using var document = JsonDocument.Parse(bytes);
                foreach (var entry in document.RootElement.EnumerateObject())
                {
                    _disks[entry.Name] = DiskId.TryParse(entry.Value.GetString(), out var disk) ? disk : throw new JsonException("A disk id is malformed.");
                }
            }
        }
        catch (Exception failure) when (failure is JsonException or InvalidOperationException || FolderAccess.IsFileError(failure))
        {
            LogUnusable(logger, folder, failure.Message);
        }
    }

    public async Task RememberAsync(string path, DiskId disk)
    {
        var displaced = _disks.GetValueOrDefault(path);
        if (displaced == disk)
        {
            return;
        }

        // If two volumes have swapped their mount points, the other one is now expected where this one was.
        if (_disks.FirstOrDefault(each => each.Value == disk).Key is { } former && _disks.Remove(former) && displaced != default)
        {
            _disks[former] = displaced;
        }

        _disks[path] = disk;
        try
        {
            var json = new JsonObject(_disks.Select(static each => KeyValuePair.Create(each.Key, (JsonNode?)each.Value.ToString())));
            await (folder is null ? default : files.ReplaceAsync(folder, Name, Encoding.UTF8.GetBytes(json.ToJsonString())));
        }
        catch (Exception failure) when (FolderAccess.IsFileError(failure))
        {
            LogUnusable(logger, folder, failure.Message);
        }
    }

    [LoggerMessage(9211, LogLevel.Warning, "The file DISKS in {Folder}, which lists the folders of the disks, cannot be used: {Reason}")]
    private static partial void LogUnusable(ILogger logger, string? folder, string reason);
}
