using System.Security.Claims;
using Microsoft.Extensions.DependencyInjection;
using Orleans.TestingHost;
using OrleansStore.Files.Names;
using OrleansStore.Files.Requests;
using OrleansStore.Grains.Abstractions;
using OrleansStore.Grains.Backups;
using OrleansStore.Grains.Balancing;
using OrleansStore.Grains.Buckets;
using OrleansStore.Grains.Clustering;
using OrleansStore.Grains.Disks;
using OrleansStore.Grains.Hosting;
using OrleansStore.Grains.Keepers;
using OrleansStore.Grains.Silos;
using OrleansStore.Grains.Tests.Harness;
using OrleansStore.Service.Requests;
using OrleansStore.Service.Routing.Access;

namespace OrleansStore.Grains.Tests.Calls;

/// <summary>Calls every method of every grain of a store that denies everything. A method that is not refused has bypassed the pipeline.</summary>
[Trait("Category", "Integration")]
public sealed class PipelineCoverageTests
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
        using var folder = new TestFolder();
        var builder = new InProcessTestClusterBuilder(1);
        builder.Options.ConfigureFileLogging = false;
        builder.ConfigureSilo((_, silo) => silo.AddOrleansStore(store =>
            (store.Datacenter, store.DataDirectory, store.BucketCount, store.Authorizer) = ("dc1", folder.Path, 1, new DenyingPolicy())));
        await using var cluster = builder.Build();
        await cluster.DeployAsync();

        var store = cluster.Silos[0].ServiceProvider.GetRequiredService<StoreEngine>().Store;
        var context = new Service.RequestContext(TimeSpan.FromSeconds(30), InternalPrincipal.Store);
        var upload = await store.ExecuteAsync(new CreateUploadRequest("a/k", FileDescription.None), context, CancellationToken.None);
        var refusals = new Dictionary<string, ErrorCode?>();
        foreach (var call in GrainCall.GrainInterfaces.Except(BehindThePipeline).SelectMany(GrainCall.AllOf).Where(call => !call.ContinuesTransfer))
        {
            var answer = await call.InvokeAsync(call.GetGrain(cluster.Client), token: "malformed", new LeaseId(7), upload.Id);
            refusals.Add($"{call.Interface.Name}.{call.Operation}", GrainCall.ErrorOf(answer));
        }

        Assert.Contains("IRouterGrain.WriteAsync", refusals.Keys);
        Assert.Contains("IEnvelopeGrain.AcquireLock", refusals.Keys);
        Assert.All(refusals, call => Assert.Equal(ErrorCode.Forbidden, call.Value));
    }

    private sealed class DenyingPolicy : IAuthorizer, IAccessPolicy
    {
        public bool Allows(ClaimsPrincipal principal, AccessScope scope, in AccessRequest access) => false;

        public bool IsAllowed(ClaimsPrincipal principal, in AccessRequest access) => false;
    }
}
