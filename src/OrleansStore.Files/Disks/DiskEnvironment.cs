using Microsoft.Extensions.Logging;
using OrleansStore.Storage;
using OrleansStore.Storage.Files;

namespace OrleansStore.Files.Disks;

/// <summary>The dependencies of a disk. They are injected so that a simulated run can control all of them.</summary>
/// <param name="Store">The store to which the disk must belong.</param>
/// <param name="Files">The file system. It must not be the encrypting one, because frames have their own encryption.</param>
/// <param name="Time">Clocks and timers.</param>
/// <param name="Random">The source of the id of a new disk. It is used only while the disk is opened.</param>
/// <param name="Logger">The logger for operator messages.</param>
internal sealed record DiskEnvironment(StoreId Store, IFileSystem Files, TimeProvider Time, IRandomSource Random, ILogger Logger)
{
    /// <summary>Runs all file operations in a simulated run. If it is null, each disk starts threads of its own while it has work.</summary>
    public TaskScheduler? Scheduler { get; init; }

    /// <summary>Defines the reserve of the log. Blocks leave twice that much free, so that files never starve the log.</summary>
    public StorageOptions Storage { get; init; } = new();
}
