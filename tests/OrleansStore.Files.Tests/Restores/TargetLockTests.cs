using OrleansStore.Archive.Manifests;
using OrleansStore.Archive.Pruning;
using OrleansStore.Archive.Targets;
using OrleansStore.Backup;
using OrleansStore.Backup.Operations;
using OrleansStore.Backup.Hosting;
using OrleansStore.Backup.Requests;
using OrleansStore.Backup.Restores;
using OrleansStore.Backup.Schedules;
using OrleansStore.Embedded.Testing;
using OrleansStore.Storage.Testing;

namespace OrleansStore.Files.Tests.Restores;

/// <summary>Backups to one place exclude each other, and backups to different places do not.</summary>
[Trait("Category", "Simulation"), Trait("Category", "Slow"), Trait("Category", "Virtual")]
public sealed class TargetLockTests : IDisposable
{
    private static readonly TimeSpan Every = TimeSpan.FromSeconds(30);

    private readonly RestoreScene _scene = new();
    private readonly MemoryBackupTarget _far = new() { Location = "far" };
    private VirtualCluster _store = null!;

    public void Dispose() => _scene.Dispose();

    [Fact]
    public void SlowBackupToAnotherTarget_DelaysNoSchedule_AndShowsItsOwnInstant()
    {
        Start();
        var (slow, expected) = (BeginSlowBackup(), _store.List());
        _store.Execute(1, new SetScheduleRequest("main", new BackupSchedule(Every, Retention.Parse("24h"))));

        for (var i = 0; i < 3; i++)
        {
            _store.Write($"key-{i}", "changed");
            _store.World.RunFor(0.9 * Every);
        }

        var scheduled = _store.Execute(1, new ListBackupsRequest("main", 100))[0].Backups;
        Assert.Equal((3, null), (scheduled.Count, _store.StatusOf(slow).Ended));
        Assert.Equal(_store.List(), ListRestored(scheduled[0].Id));
        Assert.Equal(expected, ListRestored(Finish(slow)));
    }

    [Theory, InlineData("far", "elsewhere"), InlineData("other", "far")]
    public void PlaceWithAnotherPathOrName_GetsOneBackupAtATime(string name, string location)
    {
        Start();
        var same = new MemoryBackupTarget { Objects = _far.Objects, Location = location };
        _store.Configure(2, settings => settings with { Backup = OptionsOf((name, same)) });
        _store.Restart(2);

        AssertWaitsFor(BeginSlowBackup(), name);
    }

    private static BackupOptions OptionsOf(params (string Name, IBackupTarget Target)[] targets) =>
        new() { Targets = targets.ToDictionary(static each => each.Name, static each => each.Target) };

    private void Start()
    {
        _store = _scene.Start(buckets: 16, adapt: settings => settings with { Backup = OptionsOf(("main", _scene.Target), ("far", _far)) });
        _store.Fill(60);
    }

    /// <summary>Starts a backup, and runs until it has its cut and has read the first buckets.</summary>
    private OperationStatus BeginSlowBackup()
    {
        var isCopying = false;
        _far.Before = (action, name) =>
            action == "write" && (isCopying = name.Contains("/chunks/", StringComparison.Ordinal)) ? _store.World.Delay(3 * Every) : Task.CompletedTask;
        var slow = _store.Execute(1, new CreateBackupRequest("far"));
        _store.RunUntil(() => isCopying);
        return slow;
    }

    private BackupId Finish(OperationStatus slow)
    {
        _far.Before = null;
        _store.RunUntil(() => _store.StatusOf(slow).Ended is not null, 4 * Every);
        return _store.Await(slow).Backup!.Value;
    }

    private void AssertWaitsFor(OperationStatus slow, string target)
    {
        var second = _store.Execute(2, new CreateBackupRequest(target));
        _store.World.RunFor(TimeSpan.FromSeconds(5));

        Assert.Equal(("waiting", null), (_store.StepOf(2), _store.StatusOf(slow).Ended));
        Assert.True(Finish(slow).Sequence < _store.Await(second, through: 2).Backup!.Value.Sequence);
    }

    private List<string> ListRestored(BackupId id)
    {
        _store.Restore(new RestoreSpec(id) { Keyspace = "default", As = "copy", Replaces = true });
        return _store.List("copy");
    }
}
