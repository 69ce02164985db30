using OrleansStore.Files.Names;
using OrleansStore.Files.Requests;
using OrleansStore.Grains.Abstractions;
using OrleansStore.Grains.Backups;
using OrleansStore.Grains.Balancing;
using OrleansStore.Grains.Buckets;
using OrleansStore.Grains.Clustering;
using OrleansStore.Grains.Disks;
using OrleansStore.Grains.Keepers;
using OrleansStore.Grains.Silos;
using OrleansStore.Grains.Tests.Access;
using OrleansStore.Grains.Tests.Harness;

namespace OrleansStore.Grains.Tests.Calls;

/// <summary>Calls every method of every grain as a user without rights. A method that is not refused has bypassed the pipeline.</summary>
[Collection(ProtectedClusterCollection.Name), Trait("Category", "Integration")]
public sealed class PipelineCoverageTests(ProtectedCluster cluster)
{
    // These carry messages between the silos of the store, behind the pipeline. AccessMatrixTests shows who can call them.
    private static readonly Type[] BehindThePipeline =
    [
        typeof(IBucketGrain), typeof(IBucketReplicaGrain), typeof(IPeerGatewayGrain), typeof(ISiloPost), typeof(IDiskService), typeof(IKeeperGrain),
        typeof(IBackupGrain), typeof(IBalancerGrain), typeof(ISiblingGrain), typeof(IBucketRequestGrain),
    ];

    [Fact]
    public async Task EveryGrainMethod_AndEveryEnvelope_PassesThePipeline()
    {
        var user = await cluster.AddUserAsync("without-rights", StoreRights.None);
        var upload = await cluster.AsRootAsync(new CreateUploadRequest("a/k", FileDescription.None));
        var refusals = new Dictionary<string, ErrorCode?>();
        foreach (var call in GrainCall.GrainInterfaces.Except(BehindThePipeline).SelectMany(GrainCall.AllOf).Where(call => !call.ContinuesTransfer))
        {
            var answer = await call.InvokeAsync(call.GetGrain(cluster.Client), user.Token!, new LeaseId(7), upload.Id);
            refusals.Add($"{call.Interface.Name}.{call.Operation}", GrainCall.ErrorOf(answer));
        }

        Assert.Contains("IRouterGrain.WriteAsync", refusals.Keys);
        Assert.Contains("IRouterGrain.AcquireLock", refusals.Keys);
        Assert.All(refusals, call => Assert.Equal(ErrorCode.Forbidden, call.Value));
    }
}
