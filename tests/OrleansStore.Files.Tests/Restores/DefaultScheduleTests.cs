using OrleansStore.Archive.Manifests;
using OrleansStore.Backup.Requests;
using OrleansStore.Embedded.Testing;

namespace OrleansStore.Files.Tests.Restores;

/// <summary>A target for which no schedule was ever set.</summary>
[Trait("Category", "Simulation"), Trait("Category", "Virtual")]
public sealed class DefaultScheduleTests : IDisposable
{
    private static readonly TimeSpan Wait = TimeSpan.FromMinutes(8);

    private readonly RestoreScene _scene = new();
    private readonly VirtualCluster _store;

    public DefaultScheduleTests() => _store = _scene.Start(datacenters: 1, buckets: 1);

    public void Dispose() => _scene.Dispose();

    [Theory, InlineData(false), InlineData(true)]
    public void Backup_IsTaken_OnceTheStoreHasData_UnlessTheScheduleIsOff(bool isOff)
    {
        _store.World.RunFor(Wait);
        Assert.Empty(Backups());
        if (isOff)
        {
            _store.Execute(1, new SetScheduleRequest("only", null));
        }

        _store.Write("a", "1");
        _store.World.RunFor(Wait);

        Assert.Equal(isOff ? 0 : 1, Backups().Count);
    }

    [Fact]
    public void Pruning_DeletesOnlyTheBackupsThatTheScheduleHasTaken()
    {
        _store.Write("a", "1");
        var manual = _store.TakeBackup();
        HashSet<BackupId> taken = [];

        for (var day = 0; day < 40; day++)
        {
            _store.Kill(1);
            _store.World.RunFor(TimeSpan.FromDays(1));
            _store.Restart(1);
            _store.World.RunFor(Wait);
            taken.UnionWith(Backups());
        }

        Assert.Equal(41, taken.Count);
        Assert.Contains(manual, Backups());
        Assert.InRange(Backups().Count, 9, 13);
    }

    private List<BackupId> Backups() => [.. Assert.Single(_store.Execute(1, new ListBackupsRequest("only", 100))).Backups.Select(static each => each.Id)];
}
