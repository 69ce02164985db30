using System.Diagnostics.Metrics;
using OrleansStore.Archive.Folders;
using OrleansStore.Archive.Manifests;
using OrleansStore.Archive.Pruning;
using OrleansStore.Archive.Targets;
using OrleansStore.Archive.Writing;
using OrleansStore.Backup;
using OrleansStore.Backup.Hosting;
using OrleansStore.Backup.Requests;
using OrleansStore.Backup.Rescues;
using OrleansStore.Backup.Restores;
using OrleansStore.Backup.Schedules;
using OrleansStore.Embedded.Testing;
using OrleansStore.Service.Requests;
using OrleansStore.Service.Status;
using OrleansStore.Storage.Encryption;

namespace OrleansStore.Files.Tests.Restores;

/// <summary>A backup works in a shortage or an outage, and never reports a success that cannot be restored.</summary>
[Trait("Category", "Simulation"), Trait("Category", "Slow"), Trait("Category", "Virtual")]
public sealed class TroubledBackupTests : IDisposable
{
    private readonly RestoreScene _scene = new();
    private readonly VirtualCluster _store;

    public TroubledBackupTests()
    {
        _store = _scene.Start();
        _store.Fill(20);
        RunSchedules(_store, 1, 2);
    }

    public void Dispose() => _scene.Dispose();

    [Theory, InlineData("blobs", true), InlineData("blobs", false), InlineData("chunks", true), InlineData("chunks", false)]
    public void Backup_WritesALostObjectAgain_AndMarksTheEarlierBackup(string area, bool vanishes)
    {
        PutFiles(12);
        var first = _store.TakeBackup();
        var name = NamesIn(area)[0];
        _scene.Target.Objects[name][^1] ^= 1;
        Assert.True(!vanishes || _scene.Target.Objects.Remove(name));

        var second = _store.TakeBackup();

        _store.TakeBackup();
        _store.Restore(new RestoreSpec(second) { Keyspace = "default", As = "copy" });
        Assert.Equal(first, Assert.Single(List().Backups, static backup => backup.Damage is not null).Id);
        Assert.InRange(NamesIn("blobs").Count, 12, area == "blobs" ? 13 : 20);
    }

    [Theory, InlineData(false), InlineData(true)]
    public void Backup_ContinuesAFailedRun_InAnotherDatacenter_WithoutItsAlteredObjects(bool isKilled)
    {
        PutFiles(90);
        _scene.Target.Before = (_, _) => NamesIn("blobs").Count < 80 ? Task.CompletedTask
            : isKilled ? new TaskCompletionSource().Task
            : throw new IOException("The line is down.");
        var failing = _store.Execute(3, new CreateBackupRequest(null));
        if (isKilled)
        {
            _store.RunUntil(() => _scene.Target.Objects.Count >= 80 && NamesIn("blobs").Count >= 80);
            _store.Restart(3);
        }
        else
        {
            Assert.Throws<StoreException>(() => _store.Await(failing, through: 3));
        }

        var saved = NamesIn("blobs");
        _scene.Target.Objects[saved[0]][^1] ^= 1;
        _scene.Target.Objects[saved[1]] = _scene.Target.Objects[saved[1]][..^1];
        _scene.Target.Objects[saved[2]] = _scene.Target.Objects[saved[3]];
        List<string> calls = [];
        _scene.Target.Before = (action, name) =>
        {
            calls.AddRange(name.Contains("/blobs/", StringComparison.Ordinal) ? [action] : []);
            return Task.CompletedTask;
        };
        var id = _store.TakeBackup();

        Assert.Equal(10 + 3, calls.Count(static action => action == "write"));
        Prune();
        _store.Perform(new VerifyBackupRequest(id, null));
    }

    [Fact]
    public void Cancellation_EndsARunAtAHangingTarget_AndFreesTheLock()
    {
        var hangs = false;
        _scene.Target.Before = (_, name) =>
            (hangs |= name.Contains("/chunks/", StringComparison.Ordinal)) ? new TaskCompletionSource().Task : Task.CompletedTask;
        var running = _store.Execute(1, new CreateBackupRequest(null));
        _store.RunUntil(() => hangs);
        var waiting = _store.Execute(1, new CreateBackupRequest(null));

        Assert.All([waiting, running], each => Assert.Matches("cancelled", _store.Execute(1, new CancelOperationRequest(each.Id)).Error?.Message));

        _scene.Target.Before = null;
        Assert.Equal(_store.TakeBackup(), Assert.Single(List().Backups).Id);
    }

    [Theory, InlineData(false), InlineData(true)]
    public void BackupAndPruning_Work_WhenAllDisksAreFull(bool refusesDeletes)
    {
        var first = _store.TakeBackup();
        _store.TakeBackup();
        _store.Write("last", "1");
        var fill = Transaction.Of(refusesDeletes ? Operation.Delete("absent") : RestoreCalls.PutOf("more", "1"));
        for (var free = 1L << 32; _store.Commit(fill).Status != WriteStatus.DiskFull; free /= 2)
        {
            Assert.NotEqual(0, free);
            foreach (var disk in _store.Numbers.Select(_store.DiskOf))
            {
                disk.CapacityBytes = disk.UsedBytes + free;
            }

            _store.World.RunFor(TimeSpan.FromSeconds(6));
        }

        var id = _store.TakeBackup();
        Prune();

        Assert.Equal(refusesDeletes, id.IsRescue);
        Assert.DoesNotContain(List().Backups, backup => backup.Id == first);
        var restored = _scene.Start(datacenters: 1);
        restored.Restore(new RestoreSpec(id));
        Assert.Equal(_store.List(), restored.List());
    }

    [Fact]
    public void Backup_IsPartial_AndDisplacesNoCompleteOne_WhenADeadDatacenterHasAFileAndAKeyspace()
    {
        _store.PutKeyspace(new KeyspaceWish("cache") { Buckets = 1, Policy = new KeyspacePolicy { FileCopies = 1 } });
        _store.PutKeyspace(new KeyspaceWish("local") { Buckets = 1, Policy = new KeyspacePolicy { Synchronous = ["dc3"] } });
        _store.Write("a", "1", "local");
        var complete = _store.TakeBackup();
        _store.Put(3, "far", ClusterCalls.RandomBytes(10_000), "cache");
        _store.Put(1, "near", ClusterCalls.RandomBytes(10_000), "cache");
        _store.Kill(3);

        Assert.Matches("is partial: 2 ", Assert.Throws<StoreException>(() => _store.TakeBackup()).Message);

        var run = _store.Execute(1, new ListOperationsRequest())[0];
        Assert.Matches("keyspace local .* file 'far'", string.Join(' ', run.Notes));
        _store.World.RunFor(TargetScheduler.CheckInterval);
        Assert.Matches("is partial", List(through: 2).LastError);
        var restored = _scene.Start();
        Assert.Matches("--skip-damaged", restored.Refuse(new RestoreSpec(run.Backup!.Value) { Replaces = true }).Message);
        Assert.Matches("--skip-damaged", restored.Refuse(new RestoreSpec(run.Backup.Value)).Message);
        Assert.Matches("'far' is left out", string.Join(' ', restored.Restore(new RestoreSpec(run.Backup.Value) { SkipsDamaged = true }).Notes));
        Assert.Equal(ClusterCalls.RandomBytes(10_000), restored.Read(1, "near", "cache"));
        Assert.Equal(_store.List(), restored.List());

        var selective = _store.Perform(new CreateBackupRequest(null, new BackupSpec { Excluded = ["cache", "local"] })).Backup!.Value;
        Prune();
        Assert.Equal([selective, complete], List().Backups.Select(static backup => backup.Id));
        Assert.Null(List().LastError);
    }

    [Fact]
    public void PartialBackup_DisplacesNoSuccessfulOne_WhenBothExcludeAKeyspace()
    {
        _store.PutKeyspace(new KeyspaceWish("cache") { Buckets = 1 });
        _store.PutKeyspace(new KeyspaceWish("local") { Buckets = 1, Policy = new KeyspacePolicy { Synchronous = ["dc3"] } });
        _store.Write("a", "1", "local");
        var spec = new BackupSpec { Excluded = ["cache"] };
        var successful = _store.Perform(new CreateBackupRequest(null, spec)).Backup!.Value;
        _store.Kill(3);
        Assert.Matches("is partial", Assert.Throws<StoreException>(() => _store.Perform(new CreateBackupRequest(null, spec))).Message);

        Prune();

        Assert.Contains(List().Backups, backup => backup.Id == successful);
    }

    [Fact]
    public void PartialBackup_ReplacesNoKeyspaceUnasked_WhenItIsStoredAsARescue()
    {
        _store.PutKeyspace(new KeyspaceWish("cache") { Buckets = 1, Policy = new KeyspacePolicy { FileCopies = 1 } });
        _store.Put(3, "far", ClusterCalls.RandomBytes(10_000), "cache");
        _store.Kill(3);
        var service = BackupService.Of(_store.RouterOf(1));
        var id = BackupId.ForRescue(service.StoreId, service.Time.GetUtcNow());
        _store.Run(1, async () =>
        {
            var writer = await BackupWriter.StartAsync(service.Folder(null), id, default);
            await service.Environment.CopyAsync(writer, default);
            await writer.CommitAsync(default);
        });

        Assert.Matches("--skip-damaged", _scene.Start().Refuse(new RestoreSpec(id) { Replaces = true }).Message);
    }

    [Fact]
    public void Schedule_LeavesOutItsKeyspaces_AndRefusesUnknownOnes()
    {
        _store.PutKeyspace(new KeyspaceWish("cache") { Buckets = 1 });
        Assert.All(["default", "cash", "a,b", ""], name => Assert.Equal(ErrorCode.BadRequest, Assert.Throws<StoreException>(() => Schedule(name)).Code));

        Schedule("cache");
        _store.World.RunFor(2 * TargetScheduler.CheckInterval);

        Assert.Equal(["default"], Assert.Single(List().Backups).Summary!.Keyspaces);
    }

    [Fact]
    public void EmptiedTarget_IsRefusedAndReported_AlsoAfterARestart()
    {
        _store.TakeBackup();
        _scene.Target.Objects.Clear();
        _store.Restart(1);
        RunSchedules(_store, 1);
        _store.World.RunFor(TimeSpan.FromSeconds(10));

        Assert.Matches("vanished", List().LastError);
        Assert.Equal(ErrorCode.Unsafe, Assert.Throws<StoreException>(() => _store.TakeBackup()).Code);
        Assert.Equal(ErrorCode.Unsafe, Assert.Throws<StoreException>(() => Schedule()).Code);
        Assert.Empty(_scene.Target.Objects);
        _store.Perform(new CreateBackupRequest(null, new BackupSpec { IsNewTarget = true }));
        _store.TakeBackup();
        Assert.Null(List().LastError);
    }

    [Fact]
    public void Backup_Fails_WhenItsVolumeVanishesDuringTheRun()
    {
        _scene.Target.Before = (action, name) =>
        {
            if (action == "write" && name.EndsWith("/2", StringComparison.Ordinal))
            {
                _scene.Target.Objects.Clear();
            }

            return Task.CompletedTask;
        };

        Assert.Matches("vanished", Assert.Throws<StoreException>(() => _store.TakeBackup()).Message);
        Assert.Empty(NamesIn("manifests"));
    }

    [Fact]
    public void DatacenterWithoutAKey_AddsNoPlaintext_UnlessItIsAllowed()
    {
        var service = BackupService.Of(_store.RouterOf(1));
        var id = service.StoreId;
        var encrypted = new StoreFolder(service.Target(null), id, MasterKeys.Parse(Enumerable.Repeat((byte)'a', 64).ToArray(), "test"));
        _store.Run(1, async () =>
        {
            var writer = await BackupWriter.StartAsync(encrypted, BackupId.Create(id, DateTimeOffset.UnixEpoch, 1), default);
            writer.Begin(DateTimeOffset.UnixEpoch, 1, []);
            await writer.CommitAsync(default);
        });

        Assert.Matches("--allow-plaintext", Assert.Throws<StoreException>(() => _store.TakeBackup()).Message);
        Assert.Matches("--allow-plaintext", Assert.Throws<StoreException>(() => _store.Perform(new RescueRequest(null, null, isDryRun: false))).Message);
        Assert.Single(_scene.Target.Objects);
        _store.Perform(new CreateBackupRequest(null, new BackupSpec { AllowsPlaintext = true }));
        _store.TakeBackup();
    }

    [Theory, InlineData("write"), InlineData("list")]
    public void AnyException_ReachesTheMetrics(string failingAction)
    {
        using var store = new VirtualCluster(new ClusterSettings { Datacenters = 1, Backup = OptionsWith(failingAction) });
        RunSchedules(store, 1);
        Dictionary<string, long> values = [];
        using var listener = new MeterListener();
        listener.InstrumentPublished = static (instrument, self) =>
        {
            if (instrument.Name.StartsWith("orleansstore.backup.fail", StringComparison.Ordinal))
            {
                self.EnableMeasurementEvents(instrument);
            }
        };
        listener.SetMeasurementEventCallback<long>((instrument, value, tags, _) => values[$"{instrument.Name} {tags[1].Value}"] = value);
        listener.Start();
        _scene.Target.Before = (action, _) => action == failingAction ? throw new InvalidOperationException("An assembly is missing.") : Task.CompletedTask;

        Assert.Throws<StoreException>(() => store.TakeBackup());

        store.World.RunFor(TimeSpan.FromSeconds(1));
        listener.RecordObservableInstruments();
        Assert.Equal((1, 1), (values[$"orleansstore.backup.failing {failingAction}"], values[$"orleansstore.backup.failures {failingAction}"]));
    }

    [Fact]
    public void DefaultHold_Suffices_For24WritersAtARoundTripOf300Milliseconds()
    {
        using var store = new VirtualCluster(new ClusterSettings { Latency = TimeSpan.FromMilliseconds(150), Backup = OptionsWith("far") });
        var (writes, isDone) = (0, false);
        var writers = Enumerable.Range(0, 24).Select(writer => store.Begin((writer % 3) + 1, async () =>
        {
            for (; !isDone; writes++)
            {
                await store.ExecuteAsync((writer % 3) + 1, new CommitRequest(Transaction.Of(RestoreCalls.PutOf($"key-{writer}", "1")), default));
            }

            return true;
        })).ToList();
        store.RunUntil(() => writes > 200);

        var run = store.Perform(new CreateBackupRequest(null));

        isDone = true;
        store.Finish(Task.WhenAll(writers));
        Assert.Equal(24, run.Records);
        Assert.InRange(run.Ended!.Value - run.Started, TimeSpan.Zero, TimeSpan.FromSeconds(8));
    }

    private static void RunSchedules(VirtualCluster store, params int[] numbers) => Array.ForEach(numbers, number => store.Run(number, () =>
    {
        store[number].Backups.RunSchedules();
        return Task.CompletedTask;
    }));

    private BackupOptions OptionsWith(string name) => new() { Targets = new Dictionary<string, IBackupTarget> { [name] = _scene.Target } };

    private void Schedule(params string[] excluded) =>
        _store.Execute(1, new SetScheduleRequest("only", new BackupSchedule(TimeSpan.FromHours(1), Retention.Parse("1h")) { Excluded = excluded }));

    private void Prune() => _store.Perform(new PruneBackupsRequest(null, Retention.Parse("0h"), isDryRun: false));

    private ListedTarget List(int through = 1) => _store.Execute(through, new ListBackupsRequest(null, 100))[0];

    private List<string> NamesIn(string area) => [.. _scene.Target.Names().Where(name => name.Split('/')[1] == area)];

    private void PutFiles(int count)
    {
        for (var i = 0; i < count; i++)
        {
            _store.Put(1, $"file-{i}", ClusterCalls.RandomBytes(10_000, (ulong)i));
        }
    }
}
