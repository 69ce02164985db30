using System.Security.Claims;
using OrleansStore.Buckets.Replicas;
using OrleansStore.Client;
using OrleansStore.Grains.Abstractions;
using OrleansStore.Grains.Buckets;
using OrleansStore.Grains.Tests.Harness;
using OrleansStore.Service.Requests;
using OrleansStore.Service.Wire;

namespace OrleansStore.Grains.Tests.Buckets;

/// <summary>The operations of a bucket grain on its replica.</summary>
[Collection(SharedClustersCollection.Name), Trait("Category", "Integration")]
public sealed class BucketReplicaGrainTests(SharedClusters shared)
{
    private static readonly Service.RequestContext Context = new(TimeSpan.FromSeconds(20), new ClaimsPrincipal());

    [Fact]
    public async Task Execute_AnswersAnEnvelope_FromTheReplica()
    {
        var (clusters, key) = (shared.Clusters, StoreKey.FromText("envelope"));
        (await clusters.Client(0).PutTextAsync("envelope", "1")).ThrowIfNotApplied();
        var bucket = (await clusters.Engine(0).Store.ReadAsync(key, ReadConsistency.Linearizable, Context, default)).Bucket;
        var silo = clusters.Engine(0).Datacenter.Buckets;
        var grain = clusters.Service<IGrainFactory>(0).GetGrain<IBucketReplicaGrain>((long)bucket.Packed);

        await Until.TrueAsync("the grain returns the record", async () =>
        {
            var read = new ReadRequest(key, ReadConsistency.Eventual, silo.Now + TimeSpan.FromSeconds(2));
            var reply = await grain.ExecuteAsync(silo.Messenger.EncodeRequest(1, bucket, read, Context, silo.Now)!);
            return ForwardedReplyCodec.Decode(reply).Result.Reply.Read?.Record?.Value.Span.SequenceEqual("1"u8) == true;
        });
        Assert.Null(await grain.ExecuteAsync([1, 2, 3]));
    }

    [Fact]
    public async Task Administration_RunsInTheGrain_AndKeepsItsErrorCodes()
    {
        var store = shared.Clusters.Engine(1).Store;
        var silo = await shared.Clusters.Service<IGrainFactory>(1).GetGrain<IBucketGrain>(0).LocateAsync();

        var status = await store.ExecuteAsync(new BucketStatusRequest(0), Context, default);
        var snapshot = await store.ExecuteAsync(new BucketSnapshotRequest(0), Context, default);
        var refusal = await Assert.ThrowsAsync<StoreException>(async () => await store.ExecuteAsync(new BucketTransferRequest(0, "dc9"), Context, default));

        Assert.Equal(("dc2", silo.Split('@')[0]), (status.Datacenter, status.Silo));
        Assert.InRange(snapshot.Snapshot, status.Commit, snapshot.Applied);
        Assert.Equal(ErrorCode.BadRequest, refusal.Code);
        Assert.Equal(status.Primary, (await store.ExecuteAsync(new BucketTransferRequest(0, status.Primary), Context, default)).Leader);
    }
}
