using System.Buffers;
using System.Security.Claims;
using OrleansStore.Buckets.Replicas;
using OrleansStore.Placement;
using OrleansStore.Service.Engine;
using OrleansStore.Service.Memory;
using OrleansStore.Service.Replicas;
using OrleansStore.Service.Replicas.Calls;
using OrleansStore.Service.Tests.Routing;
using OrleansStore.Service.Wire;

namespace OrleansStore.Service.Tests.Replicas;

/// <summary>Requests for a bucket whose actor is in another process of the datacenter.</summary>
[Trait("Category", "Unit")]
public sealed class ActorCallTests
{
    private readonly VirtualTime _time = new();
    private readonly RemoteActors _actors = new();

    [Theory]
    [InlineData("failed call", CallStatus.Lost)]
    [InlineData("damaged reply", CallStatus.Lost)]
    [InlineData("no reply before the deadline", CallStatus.Lost)]
    [InlineData("refusal", CallStatus.NotSent)]
    public void Request_CountsAsNotSent_OnlyIfTheActorSaysSo(string result, CallStatus expected) => _time.Run(async () =>
    {
        var lone = await LoneSilo.StartAsync(_time, gate: _actors);
        var call = CallAsync(lone);
        if (result != "no reply before the deadline")
        {
            _actors.Calls.Single().SetResult(result == "failed call" ? null : result == "refusal" ? EncodeNotSent() : EncodeNotSent()[..^1]);
        }

        Assert.Equal(expected, (await call).Status);
        Assert.Equal(0, CountBatched(lone));
    });

    [Fact]
    public void Requests_AreBatched_ForASecondAfterManyCallsWereInFlight() => _time.Run(async () =>
    {
        var lone = await LoneSilo.StartAsync(_time, gate: _actors);
        var calls = Enumerable.Range(0, ActorCalls.MaxInFlight + 1).Select(_ => CallAsync(lone)).ToArray();
        Assert.Equal((ActorCalls.MaxInFlight, 1), (_actors.Calls.Count, CountBatched(lone)));

        _actors.Calls[0].SetResult(null);
        await calls[0];
        _ = CallAsync(lone);
        Assert.Equal((ActorCalls.MaxInFlight, 2), (_actors.Calls.Count, CountBatched(lone)));

        await Task.Delay(ActorCalls.BusyTime, _time);
        _ = CallAsync(lone);
        Assert.Equal((ActorCalls.MaxInFlight + 1, 2), (_actors.Calls.Count, CountBatched(lone)));
    });

    [Fact]
    public void Request_IsBatched_IfItHasALongTimeout() => _time.Run(async () =>
    {
        var lone = await LoneSilo.StartAsync(_time, gate: _actors);
        _ = CallAsync(lone, 8);
        Assert.Equal((0, 1), (_actors.Calls.Count, CountBatched(lone)));
    });

    // The replica has no leader, so the read waits.
    [Theory]
    [InlineData(true, CallStatus.NotSent)]
    [InlineData(false, CallStatus.Lost)]
    public void Actor_ThatLosesItsReplica_ReportsNotSent_OnlyIfTheRequestWasNotQueued(bool isUnloadedFirst, CallStatus expected) => _time.Run(async () =>
    {
        var lone = await LoneSilo.StartAsync(_time);
        using var unloaded = new CancellationTokenSource();
        var envelope = lone.Silo.Messenger.EncodeRequest(7, LoneSilo.Bucket, Read(lone, 1), Context, lone.Silo.Now)!;
        Assert.Null(await lone.Silo.ExecuteAsync(new BucketId(1), envelope, unloaded.Token));

        var executing = lone.Silo.ExecuteAsync(LoneSilo.Bucket, envelope, isUnloadedFirst ? new CancellationToken(canceled: true) : unloaded.Token);
        unloaded.Cancel();

        var reply = ForwardedReplyCodec.Decode(await executing);
        Assert.Equal((7UL, expected), (reply.CorrelationId, reply.Result.Status));
    });

    [Fact]
    public void Actor_IsDismissed_WhenThereIsNoMemoryForAnotherBucket() => _time.Run(async () =>
    {
        var wide = new TopologyDraft { Datacenters = LoneSilo.Placement.Topology.Datacenters, ReplicationFactor = 3, BucketCount = 8192 };
        var lone = await LoneSilo.StartAsync(_time, gate: _actors, placement: PlacementMap.Create(Topology.Create(wide)));
        lone.Memory = new MemoryReading(MemoryState.Ample, IsCollecting: false, new MemoryUsage(0, SiloOptions.MinMemoryLimitBytes));
        await Task.Delay(TimeSpan.FromSeconds(1), _time);
        var limit = 4 * (uint)new MemoryPlan(SiloOptions.MinMemoryLimitBytes).Replicas;
        for (var number = 0u; number < limit - 1; number++)
        {
            Assert.NotNull(lone.Silo.HostOf(new BucketId(number)));
        }

        await ExecuteAsync(new BucketId(limit - 1));
        Assert.Equal(CallStatus.NotSent, await ExecuteAsync(new BucketId(limit)));
        await ExecuteAsync(LoneSilo.Bucket);
        Assert.Equal([new BucketId(limit)], _actors.Dismissed);

        async Task<CallStatus> ExecuteAsync(BucketId bucket)
        {
            var envelope = lone.Silo.Messenger.EncodeRequest(7, bucket, Read(lone, 1), Context, lone.Silo.Now)!;
            return ForwardedReplyCodec.Decode(await lone.Silo.ExecuteAsync(bucket, envelope, CancellationToken.None)).Result.Status;
        }
    });

    private static RequestContext Context => new(TimeSpan.FromSeconds(5), new ClaimsPrincipal());

    private static ReadRequest Read(LoneSilo lone, int seconds) =>
        new(StoreKey.FromText("a"), ReadConsistency.Linearizable, lone.Silo.Now + TimeSpan.FromSeconds(seconds));

    private static async Task<CallResult> CallAsync(LoneSilo lone, int seconds = 1) =>
        await lone.Silo.CallAsync(LoneSilo.Here, LoneSilo.Bucket, Read(lone, seconds), Context, CancellationToken.None);

    private static int CountBatched(LoneSilo lone) => lone.Sent.Count(static payload => PayloadHeader.Read(payload).Kind == WireKind.Request);

    private static byte[] EncodeNotSent()
    {
        var output = new ArrayBufferWriter<byte>();
        Assert.True(ForwardedReplyCodec.TryEncode(new ForwardedReply(LoneSilo.Bucket, new Epoch(1), 1, new CallResult(CallStatus.NotSent)), output));
        return output.WrittenSpan.ToArray();
    }

    private sealed class RemoteActors : IActivationGate, IBucketActors
    {
        public List<TaskCompletionSource<byte[]?>> Calls { get; } = [];

        public List<BucketId> Dismissed { get; } = [];

        public int Count => 0;

        public bool IsShared => true;

        IBucketActors IActivationGate.Actors => this;

        public bool IsHere(BucketId bucket) => false;

        public ValueTask<IBucketActivation?> EnterAsync(BucketId bucket) => default;

        public ValueTask<bool> WakeAsync(BucketId bucket) => new(true);

        public IBucketAdministration AdministrationOf(StoreSilo? sibling, BucketId bucket) => throw new NotSupportedException();

        public void Dismiss(BucketId bucket) => Dismissed.Add(bucket);

        public bool CanReach(StoreSilo sibling) => false;

        public ValueTask<byte[]?> ExecuteAsync(StoreSilo? sibling, BucketId bucket, byte[] request)
        {
            Calls.Add(new());
            return new(Calls[^1].Task);
        }
    }
}
