using OrleansStore.Embedded.Testing;
using OrleansStore.Files.Contents;
using OrleansStore.Files.Names;
using OrleansStore.Files.Requests;
using OrleansStore.Files.Uploads;
using static OrleansStore.Files.Tests.Keeping.KeptStore;

namespace OrleansStore.Files.Tests.Keeping;

[Trait("Category", "Simulation"), Trait("Category", "Slow"), Trait("Category", "Virtual")]
public sealed class CollectionTests
{
    [Fact]
    public void DeletedFile_StaysForTheHistory_AndAsLongAsItIsPinned()
    {
        using var cluster = Start();
        var pinned = cluster.Put(1, "pinned", Bytes(Block)).File.Content;
        cluster.Put(1, "other", Bytes(2 * Block));
        cluster.Write(Operation.Put(ContentKeys.Of(ContentKind.Pin, pinned), default));

        // After the move, the trash entry and the pin are in different buckets.
        var moved = Enumerable.Range(0, 99).Select(static i => $"moved{i}").First(path =>
            cluster[1].Files.Router.BucketOf(FileLimits.KeyOf(path)) != cluster[1].Files.Router.BucketOf(FileLimits.KeyOf("pinned")));
        cluster.Execute(1, new MoveFileRequest("pinned", moved, null, FileTerms.None));
        cluster.Execute(1, new DeleteFileRequest(moved, FileTerms.None));
        cluster.Execute(1, new DeleteFileRequest("other", FileTerms.None));

        cluster.World.RunFor(Times.DefaultHistory * 0.8);
        Assert.Equal((3, 2, 0, 0), cluster.Stock());
        cluster.Await((1, 1, 0, 0), cluster.Stock);
        cluster.World.RunFor(3 * Times.RetryInterval);
        Assert.Equal((1, 1, 0, 0), cluster.Stock());
        cluster.Write(Operation.Delete(ContentKeys.Of(ContentKind.Pin, pinned)));
        cluster.Await((0, 0, 0, 0), cluster.Stock);
    }

    [Fact]
    public void Undelete_ThatMeetsTheMark_RestoresTheWholeFileOrNothing()
    {
        using var cluster = Start(times: Times with { TickInterval = TimeSpan.FromMilliseconds(3), DefaultHistory = TimeSpan.FromMilliseconds(200) });
        var restored = 0;
        for (var delay = 170; delay < 210; delay += 2)
        {
            var path = $"{{p}}{delay}";
            cluster.Put(1, path, Bytes(5000));
            cluster.Execute(1, new DeleteFileRequest(path, FileTerms.None));
            cluster.World.RunFor(TimeSpan.FromMilliseconds(delay));
            var refusal = Record.Exception(() => cluster.Execute(2, new UndeleteFileRequest(path, null, FileTerms.None)));
            cluster.World.RunFor(TimeSpan.FromMilliseconds(50));
            Assert.Equal(refusal is StoreException ? null : Bytes(5000), cluster.Read(3, path));
            restored += refusal is null ? 1 : 0;
        }

        Assert.InRange(restored, 1, 19);
        cluster.Await((restored, 0, 0, 0), cluster.Stock);
    }

    [Fact]
    public void Leftover_DropsOnlyTheUnusedParts_AndAnswersForTheHistory()
    {
        using var cluster = Start();
        var commit = Upload(cluster, "f");
        var revision = cluster.Execute(1, new CommitUploadRequest(commit, FileTerms.None)).File.Revision;
        cluster.Execute(1, new AppendFileRequest("f", new FileBody(new MemoryStream(Bytes(7))), null, FileDescription.None, FileTerms.None));

        cluster.Await((2, 1, 0, 0), cluster.Stock);
        Assert.Equal(revision, cluster.Execute(2, new CommitUploadRequest(commit, FileTerms.None)).File.Revision);
        cluster.Await((2, 0, 0, 0), cluster.Stock);
        Assert.Equal([.. Bytes(5001), .. Bytes(7)], cluster.Read(3, "f")!);
    }

    // MinIO 9473: files that are deleted while a node is cut off stay on it.
    [Fact]
    public void Disk_ThatWasCutOff_DropsItsCopiesWhenItIsBack()
    {
        using var cluster = Start();
        cluster.Put(1, "f", Bytes(Block));
        cluster.Await("1 2 3", () => cluster.Places());
        cluster.Cut(3);
        cluster.Execute(1, new DeleteFileRequest("f", FileTerms.None));
        cluster.Await((0, 0, 0, 1), cluster.Stock);

        cluster.Heal(3);

        cluster.Await((0, 0, 0, 0), cluster.Stock);
    }

    // The steps: two for the unused parts; then the mark, the blocks, and the layout with the entry.
    [Fact]
    public void Keeper_IsKilledAfterEveryStep_AndItsSuccessorFinishes()
    {
        var steps = 0;
        for (var wasKilled = true; wasKilled; steps++)
        {
            using var cluster = Start(sweepsOften: true);
            cluster.Put(1, "live", Bytes(Block));
            cluster.Execute(1, new CommitUploadRequest(Upload(cluster, "f"), FileTerms.None));
            cluster.Execute(1, new DeleteFileRequest("f", FileTerms.None));
            var (seen, leader) = (new HashSet<long>(), 0);
            foreach (var number in cluster.Numbers)
            {
                cluster[number].Buckets.Contents.Changed += (_, change) =>
                {
                    var isStep = change.Record is null || ContentKeys.KindOf(change.Key.Bytes.Span) == ContentKind.Trash;
                    leader = isStep && seen.Add(cluster.World.NowTicks) && seen.Count == steps + 1 ? number : leader;
                };
            }

            var end = cluster.Now + (2 * Times.DefaultHistory);
            cluster.RunUntil(() => leader != 0 || cluster.Now > end);
            if (wasKilled = leader != 0)
            {
                cluster.Kill(leader);
                cluster.World.RunFor(Times.CopyDeadline);
                cluster.Restart(leader);
            }

            // The orders to the disks die with the keeper, and the sweep makes up for them.
            cluster.Await((1, 0, 0, 0), cluster.Stock);
            Assert.Empty(cluster.RecordsOf(ContentKind.Layout));
            Assert.Equal(Bytes(Block), cluster.Read(1, "live"));
        }

        Assert.InRange(steps, 6, 9);
    }

    // Ozone HDDS-10296: the blocks of overwritten keys stay.
    [Fact]
    public void OnePath_IsReplacedAThousandTimes_AndTheDisksHoldExactlyTheLiveBlock()
    {
        using var cluster = Start();
        var writers = cluster.Numbers.Select(number => cluster.Begin(number, async () =>
        {
            for (var i = number; i <= 1000; i += 3)
            {
                await cluster.ExecuteAsync(number, ClusterCalls.PutOf("f", Bytes(5000 + i)));
            }

            return true;
        })).ToList();
        writers.ForEach(writer => cluster.Finish(writer));

        cluster.Await((1, 0, 0, 0), cluster.Stock);
        Assert.Equal("1 2 3", cluster.Places());
        Assert.Equal(0, cluster.Check().FaultCount);
    }

    /// <summary>Sends part 1 twice and part 2 once, and returns a commit of part 1.</summary>
    internal static UploadCommit Upload(VirtualCluster cluster, string path)
    {
        var upload = new UploadName(cluster.Execute(1, new CreateUploadRequest(path, FileDescription.None)).Id);
        foreach (var (number, length) in new[] { (1, 5000), (1, 5001), (2, 5002) })
        {
            cluster.Execute(1, new PutPartRequest(upload, number, new FileBody(new MemoryStream(Bytes(length)))));
        }

        return new UploadCommit(upload) { Parts = [(1, null)] };
    }
}
