using OrleansStore.Embedded.Testing;
using OrleansStore.Files.Keeping.Checks;
using OrleansStore.Files.Keeping.Keepers;
using OrleansStore.Files.Keeping.Requests;
using OrleansStore.Files.Names;
using OrleansStore.Files.Requests;
using static OrleansStore.Files.Tests.Keeping.KeptStore;

namespace OrleansStore.Files.Tests.Keeping;

/// <summary>Keepers and checks that have far more files than they may hold in memory.</summary>
[Trait("Category", "Simulation"), Trait("Category", "Virtual")]
public sealed class BoundedKeepingTests
{
    [Fact]
    public void TrashQueue_HoldsFewKeys_AndSearchesWhenAnOmittedOneIsDue()
    {
        var (queue, history) = (new TrashQueue(8, TimeSpan.FromSeconds(1)), TimeSpan.FromMinutes(5));
        while (queue.BeginSearch(WallTime.Zero, history) is not null)
        {
            queue.EndSearch(null, WallTime.Zero);
        }

        for (var i = 1U; i <= 1000; i++)
        {
            queue.AddAging(ContentKeys.TrashOfUpload(new ContentId(i)), new WallTime(i));
        }

        Assert.Equal(8, queue.Count);
        Assert.Null(queue.BeginSearch(new WallTime(8) + history, history));
        Assert.NotNull(queue.BeginSearch(new WallTime(9) + history, history));
    }

    [Fact, Trait("Category", "Slow")]
    public void Keeper_DrainsAndCollectsEverything_AndSparesPinnedFiles()
    {
        using var cluster = Start(datacenters: 1, disks: 2, Times with { QueuedRecords = 1, DefaultHistory = TimeSpan.FromSeconds(10) });
        var files = Enumerable.Range(0, 100).Select(i => cluster.Put(1, $"{{p}}{i}", Bytes(5000)).File).ToList();
        var drained = cluster.CopiesOf(files[0].Path)[0].Disk;

        cluster.Execute(1, new ChangeDiskRequest(drained, DiskAction.Drain));
        cluster.Await("0 100", CountByDisk);
        Assert.DoesNotContain(files, file => cluster.CopiesOf(file.Path)[0].Disk == drained);

        files[..20].ForEach(file => cluster.Write(Operation.Put(ContentKeys.Of(ContentKind.Pin, file.Content), default)));
        files[..90].ForEach(file => cluster.Execute(1, new DeleteFileRequest(file.Path, FileTerms.None)));
        cluster.World.RunFor(TimeSpan.FromSeconds(5));
        Assert.Equal((100, 90, 0, 0), cluster.Stock());
        cluster.Await((30, 20, 0, 0), cluster.Stock);

        files[..20].ForEach(file => cluster.Write(Operation.Delete(ContentKeys.Of(ContentKind.Pin, file.Content))));
        cluster.Await((10, 0, 0, 0), cluster.Stock);
        Assert.Equal("0 10", CountByDisk());

        string CountByDisk() => string.Join(' ', cluster.Disks().Disks.Select(static disk => disk.Named?.Blocks).Order());
    }

    [Fact, Trait("Category", "Slow")]
    public void Keeper_CountsEachBlockOnce_WhenBlocksChangeDuringItsScan()
    {
        using var cluster = Start(times: Times with { QueuedRecords = 1, TickInterval = TimeSpan.FromMilliseconds(20) });
        var keepers = cluster.Numbers.Select(number => cluster[number].Files.Keeping.Keepers).ToList();
        for (var round = 1; round <= 10; round++)
        {
            var paths = Enumerable.Range(round * 10, 10).Select(static i => $"{{p}}{i}").ToList();
            cluster.Numbers.ToList().ForEach(number => cluster.Run(number, async () => await cluster[number].Files.Keeping.Keepers.StopAsync()));
            paths.ForEach(path => cluster.Put(1, path, Bytes(5000)));

            cluster.Await($"3:{round * 10}", () => string.Join(
                ' ', keepers.SelectMany(static host => host.CountBlocks().Groups).Select(static group => $"{group.Copies.Places.Length}:{group.Blocks}")));
        }
    }

    [Fact]
    public void Check_InManyPasses_ReportsEachFaultOnce()
    {
        const int MaxContents = 4;
        using var cluster = Start(datacenters: 1);
        var files = Enumerable.Range(0, 30).Select(i => cluster.Put(1, $"{i}", Bytes(5000)).File).ToList();
        files[..6].ForEach(file => cluster.Write(Operation.Delete(cluster.BlocksOf(1, file.Path)[0].Key)));
        files[6..12].ForEach(file => cluster.Write(Operation.Put(FileLimits.KeyOf($"twin{file.Path}"), FileRecordLayout.Encode(file, []))));
        files[12..24].ForEach(file => cluster.Write(Operation.Delete(FileLimits.KeyOf(file.Path)).HandingOver()));
        var (whole, progress) = (cluster.Check(), new FileCheckProgress(1));

        var peak = cluster.WithRecords(async records =>
        {
            var check = new FileCheck(records, new BlockInspector(records, cluster[1].Files.Keeping.Registry, readsCopies: true), progress, MaxContents);
            await check.RunAsync(CancellationToken.None);
            return check.PeakContents;
        });

        Assert.InRange(peak, 1, 2 * MaxContents);
        Assert.Equal((24L, 24L, 24L), (progress.Report.Files, progress.Report.Blocks, progress.Report.FaultCount));
        Assert.Equal(whole.Faults.OrderBy(static fault => fault.Content.Value), progress.Report.Faults.OrderBy(static fault => fault.Content.Value));
    }
}
