using OrleansStore.Buckets.Replicas;
using OrleansStore.Placement;
using OrleansStore.Service.Engine;
using OrleansStore.Service.Replicas.Cluster;
using OrleansStore.Service.Replicas.Messaging;
using OrleansStore.Service.Replicas.Resources;

namespace OrleansStore.Service.Replicas.Calls;

/// <summary>Calls replicas: those of this process through their hosts, others through their actors or the links. Safe for concurrent use.</summary>
internal sealed class ReplicaCaller(
    PendingCalls calls, RequestPoster poster, PeerMessenger messenger, PeerReachability peers, SiloTopology topology, IActivationGate gate, ActorCalls? actors,
    SiloClock clock)
{
    private Func<Outgoing, ulong, bool>? _trySend;

    /// <inheritdoc cref="IBucketClient.CallAsync"/>
    public ValueTask<CallResult> CallAsync(
        DatacenterId datacenter, BucketId bucket, BucketRequest request, RequestContext context, CancellationToken cancellationToken) =>
        RunAsync(new Outgoing(datacenter, DatacenterId.None, bucket, request, context), cancellationToken);

    /// <inheritdoc cref="IBucketClient.RelayAsync"/>
    public ValueTask<CallResult> RelayAsync(
        DatacenterId relay, DatacenterId datacenter, BucketId bucket, BucketRequest request, RequestContext context, CancellationToken cancellationToken) =>
        RunAsync(new Outgoing(relay, datacenter, bucket, request, context), cancellationToken);

    private ValueTask<CallResult> RunAsync(in Outgoing call, CancellationToken cancellationToken) =>
        calls.RunAsync(call.To, call.Request, call, _trySend ??= TrySend, cancellationToken);

    // The link notices a dead silo long before the cluster does, and its loss also ends the calls that wait for that silo.
    private StoreSilo? FindSibling(SiloId id) =>
        topology.Placement.Topology is { HasSilos: true } known && known.FindSilo(id) is { } silo
        && silo.Datacenter == known.FindSilo(topology.Local)?.Datacenter && peers.IsReachable(id) ? silo : null;

    private bool CanUseActor(StoreSilo? sibling, BucketId bucket, BucketRequest request) =>
        actors?.CanSend(sibling, request, clock.Now) == true && topology.Placement.Contains(bucket)
        && topology.Placement.IsHeldBy(bucket, sibling?.Id ?? topology.Local);

    private bool TrySend(Outgoing call, ulong id)
    {
        var (to, destination, bucket, request, context) = call;
        var isLocal = to == topology.Local;
        var sibling = isLocal || destination != SiloId.None ? null : FindSibling(to);
        return isLocal && gate.IsHere(bucket) ? poster.TryPostLocal(bucket, id, request, context.Trace?.Context)
            : (isLocal || sibling is not null) && CanUseActor(sibling, bucket, request) ? TrySendToActor(sibling, bucket, id, request, context)
            : peers.IsReachable(to) && messenger.TrySendRequest(to, id, bucket, request, context, destination, clock.Now);
    }

    private bool TrySendToActor(StoreSilo? sibling, BucketId bucket, ulong id, BucketRequest request, RequestContext context)
    {
        if (messenger.EncodeRequest(id, bucket, request, context, clock.Now) is not { } envelope)
        {
            return false;
        }

        // The task does not fault. The pending call ends at its deadline if the actor takes longer.
        _ = CallActorAsync(sibling, bucket, id, envelope);
        return true;
    }

    private async Task CallActorAsync(StoreSilo? sibling, BucketId bucket, ulong id, byte[] envelope) =>
        calls.Complete(sibling?.Id ?? topology.Local, id, await actors!.CallAsync(sibling, bucket, envelope));

    private readonly record struct Outgoing(DatacenterId To, DatacenterId Destination, BucketId Bucket, BucketRequest Request, RequestContext Context);
}
