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
using OrleansStore.Service.Routing;
using OrleansStore.Storage.Testing;

namespace OrleansStore.Embedded.Tests.Backups;

/// <summary>Three datacenters share their targets, in virtual time.</summary>
[Trait("Category", "Simulation")]
public sealed class ScheduleTests : IDisposable
{
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    private readonly MemoryBackupTarget _target = new();
    private readonly MemoryBackupTarget _idle = new() { Location = "idle" };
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

        Schedule(6 * Minute, "0h");
        _store.World.RunFor(6.5 * Minute);
        _store.Kill(1, CrashLoss.All);
        _store.World.RunFor(6.4 * Minute);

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

        // Each datacenter tries for a minute.
        Schedule(6 * Minute, "1h");
        _store.World.RunFor(3.5 * Minute);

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

        Assert.True(IsDueAfter(now.AddYears(1)));
        Assert.False(IsDueAfter(now.AddSeconds(5)));

        bool IsDueAfter(DateTimeOffset newest) => new TargetContents(schedule, true, BackupId.Create(default, newest, 1), null, 0).IsDue(now, "dc1");
    }

    [Fact]
    public void FrequentSchedule_KeepsItsIntervalAndItsRunner_AndAnotherTakesOverAfterTwoMissedOnes()
    {
        Schedule(0.5 * Minute, "1h");
        _store.World.RunFor(2.2 * Minute);
        _store.Kill(1, CrashLoss.All);
        _store.World.RunFor(2 * Minute);
        _store.Restart(1);
        _store.World.RunFor(Minute);

        var backups = List(2).Backups.Reverse().Select(static each => each.Summary!).ToList();
        Assert.Equal([30, 30, 30, 30, 90, 30, 30, 30], backups.Zip(backups.Skip(1), static (first, next) => next.Id.UnixSeconds - first.Id.UnixSeconds));
        Assert.All(backups[..5], static each => Assert.Equal("dc1", each.Runner));
        Assert.NotEqual("dc1", Assert.Single(backups[5..].Select(static each => each.Runner).Distinct()));
    }

    [Fact]
    public void FrequentSchedule_RestsAfterSlowRuns_AndKeepsItsRunner()
    {
        _target.Before = (action, name) => action == "write" && name.Contains("/runs/", StringComparison.Ordinal)
            ? _store.World.Delay(2 * Minute)
            : Task.CompletedTask;

        Schedule(0.5 * Minute, "1h");
        _store.World.RunFor(7.5 * Minute);

        var backups = List(1).Backups.Select(static each => each.Summary!).ToList();
        Assert.Equal(["dc1", "dc1", "dc1"], backups.Select(static each => each.Runner));
        Assert.InRange((backups[0].Id.Time - backups[1].Ended!.Value).TotalSeconds, 29, 31);
    }

    [Theory, InlineData(100), InlineData(115), InlineData(130), InlineData(145)]
    public void FrequentSchedule_KeepsItsRunner_WhenTheLockIsTakenForSeveralIntervals(int seconds)
    {
        var service = BackupService.Of(((StoreRouter)_store[1].Store).DefaultKeyspace);
        Schedule(0.5 * Minute, "1h");
        _store.World.RunFor(TimeSpan.FromSeconds(31));

        // A slow backup on request holds it for so long.
        _store.ProcessOf(1).Start(
            () => service.LockOf("main").RunAsync((_, token) => Task.Delay(TimeSpan.FromSeconds(seconds), service.Time, token), default));
        _store.World.RunFor(TimeSpan.FromSeconds(seconds + 44));

        Assert.Equal(["dc1", "dc1", "dc1", "dc1"], List(1).Backups.Select(static each => each.Summary!.Runner));
    }

    [Fact]
    public void FrequentSchedule_IsRefused_WhenItWouldKeepTooManyBackups()
    {
        var refusal = Assert.Throws<StoreException>(() => Schedule(0.5 * Minute, "209h"));

        Assert.Equal((ErrorCode.BadRequest, true), (refusal.Code, refusal.Message.Contains("at most 208h", StringComparison.Ordinal)));
        Schedule(0.5 * Minute, "208h");
        Schedule(Minute, "9999h");
    }

    [Fact]
    public void FrequentSchedule_GoesOnDuringItsVerification_AndDoesNotListAllObjectsInEachRun()
    {
        var (verification, lists) = (new TaskCompletionSource(), 0);
        _target.Before = (action, name) =>
        {
            lists += action == "list" && name.EndsWith("/chunks", StringComparison.Ordinal) ? 1 : 0;
            return action == "write" && name.Contains("/verified/", StringComparison.Ordinal) ? verification.Task : Task.CompletedTask;
        };

        Schedule(0.5 * Minute, "0h");
        _store.World.RunFor(1.2 * Minute);
        Assert.Equal((3, 0), (List(1).Backups.Count, lists));
        _store.Run(1, () => Task.FromResult(verification.TrySetResult()));
        _store.World.RunFor(2 * Minute);

        // The verified backup, the newest one at the time of the pruning, and four later ones.
        Assert.Equal((6, 1), (List(1).Backups.Count, lists));
    }

    [Fact]
    public void FrequentSchedule_HoldsNoCutWhileItsTargetIsDead_AndResumesWithinAnInterval()
    {
        Schedule(0.5 * Minute, "1h");
        _store.World.RunFor(0.2 * Minute);
        _target.Before = (_, _) => throw new IOException("Connection refused");
        for (var seconds = 0; seconds < 120; seconds++)
        {
            _store.World.RunFor(TimeSpan.FromSeconds(1));
            Assert.All(_store.Numbers, number => Assert.Null(_store[number].Buckets.Contents.BackupTime));
        }

        _target.Before = null;
        _store.World.RunFor(0.5 * Minute);

        Assert.Equal(2, List(1).Backups.Count);
    }

    [Fact]
    public void TwoFrequentSchedules_BothKeepTheirInterval_AlthoughTheyAreDueTogether()
    {
        _target.Before = (action, _) => action == "write" ? _store.World.Delay(TimeSpan.FromSeconds(2)) : Task.CompletedTask;
        Schedule(0.5 * Minute, "1h");
        Execute(1, new SetScheduleRequest("idle", new BackupSchedule(0.5 * Minute, Retention.Parse("1h"))));

        _store.World.RunFor(2.4 * Minute);

        Assert.All(Execute(1, new ListBackupsRequest(null, 100)), static target => Assert.Equal(5, target.Backups.Count));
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
