using OrleansStore.Grains.Tests.Harness;

namespace OrleansStore.Grains.Tests.Callbacks;

[Collection(SharedClustersCollection.Name), Trait("Category", "Integration")]
public sealed class CallbackTests(SharedClusters shared)
{
    [Fact]
    public async Task Callbacks_RunInTheContextOfTheGrain_InEveryRound()
    {
        var grain = shared.Clusters.Service<IGrainFactory>(1).GetGrain<ICallbackGrain>(TestKeys.Unique() + "callbacks");

        Assert.Equal(6, await grain.CountRoundsInContextAsync());
    }

    [Fact]
    public async Task Grain_PutsAndGetsABatch()
    {
        var grain = shared.Clusters.Service<IGrainFactory>(1).GetGrain<ICallbackGrain>(TestKeys.Unique() + "batch");

        Assert.Equal(200, await grain.PutAndGetBatchAsync(200));
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task Grain_WritesAndReadsALongFile(bool isThroughGrains)
    {
        var grain = shared.Clusters.Service<IGrainFactory>(1).GetGrain<ICallbackGrain>(TestKeys.Unique() + "file");

        Assert.Equal(2_000_000, await grain.WriteAndReadFileAsync(2_000_000, isThroughGrains));
    }
}
