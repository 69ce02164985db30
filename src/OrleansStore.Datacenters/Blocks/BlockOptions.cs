using OrleansStore.Diagnostics;
using OrleansStore.Files;
using OrleansStore.Storage.Postgres;

namespace OrleansStore.Datacenters.Blocks;

/// <summary>Where a silo keeps the blocks of files.</summary>
public sealed record BlockOptions
{
    private const int MaxDirectories = 64;

    /// <summary>
    /// The folders that this silo uses as disks: at most 64, each on a device of its own. <c>{datacenter}</c> is replaced by the name of the datacenter. Without
    /// any, a datacenter on files keeps blocks in its data folder.
    /// </summary>
    public IReadOnlyList<string> Directories { get; init; } = [];

    /// <summary>The sizes and times of file requests.</summary>
    internal FileRequestOptions Requests { get; init; } = new();

    /// <summary>The memory for transfers, or null to derive it from the memory limit.</summary>
    internal long? PoolBytes { get; init; }

    /// <summary>Returns all errors, each with the offending values. The list is empty if the options are valid.</summary>
    internal IReadOnlyList<string> Validate()
    {
        List<string> errors = [];
        var isValid = Directories.All(static path => !string.IsNullOrWhiteSpace(path) && !path.Contains('\0', StringComparison.Ordinal));
        errors.Require(Directories.Count <= MaxDirectories, $"A silo can have at most {MaxDirectories} folders for blocks, not {Directories.Count}.");
        errors.Require(isValid, $"The name of a folder for blocks must not be empty or contain the character U+0000.");
        foreach (var twice in (isValid ? Directories : []).GroupBy(Normalize).Where(static same => same.Count() > 1))
        {
            errors.Add($"The folder {twice.Key} is named twice for blocks. Name it once.");
        }

        return errors;
    }

    /// <summary>Returns the full paths of the folders.</summary>
    internal IEnumerable<string> ListPaths(string datacenter) =>
        Directories.Select(path => Normalize(path.Replace(PostgresConnectionText.DatacenterPlaceholder, datacenter, StringComparison.Ordinal)));

    private static string Normalize(string path) => Path.TrimEndingDirectorySeparator(Path.GetFullPath(path));
}
