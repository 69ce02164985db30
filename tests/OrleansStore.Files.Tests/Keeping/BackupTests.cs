using OrleansStore.Embedded.Testing;
using OrleansStore.Files.Contents;
using OrleansStore.Files.Names;
using OrleansStore.Files.Records;
using OrleansStore.Files.Requests;
using OrleansStore.TestKit.Backups;
using static OrleansStore.Files.Tests.Keeping.KeptStore;

namespace OrleansStore.Files.Tests.Keeping;

/// <summary>A backup holds the blocks of the files of its cut, whatever the keepers do meanwhile.</summary>
[Trait("Category", "Simulation"), Trait("Category", "Virtual")]
public sealed class BackupTests
{
    private readonly TestBackups _backups = new();

    [Fact]
    public void Backup_HoldsEveryFile_NoUnusedBlock_AndCopiesEachBlockOnce()
    {
        using var cluster = Start();
        cluster.Put(1, "inline", Bytes(10));
        cluster.Put(1, "replaced", Bytes(Block));
        cluster.Put(1, "replaced", Bytes((2 * Block) + 1));
        cluster.Put(1, "first", Bytes(9000));
        cluster.Execute(1, new MoveFileRequest("first", PathInAnotherBucket(cluster, "first"), null, FileTerms.None));
        CollectionTests.Upload(cluster, "unfinished");
        cluster.Execute(1, new CommitUploadRequest(CollectionTests.Upload(cluster, "parts"), FileTerms.None));
        Assert.Equal(5, Take(cluster).Blocks.Count);

        cluster.Execute(1, new AppendFileRequest("parts", new FileBody(new MemoryStream(Bytes(7))), null, FileDescription.None, FileTerms.None));
        var backup = Take(cluster);

        Assert.Equal(Bytes(10), FileOf(backup, "inline"));
        Assert.Equal(Bytes((2 * Block) + 1), FileOf(backup, "replaced"));
        Assert.Equal(Bytes(9000), FileOf(backup, PathInAnotherBucket(cluster, "first")));
        Assert.Equal([.. Bytes(5001), .. Bytes(7)], FileOf(backup, "parts"));
        Assert.Equal((6, 6), (backup.Blocks.Count, _backups.Target.Names().Count(static name => name.Contains("blobs", StringComparison.Ordinal))));
    }

    [Fact]
    public void Keeper_SparesDeletedFiles_UntilTheBackupHasEnded()
    {
        using var cluster = Start();
        cluster.Put(1, "large", Bytes(12 * Block));
        var (taking, resume) = BeginAndStall(cluster);

        cluster.Execute(1, new DeleteFileRequest("large", FileTerms.None));
        cluster.World.RunFor(10 * Times.DefaultHistory);
        resume();

        Assert.Equal(Bytes(12 * Block), FileOf(cluster.Finish(taking), "large"));
        cluster.Await((0, 0, 0, 0), cluster.Stock);
    }

    [Fact]
    public void Backup_StartsOver_WhenBlocksAreCollectedWhileItsRunnerIsCutOff()
    {
        using var cluster = Start();
        cluster.Put(1, "large", Bytes(12 * Block));
        var (taking, resume) = BeginAndStall(cluster);

        cluster.Cut(1);
        cluster.World.RunFor(TimeSpan.FromSeconds(5));
        cluster.Execute(2, new DeleteFileRequest("large", FileTerms.None));
        cluster.World.RunFor(10 * Times.DefaultHistory);
        cluster.Heal(1);
        cluster.Await((0, 0, 0, 0), cluster.Stock);
        resume();

        Assert.Empty(cluster.Finish(taking).Records);
    }

    [Fact]
    public void Backup_NamesAFileWithoutAnIntactCopy_AndSucceedsOnceItIsDeleted()
    {
        using var cluster = Start();
        var moved = PathInAnotherBucket(cluster, "f");
        cluster.Put(1, "f", Bytes(Block));
        cluster.Await("1 2 3", () => cluster.Places());
        cluster.Execute(1, new MoveFileRequest("f", moved, null, FileTerms.None));
        cluster.CopiesOf(moved).ForEach(copy => cluster.Damage(copy, frame: 0));

        Assert.Contains($"'{moved}'", Assert.Single(Take(cluster).Manifest.Notes), StringComparison.Ordinal);
        cluster.Execute(1, new DeleteFileRequest(moved, FileTerms.None));
        Assert.Empty(Take(cluster).Records);

        // The bucket of the block is unchanged, but its copy in the last backup lacks the block.
        cluster.Execute(1, new UndeleteFileRequest(moved, null, FileTerms.None));
        Assert.True(Take(cluster).Manifest.Summary.IsPartial);
    }

    [Fact]
    public void Backup_NamesTheOldVersion_IfOnlyThatIsDamaged()
    {
        using var cluster = Start();
        cluster.Execute(1, new SetVersionRuleRequest("docs/", new()));
        var old = cluster.Execute(1, Requests.FileCalls.PutOf("docs/f", Bytes(Block))).File.Revision;
        cluster.Await("1 2 3", () => cluster.Places());
        cluster.CopiesOf("docs/f").ForEach(copy => cluster.Damage(copy, frame: 0));
        cluster.Put(1, "docs/f", Bytes(1));

        Assert.Equal(old, Assert.Single(cluster.Check().Faults).Version);
        Assert.Contains($"old version {old.Value} of the file 'docs/f'", Assert.Single(Take(cluster).Manifest.Notes), StringComparison.Ordinal);
    }

    private static string PathInAnotherBucket(VirtualCluster cluster, string path) => Enumerable.Range(0, 99).Select(static i => $"moved{i}")
        .First(other => cluster[1].Files.Router.BucketOf(FileLimits.KeyOf(other)) != cluster[1].Files.Router.BucketOf(FileLimits.KeyOf(path)));

    private static byte[] FileOf(TakenBackup backup, string path)
    {
        var name = backup.Records[("default", FileLimits.KeyOf(path))];
        var file = FileRecordLayout.Decode(name);
        var layout = file.HasLayout
            ? PartLayout.Decode(backup.Records[("default", ContentKeys.Of(ContentKind.Layout, file.Content))].Value.Span)
            : PartLayout.Empty;
        var blocks = layout.Parts.Add((0, 0)).SelectMany(part =>
            backup.Blocks.Where(block => block.Key.Bytes.Span.StartsWith(ContentKeys.Blocks(file.Content, part.Item1).Bytes.Span)));
        return [.. FileRecordLayout.TailOf(name.Value).Span, .. blocks.SelectMany(static block => block.Value)];
    }

    /// <summary>Starts a backup whose target accepts no block until the returned action is called.</summary>
    private (Task<TakenBackup> Taking, Action Resume) BeginAndStall(VirtualCluster cluster)
    {
        var target = new TaskCompletionSource();
        _backups.Target.Before = (_, name) => name.Contains("blobs", StringComparison.Ordinal) ? target.Task : Task.CompletedTask;
        var taking = cluster.Begin(1, () => _backups.TakeAsync(cluster[1]));
        cluster.World.RunFor(TimeSpan.FromSeconds(1));
        return (taking, () => cluster.Run(1, () => Task.FromResult(target.TrySetResult())));
    }

    private TakenBackup Take(VirtualCluster cluster) => cluster.Run(1, () => _backups.TakeAsync(cluster[1]));
}
