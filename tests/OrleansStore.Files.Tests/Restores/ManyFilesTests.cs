using OrleansStore.Archive.Chunks;
using OrleansStore.Archive.Folders;
using OrleansStore.Archive.Manifests;
using OrleansStore.Archive.Objects;
using OrleansStore.Archive.Targets;
using OrleansStore.Archive.Writing;
using OrleansStore.Backup.Cuts;
using OrleansStore.Backup.Restores;
using OrleansStore.Files.Records;
using OrleansStore.Placement;
using OrleansStore.Placement.Hashing;
using OrleansStore.Storage.Testing;

namespace OrleansStore.Files.Tests.Restores;

/// <summary>The parts of a backup and a restore that must not hold an entry for each file.</summary>
[Trait("Category", "Unit"), Trait("Category", "Virtual")]
public sealed class ManyFilesTests
{
    private static readonly ObjectReference TenBytes = new(default, 0, string.Empty, 10, 10, 0);

    [Theory]
    [InlineData(3000, 12)]
    [InlineData(int.MaxValue, 200)]
    public async Task Join_FindsBlocksAcrossChunksAndBuckets_AndHoldsOneBatchOfNames(int batchBytes, int maxHeld)
    {
        // Each file has three blocks, and each chunk two. The middle block of file 7 is missing.
        var random = new SplitMix64(1);
        var contents = Enumerable.Range(0, 200).Select(_ => ContentId.Create((ushort)random.NextUInt64(), random)).ToList();
        var chunks = Enumerable.Range(0, 600).Where(static i => i != 22)
            .Select(i => new BackupRecord(RecordOf(ContentKeys.Block(contents[i / 3], 0, 10 * ((i % 3) + 1)), []), new(TenBytes with { Number = i })))
            .OrderBy(static block => block.Record.Key)
            .GroupBy(static block => FileHash.Expand(ContentKeys.BitsOf(block.Record.Key.Bytes.Span)).BucketOf(new BucketCount(4)))
            .Select(static bucket => bucket.Chunk(2).ToList()).ToList();
        var buckets = chunks.Select(static (bucket, number) => new BackupBucket((uint)number, new BucketPosition(1, 1))
        {
            Chunks = [.. bucket.Select(static chunk => new ChunkReference(TenBytes, chunk.Length, NamespaceId.Contents.Value, chunk[0].Record.Key.Bytes))],
        });
        var (listed, reads, found) = (0, 0, new Dictionary<string, IEnumerable<int>?>());

        await foreach (var (name, file) in new FileJoin([.. buckets], Read, batchBytes).RunAsync(contents.Select(NameOf).ToAsyncEnumerable(), default))
        {
            Assert.InRange(listed - found.Count, 1, maxHeld);
            found.Add(name.GetText(), file?.Blobs.Select(static blob => (int)blob.Object.Number));
        }

        Assert.All(Enumerable.Range(0, 200), i => Assert.Equal(i == 7 ? null : Enumerable.Range(3 * i, 3), found[$"{i}"]));
        Assert.InRange(reads, 1, maxHeld == 200 ? chunks.Sum(static bucket => bucket.Count) : 600);

        StoreRecord NameOf(ContentId content)
        {
            var info = new StoreFileInfo { Path = $"{listed++}", Size = 30, Content = content, Modified = DateTimeOffset.UnixEpoch };
            return RecordOf(FileLimits.KeyOf(info.Path), FileRecordLayout.Encode(info, []));
        }

        Task<List<BackupRecord>> Read(BackupBucket bucket, int index, CancellationToken cancellationToken)
        {
            reads++;
            return Task.FromResult(chunks[(int)bucket.Number][index].ToList());
        }
    }

    [Fact]
    public void UnusedBlocks_BeyondTheirLimit_CountAsUsed()
    {
        var contents = Enumerable.Range(1, 20).Select(static i => new ContentId((uint)i)).ToList();
        var (deleted, uploaded) = (new UnusedBlocks(5), new UnusedBlocks(5));

        contents.ForEach(content => deleted.Observe(RecordOf(ContentKeys.TrashOfUpload(content), [])));
        contents.ForEach(content => uploaded.Observe(RecordOf(ContentKeys.Of(ContentKind.Layout, content), new PartLayout([(1, 10)]).Encode())));

        Assert.Equal(5, contents.Count(content => deleted.Contains(ContentKeys.Block(content, 0, 10).Bytes.Span)));
        Assert.DoesNotContain(contents, content => uploaded.Contains(ContentKeys.Block(content, 1, 10).Bytes.Span));
    }

    [Fact]
    public void NumberSet_IsExact_AndTakesAFewBytesForEachNumber()
    {
        var (set, before) = (new NumberSet<ulong>(), GC.GetAllocatedBytesForCurrentThread());
        for (var number = 0; number < 100_000; number++)
        {
            set.Add(1, number - (number % 5));
        }

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 1, 400_000);
        Assert.Equal(20_000, set.Count);
        Assert.DoesNotContain(Enumerable.Range(0, 100_000), number => set.Contains(1, number) != (number % 5 == 0) || set.Contains(2, number));
    }

    [Fact]
    public async Task UnfinishedRuns_KeepALimitedNumberOfObjects_OfAnySize()
    {
        var calls = new TargetCalls(new MemoryBackupTarget(), TimeProvider.System, TimeSpan.Zero);
        var (folder, codec) = (new StoreFolder(calls, new StoreId(1), keys: null), ObjectCodec.ForWriting(null));
        var run = BackupId.Create(folder.Store, DateTimeOffset.UnixEpoch, 1);
        byte[][] blobs = [new byte[3 << 20], [1], [2], [3]];
        await folder.WriteTextAsync($"{Area.Runs}/{run}", "full", default);
        foreach (var (number, blob) in blobs.Index())
        {
            using var stored = codec.Encode(blob, []);
            await folder.WriteAsync($"{Area.Blobs}/{run}/{number}", stored.Memory, default);
        }

        var unfinished = new UnfinishedRuns(folder, codec, maxObjects: 2);
        await unfinished.ReadAsync(0, 2, default);

        Assert.Equal([0, 1, null, null], blobs.Select(blob => unfinished.Find(Area.Blobs, codec.Hash(blob))?.Number));
    }

    [Fact, Trait("Category", "Slow")]
    public async Task Folder_ListsSeveralBatches_WhileTheirObjectsAreDeleted()
    {
        var root = Directory.CreateTempSubdirectory("backup-");
        try
        {
            var (target, run) = (new FolderBackupTarget(root.FullName), root.CreateSubdirectory("store/blobs/run").FullName);
            Enumerable.Range(0, 3072).ToList().ForEach(number => File.Create(Path.Join(run, $"{number}")).Dispose());

            await foreach (var name in target.ListAsync("store/blobs", default))
            {
                await target.DeleteAsync(name, default);
            }

            Assert.False(Directory.Exists(run));
        }
        finally
        {
            root.Delete(recursive: true);
        }
    }

    private static StoreRecord RecordOf(StoreKey key, byte[] value) =>
        new() { Key = key, Value = value, ValueBytes = value.Length, CreateRevision = new(1), ModifyRevision = new(1), Version = 1 };
}
