using System.Diagnostics.Metrics;
using OrleansStore.Archive.Folders;
using OrleansStore.Archive.Manifests;
using OrleansStore.Archive.Pruning;
using OrleansStore.Backup.Hosting;
using OrleansStore.Backup.Operations;
using OrleansStore.Backup.Requests;
using OrleansStore.Backup.Restores;
using OrleansStore.Backup.Schedules;
using OrleansStore.Embedded.Testing;
using OrleansStore.Service.Status;
using OrleansStore.Storage.Testing;

namespace OrleansStore.Files.Tests.Restores;

/// <summary>A schedule of 30 s keeps its promise with a target that is slow or fails, with a wrong clock, and beside other operations.</summary>
[Trait("Category", "Simulation"), Trait("Category", "Slow"), Trait("Category", "Virtual")]
public sealed class UnreliableTargetTests : IDisposable
{
    private static readonly TimeSpan Every = TimeSpan.FromSeconds(30);

    private readonly RestoreScene _scene = new();
    private VirtualCluster _store = null!;

    private BackupService Service => BackupService.Of(_store.RouterOf(1));

    public void Dispose() => _scene.Dispose();

    [Fact]
    public void DatacenterWithAWrongClock_NeitherBacksUpNorPrunes()
    {
        Start(datacenters: 3);
        var before = Backups();

        _store.ProcessOf(3).Skew = TimeSpan.FromDays(90);
        _store.World.RunFor(4 * Every);

        Assert.Empty(before.Except(Backups()));
        Assert.All(Backups(), id => Assert.True(id.Time <= Service.Time.GetUtcNow()));
        Assert.Equal(before.Count + 4, Backups().Count);
        Assert.Matches("its clock differs", Assert.Throws<StoreException>(() => _store.Perform(new CreateBackupRequest(null), through: 3)).Message);
        Assert.Matches("its clock differs", Assert.Throws<StoreException>(() => _store.Perform(Pruning("0h"), through: 3)).Message);
    }

    [Fact]
    public void OnlyDatacenter_KeepsItsBackupsAfterAJump_AndSaysHowToGoOn()
    {
        Start();
        var before = Backups();

        _store.ProcessOf(1).Skew = TimeSpan.FromDays(90);
        _store.World.RunFor(2 * Every);

        Assert.Matches("--trust-clock", _store.Perform(Pruning("24h,14d,8w")).Notes[0]);
        Assert.Matches("--trust-clock", _store.Execute(1, new GetBackupStatusRequest())[0].PruningWaits);
        Assert.Empty(before.Except(Backups()));
        _store.Perform(new PruneBackupsRequest(null, Retention.Parse("24h"), isDryRun: false) { TrustsClock = true });
        Assert.Null(_store.Execute(1, new GetBackupStatusRequest())[0].PruningWaits);
        Assert.Equal([before[0]], before.Intersect(Backups()));
    }

    [Theory, InlineData("blobs", true), InlineData("chunks", true), InlineData("blobs", false)]
    public void UnreadableObject_IsWrittenAgain(string area, bool isRefused)
    {
        Start();
        var unreadable = _scene.Target.Names().First(name => name.Split('/')[1] == area);
        _scene.Remote.Fault = (action, name) =>
            action != "read" || name != unreadable ? TargetFault.None : isRefused ? TargetFault.Refusal : TargetFault.Failure;

        // The restart brings the hourly check forward.
        _store.Restart(1);
        _store.World.RunFor(6 * Every);

        _store.Restore(new RestoreSpec(Backups()[^1]) { Keyspace = "default", As = "copy" });
        Assert.Equal(ClusterCalls.RandomBytes(10_000), _store.Read(1, "file", "copy"));
        AssertNothingIsMarked();
    }

    [Fact]
    public void BackupWithAnArchivedBlock_KeepsItsPlace_AndIsWholeAfterTheRetrieval()
    {
        Start(schedules: false);
        _store.TakeBackup();
        var daily = BackUpOnTheNextDay();
        _scene.Remote.Fault = RefuseReadsOf(_scene.Target.Names().Single(static name => name.Contains("/blobs/", StringComparison.Ordinal)));
        BackUpOnTheNextDay();
        BackUpOnTheNextDay();

        _store.Perform(Pruning("24h,14d,8w"));

        AssertNothingIsMarked();
        _scene.Remote.Fault = static (_, _) => TargetFault.None;
        _store.Perform(new VerifyBackupRequest(daily, null));
    }

    [Fact]
    public void DamagedBackup_StaysAsTheOnlyOneOfItsDay()
    {
        Start(schedules: false);
        var damaged = _store.TakeBackup();
        Assert.True(_scene.Target.Objects.Remove(_scene.Target.Names().Single(static name => name.Contains("/blobs/", StringComparison.Ordinal))));
        BackUpOnTheNextDay();
        BackUpOnTheNextDay();

        _store.Perform(Pruning("24h,14d,8w"));

        Assert.NotNull(_store.Execute(1, new GetBackupRequest(damaged, null)).Backup.Damage);
    }

    [Theory, InlineData("chunks"), InlineData("blobs")]
    public void RefusedRead_FailsAVerificationAndARestore_ButMarksAndSkipsNothing(string area)
    {
        Start(schedules: false);
        var id = _store.TakeBackup();
        _scene.Remote.Fault = RefuseReadsOf(_scene.Target.Names().First(name => name.Split('/')[1] == area));

        Assert.Equal(ErrorCode.Unavailable, Assert.Throws<StoreException>(() => _store.Perform(new VerifyBackupRequest(id, null))).Code);
        Assert.Equal(ErrorCode.Unavailable, _store.Refuse(new RestoreSpec(id) { Keyspace = "default", As = "copy", SkipsDamaged = true }).Code);

        AssertNothingIsMarked();
        Assert.Equal(id, Find(keyspace: null));
        Assert.Contains(_store.Perform(new CreateBackupRequest(null)).Notes, static note => note.StartsWith("This is a full backup", StringComparison.Ordinal));
    }

    [Fact]
    public void RefusedReadOfAMissingMarker_IsNoDamage()
    {
        Start(schedules: false);
        var id = _store.TakeBackup();
        _scene.Remote.Fault = RefuseReadsOf($"{Service.StoreId}/{Area.Damaged}/{id}");

        Assert.Equal(id, Find(keyspace: null));
    }

    [Theory, InlineData("list", "/chunks"), InlineData("read", "/chunks/"), InlineData("read", "/manifests/")]
    public void OneEmptyAnswer_MarksNothing(string emptyAction, string part)
    {
        Start(schedules: false);
        var (id, left) = (_store.TakeBackup(), 1);
        _scene.Remote.Fault = (action, name) =>
            action == emptyAction && name.Contains(part, StringComparison.Ordinal) && left-- > 0 ? TargetFault.EmptyAnswer : default;

        _store.Perform(emptyAction == "list" ? new CreateBackupRequest(null) : new VerifyBackupRequest(id, null));

        Assert.True(left <= 0);
        AssertNothingIsMarked();
    }

    [Fact]
    public void NewestManifestThatKeepsFailing_DoesNotStopTheSchedule()
    {
        Start();
        var newest = Backups()[^1];
        _scene.Remote.Fault = (action, name) => action == "read" && name.EndsWith($"/{newest}", StringComparison.Ordinal) ? TargetFault.Failure : default;

        _store.Restart(1);

        _store.RunUntil(() => Backups()[^1] != newest, 10 * Every);
    }

    [Fact]
    public void ArchivedTarget_GetsAFullBackupAndItsScheduleAgain()
    {
        Start();
        var archived = _scene.Target.Names().ToHashSet();
        _scene.Remote.Fault = (action, name) =>
            action == "write" && archived.Remove(name) ? TargetFault.None : action == "read" && archived.Contains(name) ? TargetFault.Refusal : default;

        var full = _store.Perform(new CreateBackupRequest(null, new BackupSpec { IsFull = true })).Backup!.Value;
        _store.World.RunFor(2.5 * Every);

        Assert.Equal(2, Backups().Count(id => id.Sequence > full.Sequence));
        _store.Perform(new VerifyBackupRequest(Backups()[^1], null));
        _store.Perform(Pruning("0h"));
    }

    [Theory, InlineData("write", "/chunks/"), InlineData("write", "/manifests/"), InlineData("list", "/manifests"), InlineData("read", "/schedule")]
    public void RequestWithoutAnAnswer_DelaysTheBackupBySeconds(string hungAction, string part)
    {
        Start();
        var (before, hangs) = (Backups().Count, 1);
        _scene.Remote.Fault = (action, name) =>
            action == hungAction && name.Contains(part, StringComparison.Ordinal) && hangs-- > 0 ? TargetFault.Hang : default;

        _store.Write("order", "paid");
        _store.World.RunFor(Every);

        Assert.Equal((before + 1, true), (Backups().Count, hangs <= 0));
    }

    [Fact]
    public void TargetThatIsAlwaysSlow_DoesNotGetEveryCallTwice()
    {
        Start(schedules: false);
        _scene.Target.Before = (_, _) => _store.World.Delay(TimeSpan.FromSeconds(4));

        var run = _store.Execute(1, new CreateBackupRequest(null));
        _store.RunUntil(() => _store.StatusOf(run).Ended is not null, TimeSpan.FromMinutes(5));

        Assert.StartsWith("Calls that had to be repeated: 1.", _store.Await(run).Notes[^1], StringComparison.Ordinal);
    }

    [Fact]
    public void LastingFailure_ReachesTheStatusWithinTwoIntervals()
    {
        Start();

        _scene.Remote.Fault = static (action, _) => action == "write" ? TargetFault.Hang : TargetFault.None;
        _store.World.RunFor(2 * Every);

        Assert.Equal(["only"], Service.FailingTargets);
        _scene.Remote.Fault = static (_, _) => TargetFault.None;
        _store.World.RunFor(3 * Every);
        Assert.Empty(Service.FailingTargets);
    }

    [Fact]
    public void Restore_OutlastsMinutesOfFailedReads_AndShowsThem()
    {
        Start();
        var restore = _store.Execute(1, new RestoreRequest(new RestoreSpec(Backups()[^1]) { Keyspace = "orders", Replaces = true }));
        _scene.Remote.Fault = (action, name) => action == "read" && name.Contains("/chunks/", StringComparison.Ordinal)
            && _store.StatusOf(restore).Step == "loading" ? TargetFault.BrokenAnswer : default;

        _store.World.RunFor(TimeSpan.FromMinutes(3));

        Assert.Matches("ended prematurely", _store.StatusOf(restore).Retrying);
        _scene.Remote.Fault = static (_, _) => TargetFault.None;
        Assert.Matches("had to be repeated", _store.Await(restore).Notes[^1]);
        Assert.Equal(20, _store.List("orders").Count);
    }

    [Fact]
    public void Restore_StopsNoBackup_AndKeepsItsOwnFromThePrunersOfAllReleases()
    {
        Start();
        var id = _store.TakeBackup();
        var (restore, resume) = BeginPausedRestore(id);
        var before = Backups().Count;

        _store.World.RunFor(3 * Every);

        Assert.InRange(Backups().Count, before + 2, before + 3);
        Assert.Equal(ErrorCode.Unsafe, Assert.Throws<StoreException>(() => _store.Perform(new DeleteBackupRequest(id, null))).Code);
        _store.Perform(Pruning("0h"));

        // Release 0.7 keeps the backups that the markers of later runs name.
        var marker = _scene.Target.Objects.Single(static each => each.Key.Contains("/runs/", StringComparison.Ordinal));
        Assert.True(BackupId.Parse(marker.Key.Split('/')[^1]).Sequence > Backups()[^1].Sequence);
        Assert.Equal($"{id}\n", System.Text.Encoding.UTF8.GetString(marker.Value));
        resume();
        _store.Await(restore);
        _store.Perform(Pruning("0h"));
        Assert.DoesNotContain(id, Backups());
    }

    [Fact]
    public void BackupOfAnInterruptedRestore_IsKept_UntilThatIsAborted()
    {
        Start();
        var id = _store.TakeBackup();
        var (_, resume) = BeginPausedRestore(id);
        _store.Restart(1);
        resume();
        _store.World.RunFor(2 * Every);

        _store.Perform(Pruning("0h"));

        Assert.Contains(id, Backups());
        _store.Perform(new AbortRestoresRequest());
        _store.Perform(Pruning("0h"));
        Assert.DoesNotContain(_scene.Target.Names(), static name => name.Contains("/runs/", StringComparison.Ordinal));
        Assert.DoesNotContain(id, Backups());
    }

    [Fact]
    public void Pruning_DeletesNothing_WhileAnotherOperationHoldsTheLock()
    {
        Start();
        var (listed, release) = (new TaskCompletionSource(), new TaskCompletionSource());
        _store.Perform(new CreateBackupRequest(null, new BackupSpec { IsFull = true }));
        _store.Perform(new VerifyBackupRequest(Backups()[^1], null));
        var isListing = false;
        _scene.Target.Before = (action, name) =>
            action == "list" && (isListing |= name.EndsWith("/chunks", StringComparison.Ordinal)) ? listed.Task : Task.CompletedTask;
        var pruning = _store.Execute(1, Pruning("0h"));
        _store.RunUntil(() => isListing);

        // A restore of release 0.7 takes the lock like this, and may have opened a manifest that is now gone.
        var (objects, isHeld) = (_scene.Target.Names(), false);
        _store.ProcessOf(1).Start(() => Service.LockOf("only").RunAsync((_, _) => (isHeld = listed.TrySetResult()) ? release.Task : listed.Task, default));
        _store.World.RunFor(TimeSpan.FromSeconds(10));

        Assert.True(isHeld);
        Assert.Empty(objects.Except(_scene.Target.Names()));
        _store.Run(1, () => Task.FromResult(release.TrySetResult()));
        _store.Await(pruning);
        Assert.NotEmpty(objects.Except(_scene.Target.Names()));
    }

    [Fact]
    public void SlowCheckAndPruning_DelayNoBackup()
    {
        Start();
        var run = $"{Service.StoreId}/chunks/{Backups()[^1]}";
        Enumerable.Range(1000, 60_000).ToList().ForEach(i => _scene.Target.Objects[$"{run}/{i}"] = []);
        _scene.Target.Before = (action, name) =>
            action == "list" && name.EndsWith("/chunks", StringComparison.Ordinal) ? _store.World.Delay(TimeSpan.FromSeconds(2)) : Task.CompletedTask;
        var before = Backups().Count;

        _store.Restart(1);
        _store.World.RunFor(10 * Every);

        Assert.Equal(before + 10, Backups().Count);
        var upkeep = Assert.Single(Service.Operations.List(), static each => each.Kind == "upkeep");
        Assert.Equal((null, true), (upkeep.Error, upkeep.Ended - upkeep.Started > 8 * Every));
    }

    [Fact]
    public void Schedule_DoesNotWaitForTheLimitOfOperations()
    {
        Start();
        _scene.Remote.Fault = static (action, name) => action == "write" && name.Contains("/verified/", StringComparison.Ordinal) ? TargetFault.Hang : default;
        var before = Backups();
        Enumerable.Range(0, OperationTable.MaxRunning).ToList().ForEach(_ => _store.Execute(1, new VerifyBackupRequest(before[0], null)));

        _store.World.RunFor(2 * Every);

        Assert.Equal(before.Count + 2, Backups().Count);
    }

    [Fact]
    public void IdleInterval_TakesAtMostTenRequests_With2880Backups()
    {
        Start(datacenters: 3);
        var first = Backups()[0];
        foreach (var earlier in Enumerable.Range(1, 2880).Select(i => BackupId.Create(Service.StoreId, first.Time - (i * Every), 1)))
        {
            _scene.Target.Objects[$"{Service.StoreId}/{Area.Manifests}/{earlier}"] = [];
        }

        var (backups, requests) = (Backups().Count, _scene.Remote.Requests);
        _store.World.RunFor(12 * Every);

        Assert.Equal(backups + 12, Backups().Count);
        Assert.InRange(_scene.Remote.Requests - requests, 1, 12 * 10);
    }

    [Fact]
    public void Runner_NoticesTheBackupsAndSchedulesOfOtherDatacenters()
    {
        Start(datacenters: 3);
        var foreign = _store.Perform(new CreateBackupRequest(null), through: 2).Backup!.Value;
        _store.World.RunFor(1.2 * Every);
        Assert.Equal(foreign, _store.Execute(1, new GetBackupRequest(Backups()[^1], null)).Manifest.Summary.Parent);

        _store.Execute(2, new SetScheduleRequest("only", new BackupSchedule(Every, Retention.Parse("24h")) { Excluded = ["orders"] }));
        _store.World.RunFor(5 * Every);
        Assert.Equal(["default"], _store.Execute(1, new GetBackupRequest(Backups()[^1], null)).Manifest.Summary.Keyspaces);

        _store.Execute(3, new SetScheduleRequest("only", schedule: null));
        var last = Backups()[^1];
        _store.World.RunFor(5 * Every);
        Assert.Equal(last, Backups()[^1]);
    }

    [Fact]
    public void Metrics_KeepTheIntervalAndTheAge_WhenTheVolumeVanishes()
    {
        Start(target: "unmounted");
        Dictionary<string, long> values = [];
        using var listener = new MeterListener();
        listener.InstrumentPublished = static (instrument, self) =>
        {
            if (instrument.Name.StartsWith("orleansstore.backup.", StringComparison.Ordinal))
            {
                self.EnableMeasurementEvents(instrument);
            }
        };
        listener.SetMeasurementEventCallback<long>((instrument, value, tags, _) => values[$"{instrument.Name.Split('.')[^1]} {tags[1].Value}"] = value);
        listener.Start();

        _scene.Target.Objects.Clear();
        _store.World.RunFor(6 * Every);

        listener.RecordObservableInstruments();
        Assert.Equal((30, 1), (values["interval unmounted"], values["failing unmounted"]));
        Assert.InRange(values["restorable_age unmounted"], 180, 210);
        Assert.Empty(_scene.Target.Objects);
    }

    [Theory, InlineData(true), InlineData(false)]
    public void FlawInOneKeyspace_DoesNotHideTheBackupOfAnother(bool isPartial)
    {
        Start(datacenters: 3, schedules: false);
        _store.PutKeyspace(new KeyspaceWish("media") { Buckets = 1, Policy = new KeyspacePolicy { FileCopies = 1 } });
        var before = _store.TakeBackup();
        _store.Put(3, "photo", ClusterCalls.RandomBytes(10_000, 2), "media");
        if (isPartial)
        {
            _store.Kill(3);
            Assert.Throws<StoreException>(() => _store.TakeBackup());
        }
        else
        {
            var id = _store.TakeBackup();
            Assert.True(_scene.Target.Objects.Remove($"{Service.StoreId}/blobs/{id}/1"));
            Assert.Throws<StoreException>(() => _store.Perform(new VerifyBackupRequest(id, null)));
        }

        Assert.Equal(Backups()[^1], Find("orders"));
        Assert.All(["media", null], keyspace => Assert.Matches($"intact backup is {before}", Assert.Throws<StoreException>(() => Find(keyspace)).Message));
    }

    [Theory, InlineData("chunks"), InlineData("blobs")]
    public void MarkerOfRelease07_DoesNotHideTheBackupOfAnotherKeyspace(string area)
    {
        Start(schedules: false);
        var id = _store.TakeBackup();
        var message = $"The object {_scene.Target.Names().First(name => name.Split('/')[1] == area)} in memory is damaged: it is missing.\n";
        _scene.Target.Objects[$"{Service.StoreId}/{Area.Damaged}/{id}"] = System.Text.Encoding.UTF8.GetBytes(message);

        Assert.Equal(id, Find("orders"));
        Assert.All(["default", null], keyspace => Assert.Matches("is damaged", Assert.Throws<StoreException>(() => Find(keyspace)).Message));
    }

    [Theory, InlineData("chunks"), InlineData("blobs")]
    public void NearestIntactBackup_Restores_FromACopyThatLacksTheNewestObjects(string area)
    {
        Start();
        var (intact, copied) = (Backups()[^1], _scene.Target.Names());
        for (var i = 0; i < 3; i++)
        {
            _store.Put(1, "replaced", ClusterCalls.RandomBytes(10_000, (ulong)i + 2));
            _store.Perform(new CreateBackupRequest(null, new BackupSpec { IsFull = true }));
        }

        _scene.Target.Names().Except(copied).Where(name => name.Split('/')[1] == area).ToList().ForEach(name => _scene.Target.Objects.Remove(name));
        _store.Refuse(new RestoreSpec(Find(keyspace: null)) { Keyspace = "default", As = "copy" });

        Assert.Matches($"intact backup is {intact}", Assert.Throws<StoreException>(() => Find(keyspace: null)).Message);
    }

    private static PruneBackupsRequest Pruning(string keep) => new(null, Retention.Parse(keep), isDryRun: false);

    private static Func<string, string, TargetFault> RefuseReadsOf(string refused) =>
        (action, name) => action == "read" && name == refused ? TargetFault.Refusal : TargetFault.None;

    private void AssertNothingIsMarked() => Assert.DoesNotContain(_scene.Target.Names(), static name => name.Contains("/damaged/", StringComparison.Ordinal));

    private BackupId BackUpOnTheNextDay()
    {
        _store.ProcessOf(1).Skew += TimeSpan.FromDays(1);
        _store.Write("order", "paid");
        return _store.TakeBackup();
    }

    /// <summary>Starts a store, and runs it until shortly after its third backup.</summary>
    private void Start(int datacenters = 1, string target = "only", bool schedules = true)
    {
        _store = _scene.StartRemote(datacenters, target);
        _store.PutKeyspace(new KeyspaceWish("orders") { Buckets = 1 });
        _store.Fill(20, "orders");
        _store.Put(1, "file", ClusterCalls.RandomBytes(10_000));
        if (schedules)
        {
            _store.Execute(1, new SetScheduleRequest(target, new BackupSchedule(Every, Retention.Parse("24h,14d,8w"))));
            _store.World.RunFor(2.3 * Every);
        }
    }

    private (OperationStatus Restore, Action Resume) BeginPausedRestore(BackupId id)
    {
        var restore = _store.Execute(1, new RestoreRequest(new RestoreSpec(id) { Keyspace = "orders", As = "before" }));
        string? chunk = null;
        _scene.Remote.Fault = (action, name) =>
        {
            chunk ??= action == "read" && name.Contains("/chunks/", StringComparison.Ordinal) && _store.StatusOf(restore).Step == "loading" ? name : null;
            return name == chunk && action == "read" ? TargetFault.Failure : TargetFault.None;
        };
        _store.RunUntil(() => chunk is not null);
        return (restore, () => _scene.Remote.Fault = static (_, _) => TargetFault.None);
    }

    private BackupId Find(string? keyspace) =>
        _store.Execute(1, new FindBackupRequest(new WallTime(Service.Time.GetUtcNow().ToUnixTimeMilliseconds()), null, keyspace)).Backup.Id;

    private List<BackupId> Backups() =>
    [
        .. _scene.Target.Names().Select(static name => name.Split('/')).Where(static parts => parts[1] == Area.Manifests)
            .Select(static parts => BackupId.Parse(parts[2])).OrderBy(static id => id.Sequence),
    ];
}
