using OrleansStore.Diagnostics;
using OrleansStore.Files;
using OrleansStore.Files.Disks;
using OrleansStore.Files.Keeping;
using OrleansStore.Files.Sweeping;
using OrleansStore.Storage.Postgres;

namespace OrleansStore.Datacenters.Blocks;

/// <summary>Where a silo keeps the blocks of files.</summary>
public sealed record BlockOptions
{
    private const int MaxDirectories = 64;

    /// <summary>
    /// The folders that this silo uses as disks: at most 64, each on a device of its own. <c>{datacenter}</c> is replaced by the name of the datacenter.
    /// Without any, a datacenter on files keeps blocks in its data folder.
    /// </summary>
    public IReadOnlyList<string> Directories { get; init; } = [];

    /// <summary>
    /// How often each disk is compared with the block records. A copy that no record names lies aside for as long before it is deleted. Default 1 day.
    /// </summary>
    public TimeSpan SweepInterval
    {
        get => Upkeep.SweepInterval;
        init => Upkeep = Upkeep with { SweepInterval = value };
    }

    /// <summary>How often every copy is read and verified. Default 14 days.</summary>
    public TimeSpan ScrubInterval
    {
        get => Upkeep.ScrubInterval;
        init => Upkeep = Upkeep with { ScrubInterval = value };
    }

    /// <summary>The most that blocks may take in the database of a datacenter on PostgreSQL. Default 64 GB; 0 keeps new blocks out of it.</summary>
    public long DatabaseBytes { get; init; } = DatabaseDiskOptions.DefaultCapacityBytes;

    /// <summary>All times and rates of the sweep and the scrub.</summary>
    internal UpkeepOptions Upkeep { get; init; } = new();

    /// <summary>How long a disk may be unreachable before its copies are made anew on other disks. Default 10 minutes; from 10 seconds to 30 days.</summary>
    public TimeSpan AbsenceTime
    {
        get => Keeping.AbsenceTime;
        init => Keeping = Keeping with { AbsenceTime = value };
    }

    /// <summary>
    /// The time in which a block must be stored and recorded; a later attempt starts again. Copies that a failed write left behind can be swept after this
    /// time, and the blocks of a put whose server has died go to the trash after twice as long. Default 5 minutes; from 1 second to 1 hour.
    /// </summary>
    public TimeSpan CopyDeadline
    {
        get => Requests.CopyDeadline;
        init => (Requests, Keeping) = (Requests with { CopyDeadline = value, PutTimeToLive = 2 * value }, Keeping with { CopyDeadline = value });
    }

    /// <summary>All times and limits of collection and repair.</summary>
    internal KeepingOptions Keeping { get; init; } = new();

    /// <summary>The sizes and times of file requests.</summary>
    internal FileRequestOptions Requests { get; init; } = new();

    /// <summary>The memory for transfers, or null to derive it from the memory limit.</summary>
    internal long? PoolBytes { get; init; }

    /// <summary>Returns all errors, each with the offending values. The list is empty if the options are valid.</summary>
    internal IReadOnlyList<string> Validate()
    {
        List<string> errors = [.. Upkeep.Validate()];
        errors.Require(DatabaseBytes >= 0, $"The size for blocks in the database must not be negative, but is {DatabaseBytes}.");
        var isValid = Directories.All(static path => !string.IsNullOrWhiteSpace(path) && !path.Contains('\0', StringComparison.Ordinal));
        errors.Require(Directories.Count <= MaxDirectories, $"A silo can have at most {MaxDirectories} folders for blocks, not {Directories.Count}.");
        errors.Require(isValid, $"The name of a folder for blocks must not be empty or contain the character U+0000.");
        errors.Require(
            AbsenceTime >= TimeSpan.FromSeconds(10) && AbsenceTime <= TimeSpan.FromDays(30),
            $"The absence time of disks must be from 10 seconds to 30 days, not {Durations.Format(AbsenceTime)}.");
        errors.Require(
            CopyDeadline >= TimeSpan.FromSeconds(1) && CopyDeadline <= TimeSpan.FromHours(1),
            $"The deadline for copies of blocks must be from 1 second to 1 hour, not {Durations.Format(CopyDeadline)}.");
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
