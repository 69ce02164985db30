using OrleansStore.Embedded.Testing;
using OrleansStore.Files.Names;
using OrleansStore.Files.Requests;
using OrleansStore.Files.Tests.Keeping;
using OrleansStore.Files.Tests.Restores;
using OrleansStore.Service.Requests;

namespace OrleansStore.Files.Tests.Splits;

[Trait("Category", "Simulation"), Trait("Category", "Slow"), Trait("Category", "Virtual")]
public sealed class SplitKeepingTests
{
    private static readonly string[] Paths = [.. Enumerable.Range(0, 12).Select(static i => $"file-{i}")];

    [Fact]
    public void Sweeps_KeepEveryLiveBlock_AndKeepersCollectInBothHalves()
    {
        using var store = KeptStore.Start(sweepsOften: true);
        Array.ForEach(Paths, path => store.Put(1, path, KeptStore.Bytes(5000)));
        var uploads = Paths[..4].Select(path => CollectionTests.Upload(store, $"uploaded-{path}")).ToList();
        store.World.RunFor(KeptStore.Times.CopyDeadline);

        store.BeginSplit();
        Assert.Equal(24, CountBlocks(store));
        Array.ForEach(Paths[..3], path => store.Execute(1, new DeleteFileRequest(path, FileTerms.None)));
        store.Split(16);
        Array.ForEach(Paths[3..6], path => store.Execute(2, new DeleteFileRequest(path, FileTerms.None)));
        uploads.ForEach(upload => store.Execute(3, new CommitUploadRequest(upload, FileTerms.None)));

        store.Await((10, 0, 0, 0), store.Stock);
        Assert.Equal((10, "1 2 3"), (CountBlocks(store), store.Places()));
        Assert.Equal(0, store.Check().FaultCount);
        Assert.All(Paths[6..], path => Assert.Equal(KeptStore.Bytes(5000), store.Read(2, path)));
        Assert.All(Paths[..4], path => Assert.Equal(KeptStore.Bytes(5001), store.Read(2, $"uploaded-{path}")));
    }

    // A sweep deletes a copy once the parent's time has passed its deadline. A child whose leader's clock is behind must still refuse to name it.
    [Fact]
    public void Child_InheritsTheTime()
    {
        using var store = KeptStore.Start(datacenters: 1);
        var key = ContentKeys.Of(ContentKind.Receipt, ushort.MaxValue, [1]);
        var deadline = store.WithRecords(async records => await records.Router.Service.ExecuteAsync(new BucketTimeRequest(key), records.Context, default));
        store.ProcessOf(1).Skew = TimeSpan.FromMinutes(-2);

        store.Split(8);

        Assert.True(store.RouterOf(1).Wall < deadline);
        Assert.Equal(7U, store.RouterOf(1).BucketOf(key).Number);
        var late = Transaction.Of(Operation.Put(key, default), Guard.Before(key, deadline));
        Assert.False(store.WithRecords(async records => await records.TryWriteAsync(late, CancellationToken.None)));
    }

    private static long CountBlocks(VirtualCluster store) => store.Run(1, () => store[1].Files.Keeping.Health.MeasureAsync(CancellationToken.None))!.Blocks;
}
