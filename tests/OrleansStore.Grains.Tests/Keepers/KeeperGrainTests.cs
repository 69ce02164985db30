using Orleans.Core.Internal;
using OrleansStore.Files.Contents;
using OrleansStore.Files.Copies;
using OrleansStore.Files.Keeping.Requests;
using OrleansStore.Files.Names;
using OrleansStore.Files.Records;
using OrleansStore.Files.Requests;
using OrleansStore.Grains.Keepers;
using OrleansStore.Grains.Tests.Harness;
using OrleansStore.Service.Pipeline;
using OrleansStore.Service.Requests;

namespace OrleansStore.Grains.Tests.Keepers;

[Trait("Category", "Integration"), Trait("Category", "Slow")]
public sealed class KeeperGrainTests
{
    [Fact]
    public async Task Grain_RunsBesideTheLeader_ComesBackAfterADeactivation_AndRepairs()
    {
        await using var clusters = await ThreeClusters.StartAsync(hasPatientLinks: true);
        var all = Enumerable.Range(0, ThreeClusters.Size).ToList();
        await ExecuteAsync(new PutFileRequest("f", new FileBody(new MemoryStream(new byte[10_000])), FileDescription.None, FileTerms.None));
        await Until.TrueAsync("the leader has a keeper", () => all.Exists(HasKeeper));
        var leader = all.Find(HasKeeper);
        var bucket = clusters.Engine(leader).Files!.Router.BucketOf(FileLimits.KeyOf("f"));
        var grains = clusters.Service<IGrainFactory>(leader);
        Assert.NotNull(await grains.GetGrain<IManagementGrain>(0).GetActivationAddress(grains.GetGrain<IKeeperGrain>((long)bucket.Packed)));

        await grains.GetGrain<IKeeperGrain>((long)bucket.Packed).AsReference<IGrainManagementExtension>().DeactivateOnIdle();
        await Until.TrueAsync("the block has three copies", async () => (await ListCopiesAsync()).Count == 3);
        var (key, lost) = ((await BlockAsync()).Key, (await ListCopiesAsync())[0]);
        await new FileRecords(clusters.Engine(0).Files!.Router, TimeSpan.FromSeconds(20)).MarkDamagedAsync(key, lost.Id, CancellationToken.None);

        await Until.TrueAsync(
            "the copy is replaced", async () => await ListCopiesAsync() is { Count: 3 } copies && copies.TrueForAll(copy => copy.Id != lost.Id));
        await Until.TrueAsync("no block is degraded", async () => (await ExecuteAsync(new ListDisksRequest())).Health is { Degraded: 0 });

        bool HasKeeper(int datacenter) => clusters.Engine(datacenter).Files!.Keeping.Keepers.Count > 0;

        async Task<List<BlockCopy>> ListCopiesAsync() => [.. (await BlockAsync()).Record.Copies];

        async Task<PlacedBlock> BlockAsync()
        {
            using var file = await ExecuteAsync(new OpenFileRequest("f"));
            return await file!.ListBlocksAsync(0, CancellationToken.None).SingleAsync();
        }

        ValueTask<T> ExecuteAsync<T>(StoreRequest<T> request) =>
            clusters.Engine(0).Store.ExecuteAsync(request, new(TimeSpan.FromSeconds(20), new()), CancellationToken.None);
    }
}
