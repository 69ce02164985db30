using OrleansStore.Archive.Manifests;
using OrleansStore.Archive.Pruning;
using OrleansStore.Backup.Operations;
using OrleansStore.Backup.Requests;
using OrleansStore.Backup.Rescues;
using OrleansStore.Backup.Restores;
using OrleansStore.Backup.Schedules;
using OrleansStore.Service.Pipeline;
using OrleansStore.Simulation.Cluster;
using OrleansStore.Verification;

namespace OrleansStore.Simulation.Workloads.Backups;

/// <summary>The commands of an operator for backups, each of which runs as an operation of one silo.</summary>
internal sealed class BackupChores(SimCluster cluster)
{
    public const string Target = "memory";

    // This keeps every backup of a run.
    private static readonly Retention Keep = new(24, 0, 0);

    private int _restores;

    /// <summary>The backups that have succeeded, and whose deletion was never requested.</summary>
    public List<(TimeSpan BegunAt, BackupId Id)> Taken { get; } = [];

    /// <summary>The keyspaces into which <see cref="SimBackups.Credits"/> was restored, each with its backup.</summary>
    public List<(string Keyspace, BackupId Id)> Restored { get; } = [];

    /// <summary>Whether the operator has ever tried to give up restores.</summary>
    public bool HasAborted { get; private set; }

    public async Task BackUpAsync()
    {
        var begunAt = cluster.World.Time;
        if (await PerformAsync(new CreateBackupRequest(null), cancels: cluster.IsHostile && cluster.World.Random.Next(6) == 0) is { } ended)
        {
            cluster.Reached(ended.Error is not null ? "backup failed" : cluster.IsHostile ? "backup under faults" : "backup after faults");
            if (ended.Error is null)
            {
                Taken.Add((begunAt, ended.Backup!.Value));
            }
        }
    }

    public Task IssueAnyAsync()
    {
        var random = cluster.World.Random;
        var id = Taken.Count == 0 ? (BackupId?)null : Taken[random.Next(Taken.Count)].Id;
        return (random.Next(10), id) switch
        {
            (0, { } backup) => VerifyAsync(backup),
            (1, { } backup) => DeleteAsync(backup),
            (2, { } backup) => cluster.Console.IssueAsync(new ReadBackupRequest(backup, null, SimBackups.Credits, default, 0)),
            ( < 6, { } backup) when _restores < 2 => RestoreAsync(backup),
            ( < 7, _) => PerformAsync(new RescueRequest(null, id, isDryRun: false)),
            (7, _) => PerformAsync(new PruneBackupsRequest(null, Keep, isDryRun: false)),
            (8, _) => AbortAsync(),
            _ => cluster.Console.IssueAsync(new SetScheduleRequest(Target, random.Next(2) == 0 ? new BackupSchedule(TimeSpan.FromDays(1), Keep) : null)),
        };
    }

    /// <summary>Ends the restores whose silos have died.</summary>
    /// <param name="resumeAsync">Repeats those that cannot be given up.</param>
    public async Task AbortRestoresAsync(Func<Task> resumeAsync)
    {
        while (!cluster.Placement.Topology.Restores.IsEmpty)
        {
            await AbortAsync();
            await resumeAsync();
            await cluster.World.Delay(TimeSpan.FromSeconds(1));
        }
    }

    /// <returns>The operation as it has ended; null if it was refused, or its silo has died.</returns>
    public async Task<OperationStatus?> PerformAsync(StoreRequest<OperationStatus> request, bool cancels = false)
    {
        var through = cluster.Any();
        var reply = await cluster.Console.IssueAsync(request, through: through);
        if (reply.IsDone && cancels)
        {
            await cluster.World.Delay(cluster.World.Milliseconds(500));
            reply = await cluster.Console.IssueAsync(new CancelOperationRequest(reply.Result.Id), through: through);
        }

        while (reply is { IsDone: true, Result.Ended: null })
        {
            reply = await cluster.Console.IssueAsync(new GetOperationRequest(reply.Result.Id, TimeSpan.FromSeconds(5)), through: through);
        }

        return reply.IsDone ? reply.Result : null;
    }

    private Task<OperationStatus?> AbortAsync()
    {
        HasAborted = true;
        return PerformAsync(new AbortRestoresRequest());
    }

    private async Task VerifyAsync(BackupId id)
    {
        if (await PerformAsync(new VerifyBackupRequest(id, null)) is { Error: { IsTransient: false } error } && Taken.Exists(each => each.Id == id))
        {
            cluster.Checks.Report(new Violation(VerifiedProperty.Backups, $"the backup {id} fails its verification: {error}"));
        }
    }

    private async Task DeleteAsync(BackupId id)
    {
        Taken.RemoveAll(each => each.Id == id);
        Restored.RemoveAll(each => each.Id == id);
        await PerformAsync(new DeleteBackupRequest(id, null));
    }

    private async Task RestoreAsync(BackupId id)
    {
        var name = $"restored{++_restores}";
        if (await PerformAsync(new RestoreRequest(new RestoreSpec(id) { Keyspace = SimBackups.Credits, As = name })) is { Error: null })
        {
            Restored.Add((name, id));
            cluster.Reached("keyspace restored into the running store");
        }
    }
}
