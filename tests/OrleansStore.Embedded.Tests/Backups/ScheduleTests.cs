using OrleansStore.Archive.Folders;
using OrleansStore.Archive.Manifests;
using OrleansStore.Archive.Pruning;
using OrleansStore.Archive.Targets;
using OrleansStore.Backup;
using OrleansStore.Backup.Hosting;
using OrleansStore.Backup.Operations;
using OrleansStore.Backup.Requests;
using OrleansStore.Backup.Schedules;
using OrleansStore.Embedded.Testing;
using OrleansStore.Service.Availability;
using OrleansStore.Service.Pipeline;
using OrleansStore.Service.Requests;
using OrleansStore.Storage.Testing;

namespace OrleansStore.Embedded.Tests.Backups;

/// <summary>Three datacenters share their targets, in virtual time.</summary>
[Trait("Category", "Simulation")]
public sealed class ScheduleTests : IDisposable
{
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    private readonly MemoryBackupTarget _target = new();
    private readonly MemoryBackupTarget _idle = new();
    private readonly VirtualCluster _store;

    public ScheduleTests()
    {
        var options = new BackupOptions { Targets = new Dictionary<string, IBackupTarget> { ["main"] = _target, ["idle"] = _idle } };
        _store = new VirtualCluster(new() { BucketCount = 2, Backup = options });
        _store.Run(1, (store, context) => store.WriteAsync(Transaction.Of(Operation.Put(StoreKey.FromText("a"), default)), default, context, default));
    }

    public void Dispose() => _store.Dispose();

    [Fact]
    public void Schedule_MakesOneBackupInEachInterval_AndPrunes_AlsoWhenItsDatacenterIsLost()
    {
        List<string> written = [];
        _target.Before = (action, name) =>
        {
            written.AddRange(action == "write" && name.Contains("/manifests/", StringComparison.Ordinal) ? [name] : []);
            return Task.CompletedTask;
        };

        Schedule(2 * Minute, "0h");
        _store.World.RunFor(2.5 * Minute);
        _store.Kill(1, CrashLoss.All);
        _store.World.RunFor(2.4 * Minute);

        Assert.Equal(3, written.Count);
        var listed = List(2);
        Assert.Equal([written[2], written[0]], listed.Backups.Select(backup => $"{backup.Store}/manifests/{backup.Id}"));
        Assert.Equal([false, true], listed.Backups.Select(backup => backup.Verified is not null));
        Assert.Null(listed.LastError);
    }

    [Fact]
    public void FailedRun_IsReported_LeavesNothing_AndIsForgottenAfterTheNextBackup()
    {
        _target.Before = (action, name) =>
            action == "write" && name.Contains("/chunks/", StringComparison.Ordinal) ? throw new IOException("No space left") : Task.CompletedTask;

        Schedule(Minute, "1h");
        _store.World.RunFor(2.5 * Minute);

        Assert.Contains("No space left", List(1).LastError, StringComparison.Ordinal);
        Assert.Contains(_store[1].Store.Readiness.Reasons, WarnsOfMain);
        Assert.Single(Execute(1, new ListOperationsRequest()));
        Assert.EndsWith("/schedule", Assert.Single(_target.Names()), StringComparison.Ordinal);
        _target.Before = null;
        Assert.Null(Finish(2, Execute(2, new CreateBackupRequest("main"))).Error);
        _store.World.RunFor(Minute);
        Assert.Null(List(1).LastError);
        Assert.DoesNotContain(_store[1].Store.Readiness.Reasons, WarnsOfMain);

        static bool WarnsOfMain(ReadinessReason reason) =>
            reason is { Code: ReadinessCodes.BackupFailing, IsBlocking: false } && reason.Text.Contains("main", StringComparison.Ordinal);
    }

    [Fact]
    public void EmptiedTarget_IsReported_InsteadOfEndingTheSchedule()
    {
        Schedule(60 * Minute, "1h");
        _store.World.RunFor(0.1 * Minute);

        _target.Objects.Clear();
        _store.World.RunFor(Minute);

        Assert.Contains("vanished", List(1).LastError, StringComparison.Ordinal);
        Assert.Null(Finish(1, Execute(1, new CreateBackupRequest("main", new BackupSpec { IsNewTarget = true }))).Error);
        Assert.Contains("vanished", List(1).LastError, StringComparison.Ordinal);
        Execute(1, new SetScheduleRequest("main", schedule: null));
        Assert.Null(List(1).LastError);
    }

    [Fact]
    public void LockOfAKilledRunner_Expires_AndItsObjectsAreReused()
    {
        var isStuck = false;
        _target.Before = (action, name) =>
            (isStuck |= action == "read" && name.Contains("/chunks/", StringComparison.Ordinal)) ? new TaskCompletionSource().Task : Task.CompletedTask;
        Execute(1, new CreateBackupRequest("main"));
        _store.World.RunUntil(() => isStuck, Minute);
        _target.Before = null;
        var second = Execute(2, new CreateBackupRequest("main"));
        _store.World.RunFor(0.5 * Minute);
        Assert.Equal("waiting", Execute(2, new GetOperationRequest(second.Id, TimeSpan.Zero)).Step);

        _store.Kill(1, CrashLoss.All);
        var backup = Finish(2, second).Backup;
        Assert.Null(Finish(3, Execute(3, new PruneBackupsRequest("main", Retention.Parse("0h"), isDryRun: false))).Error);

        Assert.Equal([Area.Chunks, Area.Manifests], _target.Names().Select(name => name.Split('/')[1]));
        Assert.DoesNotContain($"{backup}", _target.Names()[0], StringComparison.Ordinal);
        Assert.Null(Finish(3, Execute(3, new VerifyBackupRequest(backup!.Value, null))).Error);
    }

    [Fact]
    public void TargetThatHangs_HidesNoBackupOfAnother()
    {
        var id = Finish(1, Execute(1, new CreateBackupRequest("main"))).Backup!.Value;

        _idle.Before = (_, _) => new TaskCompletionSource().Task;

        var targets = Execute(1, new ListBackupsRequest(null, 100));
        Assert.Contains("did not answer", targets[0].Error, StringComparison.Ordinal);
        Assert.Equal(id, Assert.Single(targets[1].Backups).Id);
        Assert.Null(Finish(1, Execute(1, new VerifyBackupRequest(id, null))).Error);
    }

    [Fact]
    public void BackupFromTheFuture_DoesNotStopTheSchedule()
    {
        var (schedule, now) = (new BackupSchedule(60 * Minute, Retention.Parse("1h")), DateTimeOffset.UnixEpoch.AddYears(50));

        Assert.True(schedule.IsDue(BackupId.Create(default, now.AddYears(1), 1), now));
        Assert.False(schedule.IsDue(BackupId.Create(default, now.AddSeconds(5), 1), now));
    }

    private void Schedule(TimeSpan every, string keep) => Execute(1, new SetScheduleRequest("main", new BackupSchedule(every, Retention.Parse(keep))));

    private ListedTarget List(int datacenter) => Assert.Single(Execute(datacenter, new ListBackupsRequest("main", 100)));

    private T Execute<T>(int datacenter, StoreRequest<T> request) => _store.Run(datacenter, (store, context) => store.ExecuteAsync(request, context, default));

    private OperationStatus Finish(int datacenter, OperationStatus operation)
    {
        for (var polls = 0; operation.Ended is null; polls++)
        {
            Assert.InRange(polls, 0, 100);
            operation = Execute(datacenter, new GetOperationRequest(operation.Id, Minute));
        }

        return operation;
    }
}
