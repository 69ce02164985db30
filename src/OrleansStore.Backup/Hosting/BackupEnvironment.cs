using Microsoft.Extensions.Logging;
using OrleansStore.Archive.Writing;
using OrleansStore.Placement;
using OrleansStore.Service;
using OrleansStore.Service.Work;

namespace OrleansStore.Backup.Hosting;

/// <summary>The dependencies of the backups of one process.</summary>
/// <param name="Store">The default keyspace.</param>
/// <param name="CopyAsync">Takes a cut, and writes all buckets.</param>
/// <param name="Time">Clocks and timers.</param>
/// <param name="Random">The source of ids. It is safe for concurrent use.</param>
/// <param name="Scheduler">Runs the operations.</param>
/// <param name="Logger">The logger.</param>
/// <param name="Work">Runs the checks of the schedules.</param>
/// <param name="MaxResumedObjects">How many objects of failed runs a backup can reuse.</param>
/// <param name="ReadTopology">Returns the current topology.</param>
/// <param name="HasDataAsync">Returns whether any keyspace may have a record or a file.</param>
internal sealed record BackupEnvironment(
    IStoreService Store, Func<BackupWriter, CancellationToken, Task> CopyAsync, TimeProvider Time, IRandomSource Random, TaskScheduler Scheduler,
    ILogger Logger, WorkGroup Work, int MaxResumedObjects, Func<Topology> ReadTopology, Func<CancellationToken, Task<bool>> HasDataAsync);
