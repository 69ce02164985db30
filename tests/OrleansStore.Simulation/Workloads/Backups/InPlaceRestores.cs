using OrleansStore.Archive.Manifests;
using OrleansStore.Backup.Requests;
using OrleansStore.Backup.Restores;
using OrleansStore.Embedded.Testing;
using OrleansStore.Placement;
using OrleansStore.Service.Requests;
using OrleansStore.Service.Status;
using OrleansStore.Simulation.Cluster;
using OrleansStore.Verification;

namespace OrleansStore.Simulation.Workloads.Backups;

/// <summary>Restores one keyspace in place, and cancels some attempts. Faults kill others, and the operator gives some up.</summary>
/// <remarks>Its records never change, so it must always exist with its policy, and have all of them unless a restore was given up.</remarks>
internal sealed class InPlaceRestores(SimCluster cluster, BackupChores chores)
{
    private const string Name = "replaced";
    private const int Records = 12;
    private const int MaxRounds = 2;

    private static readonly TimeSpan History = TimeSpan.FromHours(1);

    private BackupId? _backup;
    private int _rounds;

    private bool IsMarked => cluster.Placement.Topology.FindRestore(Name) is not null;

    public void Prepare()
    {
        cluster.Machines.PutKeyspace(new KeyspaceWish(Name) { Buckets = 2, Policy = new() { History = History } });
        var puts = Enumerable.Range(0, Records).Select(static i => Operation.Put(StoreKey.FromText($"record{i}"), SimMarks.Secret.ToArray()));
        var status = cluster.Machines.Execute(1, new CommitRequest(new Transaction([], [.. puts]), default), Name).Result.Status;
        Forbid(status != WriteStatus.Applied, $"cannot be filled: {status}");
        var taken = cluster.Machines.Finish(cluster.World.Outside.Start(() => chores.PerformAsync(new CreateBackupRequest(null))));
        _backup = taken is { Error: null } ? taken.Backup : null;
    }

    /// <summary>Starts a restore, or repeats an unfinished one.</summary>
    public async Task RestoreAsync()
    {
        if (_backup is { } backup && (IsMarked || _rounds++ < MaxRounds))
        {
            await RestoreAsync(backup, cancels: cluster.World.Random.Next(2) == 0);
        }
    }

    /// <summary>Repeats the unfinished restore, because one that has loaded everything cannot be given up.</summary>
    public Task ResumeAsync() => IsMarked && _backup is { } backup ? RestoreAsync(backup, cancels: false) : Task.CompletedTask;

    public void CheckRecords()
    {
        CheckKeyspace();
        var count = cluster.Machines.ListAll(NamespaceId.Default, Name).Count;
        Forbid(count != Records && !(count == 0 && chores.HasAborted), $"has {count} of its {Records} records");
    }

    private async Task RestoreAsync(BackupId backup, bool cancels)
    {
        var restore = chores.PerformAsync(new RestoreRequest(new RestoreSpec(backup) { Keyspace = Name, Replaces = true }), cancels);
        while (await Task.WhenAny(restore, cluster.World.Delay(TimeSpan.FromMilliseconds(20))) != restore)
        {
            CheckKeyspace();
        }

        cluster.Reached("keyspace restored in place", await restore is { Error: null });
        cluster.Reached("restore in place interrupted", IsMarked);
    }

    // The process may die at any moment, so this must hold in every topology.
    private void CheckKeyspace()
    {
        var keyspace = cluster.Placement.Topology.FindKeyspace(Name);
        Forbid(keyspace is not { State: KeyspaceState.Active }, "is gone, although only a restore has replaced it");
        Forbid(keyspace is not null && keyspace.Rules.HistoryAge != History, "has lost its policy");
    }

    private void Forbid(bool condition, string what)
    {
        if (condition)
        {
            cluster.Checks.Report(new Violation(VerifiedProperty.Backups, $"the keyspace {Name} {what}"));
        }
    }
}
