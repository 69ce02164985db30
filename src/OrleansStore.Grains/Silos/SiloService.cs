using Microsoft.Extensions.Logging;
using Orleans.Concurrency;
using OrleansStore.Datacenters.Silos;
using OrleansStore.Grains.Abstractions;
using OrleansStore.Grains.Access;
using OrleansStore.Grains.Clustering;
using OrleansStore.Grains.Links;
using OrleansStore.Service.Peers;
using OrleansStore.Service.Status;

namespace OrleansStore.Grains.Silos;

/// <summary>
/// Receives the messages from the other silos of the cluster. It is reentrant, so that a stream batch that waits for capacity does not block other calls.
/// </summary>
[Reentrant]
internal sealed class SiloService(
    GrainId id, Silo silo, ILoggerFactory loggers, StoreEngine engine, GatewayStreams streams, ClusterClientGate gate, MembershipGossip? gossip = null)
    : GrainService(id, silo, loggers), ISiloPost, IIncomingGrainCallFilter
{
    // Shorter than the caller's timeout, because a proposal that stayed pending would block all later ones.
    private static readonly TimeSpan ProposalTimeout = TimeSpan.FromSeconds(15);

    /// <summary>Refuses cluster clients. The methods trust that the calling silo has authorized the request.</summary>
    public Task Invoke(IIncomingGrainCallContext context) => ClusterClientGate.IsFromClusterClient(context)
        ? gate.Refuse(context, "Only the silos of the cluster may call this service. Use IStore or the HTTP API.")
        : context.Invoke();

    public ValueTask<ulong[]?> DeliverAsync(string from, byte[] batch) =>
        new(engine.Switch is { } network ? [.. network.Receive(new SiloName(from), batch).Select(static bucket => bucket.Packed)] : null);

    public ValueTask<byte[]?> ReportAsync() => new(engine.Buckets is { } buckets ? ReplicaReport.Encode(buckets.ListReplicas()) : null);

    public ValueTask<(byte[]? Topology, int Code, string Message, bool IsTransient)> ChangeDatacenterAsync(
        int kind, string name, string? address, string? insteadOf, int weight, string? region) =>
        AnswerAsync(() => engine.Datacenter.ChangeTopologyAsync(new DatacenterChange((DatacenterChangeKind)kind, name)
        {
            Address = address,
            InsteadOf = insteadOf,
            Weight = weight,
            Region = region
        }));

    public async ValueTask<(byte[]? Topology, int Code, string Message, bool IsTransient)> ProposeTopologyAsync(byte[] topology)
    {
        using var timeout = new CancellationTokenSource(ProposalTimeout);
        return await AnswerAsync(() => engine.Datacenter.ProposeTopologyAsync(topology, timeout.Token));
    }

    public ValueTask<bool> OpenAsync(StreamId stream, string from, string to, bool isBulk) =>
        new(streams.TryAccept(stream, from, to, isBulk ? LinkClass.Bulk : LinkClass.Control));

    public ValueTask<bool> OpenBlocksAsync(StreamId stream, string from, string to) => new(streams.TryAccept(stream, from, to, LinkClass.Blocks));

    public ValueTask<bool> SendAsync(StreamBatch batch) => streams.ReceiveAsync(batch);

    public ValueTask AbortAsync(StreamId stream, string from)
    {
        streams.Break(stream, from);
        return ValueTask.CompletedTask;
    }

    public Task MergeMembershipAsync(MembershipCopy copy) => gossip?.ReceiveAsync(copy) ?? Task.CompletedTask;

    private static async ValueTask<(byte[]? Topology, int Code, string Message, bool IsTransient)> AnswerAsync(Func<Task<byte[]>> change)
    {
        try
        {
            return (await change(), 0, string.Empty, false);
        }
        catch (StoreException refusal)
        {
            return (null, (int)refusal.Code, refusal.Message, refusal.IsTransient);
        }
    }
}
