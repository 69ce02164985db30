using OrleansStore.Archive.Manifests;
using OrleansStore.Backup.Operations;
using OrleansStore.Backup.Rescues;
using OrleansStore.Backup.Restores;
using OrleansStore.Embedded.Testing;
using OrleansStore.Service.Requests;
using OrleansStore.Service.Status;
using OrleansStore.Storage.Testing;
using static OrleansStore.Files.Tests.Restores.RestoreCalls;

namespace OrleansStore.Files.Tests.Restores;

/// <summary>Saving the survivors of a store that has lost its majority.</summary>
[Trait("Category", "Simulation"), Trait("Category", "Virtual")]
public sealed class RescueTests : IDisposable
{
    private readonly RestoreScene _scene = new();

    public void Dispose() => _scene.Dispose();

    [Fact]
    public void Rescue_HasTheLastAcknowledgedWrites_AlsoAfterTheSurvivorRestarted()
    {
        var (store, bytes) = (_scene.Start(), ClusterCalls.RandomBytes(ClusterSettings.BlockBytes + 1));
        store.AwaitDisks();
        store.Put(1, "file", bytes);
        store.Fill(40);
        var expected = store.List();
        store.Write("last", "1");
        store.World.RunFor(TimeSpan.FromMilliseconds(10));
        store.Kill(2);
        store.Kill(3);
        store.Kill(1, CrashLoss.All);
        store.Start(1);
        store.World.RunFor(TimeSpan.FromSeconds(5));

        var report = Rescue(store, isDryRun: true);
        Assert.Empty(_scene.Target.Objects);
        var restored = RestoreElsewhere(Rescue(store));

        Assert.StartsWith("Out of reach: dc2, dc3.", report.Notes[0]);
        Assert.Matches("4 of 4 buckets survive, with 42 records and files. .* [1-9][0-9]* log entries are not known to be committed", report.Notes[1]);
        Assert.Equal(4, report.Notes.Count(static note => note.StartsWith("Bucket default/", StringComparison.Ordinal)));
        Assert.Equal([.. expected, "last=1"], restored.List());
        Assert.Equal(bytes, restored.Read(1, "file"));
    }

    [Fact]
    public void Rescue_TakesTheLongestLog_AndFillsLostBucketsFromABackup()
    {
        var store = _scene.Start(datacenters: 5);
        store.PutKeyspace(new KeyspaceWish("wide") { Buckets = 1, Policy = new KeyspacePolicy { Synchronous = ["dc1", "dc2", "dc3", "dc4", "dc5"] } });
        store.PutKeyspace(new KeyspaceWish("gone") { Buckets = 1, Policy = new KeyspacePolicy { Synchronous = ["dc3", "dc4", "dc5"] } });
        store.Write("a", "saved", "gone");
        store.Put(1, "file", ClusterCalls.RandomBytes(10_000), "gone");
        var backup = store.TakeBackup();
        store.Write("a", "lost", "gone");
        store.Kill(1);
        store.Write("b", "only dc2 has it", "wide");
        store.World.RunFor(TimeSpan.FromSeconds(1));
        Array.ForEach([3, 4, 5], number => store.Kill(number));
        store.Start(1);
        store.World.RunFor(TimeSpan.FromSeconds(3));

        var report = Rescue(store, isDryRun: true);
        Assert.Contains(report.Notes, static note => note.StartsWith("LOST: 1 of 1 buckets of the keyspace gone", StringComparison.Ordinal));
        var restored = RestoreElsewhere(Rescue(store, backup));

        Assert.Equal(["b=only dc2 has it"], restored.List("wide"));
        Assert.Equal(["a=saved"], restored.List("gone"));
        Assert.Equal(ClusterCalls.RandomBytes(10_000), restored.Read(1, "file", "gone"));
    }

    [Fact]
    public void FileWithoutASurvivingCopy_IsLeftOut_AndNamed()
    {
        var store = _scene.Start();
        store.AwaitDisks();
        store.PutKeyspace(new KeyspaceWish("single") { Buckets = 1, Policy = new KeyspacePolicy { FileCopies = 1 } });
        store.Put(1, "near", ClusterCalls.RandomBytes(10_000), "single");
        store.Put(2, "far", ClusterCalls.RandomBytes(10_000), "single");
        store.World.RunFor(TimeSpan.FromSeconds(1));
        store.Kill(2);
        store.Kill(3);
        store.World.RunFor(TimeSpan.FromSeconds(1));

        var rescue = Rescue(store);
        var restored = _scene.Start(datacenters: 1);
        var done = restored.Restore(new RestoreSpec(rescue.Backup!.Value));

        Assert.Contains(rescue.Notes, static note => note.StartsWith("LOST: up to 1 files", StringComparison.Ordinal));
        Assert.Contains("Keyspace single: the file 'far' is left out, because it lacks blocks or they are damaged.", done.Notes);
        Assert.Equal((true, false), (restored.Read(1, "near", "single") is not null, restored.Read(1, "far", "single") is not null));
    }

    [Theory, InlineData(false), InlineData(true)]
    public void Rescue_RefusesAnEmptiedTarget_UnlessItIsNew(bool restarts)
    {
        var store = _scene.Start();
        store.TakeBackup();
        store.Write("last", "1");
        store.World.RunFor(TimeSpan.FromSeconds(5));
        store.Kill(2);
        store.Kill(3);
        if (restarts)
        {
            store.Kill(1);
            store.Start(1);
        }

        store.World.RunFor(TimeSpan.FromSeconds(5));
        _scene.Target.Objects.Clear();

        Assert.Matches("rescue --new-target", Assert.Throws<StoreException>(() => Rescue(store)).Message);
        Assert.Empty(_scene.Target.Objects);
        Assert.Equal(["last=1"], RestoreElsewhere(store.Perform(new RescueRequest(null, null, isDryRun: false) { IsNewTarget = true })).List());
    }

    [Fact]
    public void Transaction_IsReportedAsTorn_WhenOneParticipantHasNoSurvivor()
    {
        var store = _scene.Start();
        store.PutKeyspace(new KeyspaceWish("gone") { Buckets = 1, Policy = new KeyspacePolicy { Synchronous = ["dc2", "dc3"] } });
        store.Commit(new Transaction([], [PutOf("a", "1"), PutOf("b", "1").In("gone")]));
        store.World.RunFor(TimeSpan.FromMilliseconds(50));
        store.Kill(2);
        store.Kill(3);
        store.World.RunFor(TimeSpan.FromSeconds(1));

        Assert.Contains(Rescue(store, isDryRun: true).Notes, static note => note.StartsWith("TORN", StringComparison.Ordinal) && note.Contains("gone/0"));
    }

    // The majority is lost at each stage of a transaction over all buckets.
    [Theory]
    [InlineData(3)]
    [InlineData(5)]
    [InlineData(7)]
    [InlineData(9)]
    [InlineData(13)]
    [InlineData(17)]
    public void Transaction_IsSavedWhollyOrNotAtAll_UnlessTheReportSaysSo(int milliseconds)
    {
        var store = _scene.Start();
        store.Fill(12);
        var transaction = new Transaction([], [.. Enumerable.Range(0, 12).Select(static i => PutOf($"key-{i}", "new"))]);
        var commit = store.Begin(2, () => store.ExecuteAsync(2, new CommitRequest(transaction, default)));
        store.World.RunFor(TimeSpan.FromMilliseconds(milliseconds));
        var isAcknowledged = commit.IsCompleted;
        store.Kill(2);
        store.Kill(3);
        store.World.RunFor(TimeSpan.FromSeconds(1));

        var rescue = Rescue(store);

        var changed = RestoreElsewhere(rescue).List().Count(static record => record.EndsWith("=new", StringComparison.Ordinal));
        Assert.DoesNotContain(rescue.Notes, static note => note.StartsWith("TORN", StringComparison.Ordinal));
        Assert.True(changed == 12 || (changed == 0 && !isAcknowledged), $"{changed} of 12 changes were saved. {string.Join(' ', rescue.Notes)}");
    }

    private static OperationStatus Rescue(VirtualCluster store, BackupId? fillFrom = null, bool isDryRun = false) =>
        store.Perform(new RescueRequest(target: null, fillFrom, isDryRun));

    private VirtualCluster RestoreElsewhere(OperationStatus rescue)
    {
        var store = _scene.Start(datacenters: 1);
        store.Restore(new RestoreSpec(rescue.Backup!.Value) { UsesDefaultPlacement = true });
        return store;
    }
}
