using System.Text;
using OrleansStore.Backup.Requests;
using OrleansStore.Backup.Restores;
using OrleansStore.Embedded.Testing;
using OrleansStore.Files.Records;
using OrleansStore.Files.Requests;
using OrleansStore.Files.Tests.Requests;
using OrleansStore.Service.Requests;
using OrleansStore.Service.Status;

namespace OrleansStore.Files.Tests.Restores;

/// <summary>Restores of a part of a backup, and into keyspaces that exist.</summary>
[Trait("Category", "Simulation"), Trait("Category", "Virtual")]
public sealed class SelectiveRestoreTests : IDisposable
{
    private static readonly string[] Paths = ["key-1.txt", "other"];

    private readonly RestoreScene _scene = new();
    private readonly VirtualCluster _store;
    private readonly RestoreSpec _copy;

    public SelectiveRestoreTests()
    {
        _store = _scene.Start();
        _store.PutKeyspace(new KeyspaceWish("orders") { Buckets = 2, Policy = new KeyspacePolicy { History = TimeSpan.FromHours(2) } });
        _store.Fill(20, "orders");
        Array.ForEach(Paths, path => _store.Put(1, path, ClusterCalls.RandomBytes(10_000), "orders"));
        _copy = new RestoreSpec(_store.TakeBackup()) { Keyspace = "orders", As = "copy" };
    }

    public void Dispose() => _scene.Dispose();

    [Fact]
    public void SkipDamaged_RestoresAllButTheFileOfADamagedBlob_AndMarksTheBackup()
    {
        Damage("blobs");

        var notes = _store.Restore(_copy with { SkipsDamaged = true }).Notes;

        var lost = Assert.Single(Paths, path => _store.Read(1, path, "copy") is null);
        Assert.Matches($"restored 21 .*'{lost}' is left out", string.Join(' ', notes));
        Assert.Equal(_store.List("orders"), _store.List("copy"));
        Assert.NotNull(_store.Execute(1, new GetBackupRequest(_copy.Backup, null)).Backup.Damage);
    }

    [Fact]
    public void SkipDamaged_NamesTheRangeOfADamagedChunk()
    {
        Damage("chunks");
        Assert.Matches("--skip-damaged", _store.Refuse(_copy).Message);

        var notes = _store.Restore(_copy with { SkipsDamaged = true }).Notes;

        var firstLost = _store.List("orders").Except(_store.List("copy")).First().Split('=')[0];
        Assert.Matches($"from '{firstLost}' to its end", string.Join(' ', notes));
        Assert.NotEmpty(_store.List("copy"));
    }

    [Fact]
    public void Prefix_SelectsRecordsAndFiles_AndNeverReplacesTheOriginal()
    {
        var spec = _copy with { Prefix = "key-1"u8.ToArray() };

        _store.Restore(spec);

        Assert.Equal(11, _store.List("copy").Count);
        Assert.Equal([true, false], Paths.Select(path => _store.Read(1, path, "copy") is not null));
        Assert.Equal(ErrorCode.BadRequest, _store.Refuse(spec with { As = null, Replaces = true }).Code);
    }

    [Theory]
    [InlineData("other", false)]
    [InlineData("va", true)]
    [InlineData("vault/a", true)]
    public void Prefix_TakesOnlyTheRulesOfTheRestoredDirectories(string prefix, bool hasLock)
    {
        _store.Execute(1, new SetVersionRuleRequest("vault/", new(IsLocked: true)), "orders");
        _store.Execute(1, FileCalls.PutOf("vault/a", [1]), "orders");

        _store.Restore(_copy with { Backup = _store.TakeBackup(), Prefix = Encoding.UTF8.GetBytes(prefix) });

        Assert.Equal(hasLock, _store.Execute(1, new GetVersionRuleRequest("vault/"), "copy") is { IsLocked: true });
    }

    [Fact]
    public void CancelledRestore_IsResumed_OnlyWithTheSamePrefix()
    {
        _scene.PauseWhileLoading(_store, afterReads: 1);
        var running = _store.Execute(1, new RestoreRequest(_copy));
        _store.RunUntil(() => _store.StepOf(1) == "loading");
        Assert.NotNull(_store.Execute(1, new CancelOperationRequest(running.Id)).Error);
        _scene.Target.Before = null;

        Assert.Matches("is being restored", _store.Refuse(_copy with { Prefix = "key-1"u8.ToArray() }).Message);

        _store.Restore(_copy);
        Assert.Equal(_store.List("orders"), _store.List("copy"));
    }

    [Fact]
    public void EmptyKeyspace_IsFilled_AndGetsThePolicyOfTheBackup()
    {
        _store.PutKeyspace(new KeyspaceWish("copy") { Buckets = 1 });

        _store.Restore(_copy);

        Assert.Equal(_store.List("orders"), _store.List("copy"));
        Assert.Equal(TimeSpan.FromHours(2), _store.Execute(1, new ListKeyspacesRequest()).Single(static each => each.Name == "copy").Policy.History);
        Assert.Matches("is not empty", _store.Refuse(_copy).Message);
    }

    [Fact]
    public void FileThatWasNotWrittenThroughS3_KeepsItsEntityTag()
    {
        _store.Restore(_copy);

        using var original = _store.Execute(1, new OpenFileRequest("other"), "orders")!;
        using var restored = _store.Execute(1, new OpenFileRequest("other"), "copy")!;
        Assert.Equal(EntityTags.Of(original.Info), EntityTags.Of(restored.Info));
    }

    private void Damage(string area) => _scene.Target.Objects[_scene.Target.Names().First(name => name.Split('/')[1] == area)][^1] ^= 1;
}
