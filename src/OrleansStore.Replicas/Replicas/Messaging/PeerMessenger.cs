using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Runtime.InteropServices;
using OrleansStore.Buckets.Replicas;
using OrleansStore.Consensus.Messages;
using OrleansStore.Service.Engine;
using OrleansStore.Service.Peers;
using OrleansStore.Service.Wire;

namespace OrleansStore.Service.Replicas.Messaging;

/// <summary>Encodes what goes to other datacenters and puts it on the right connection. Safe for concurrent use.</summary>
/// <remarks>Every send method returns false if the payload was dropped, because the link is not up or its queue is full.</remarks>
internal sealed class PeerMessenger(IPeerLinks links)
{
    // A buffer is rented for one synchronous call, so there is at most one for each thread.
    // ConcurrentBag keeps its items in thread-local storage, which would keep the store alive until each thread ends.
    private readonly ConcurrentQueue<PayloadBuffer> _buffers = [];
    private readonly ConcurrentQueue<HeartbeatBatch> _batches = [];
    private readonly ConcurrentQueue<List<BucketHeartbeat>> _heartbeats = [];

    /// <summary>The epoch that payloads are marked with.</summary>
    public required Epoch Epoch { get; set; }

    public bool TrySend(BucketId bucket, in RaftMessage message)
    {
        var buffer = Rent();
        var isSent = RaftCodec.TryEncode(bucket, Epoch, message, buffer)
            && links.TrySend(new DatacenterId(message.To.Datacenter), LinkChoice.Of(message.Type), buffer.WrittenSpan);
        Return(buffer);
        return isSent;
    }

    public bool TrySendHeartbeats(RaftMessageType type, ReplicaId from, ReplicaId to, List<BucketHeartbeat> heartbeats)
    {
        var buffer = Rent();
        HeartbeatsCodec.Encode(Epoch, type, from, to, CollectionsMarshal.AsSpan(heartbeats), buffer);
        var isSent = links.TrySend(new DatacenterId(to.Datacenter), LinkClass.Control, buffer.WrittenSpan);
        Return(buffer);
        return isSent;
    }

    /// <summary>Rents an empty batch. <see cref="SendBatch"/> returns it to the pool.</summary>
    public HeartbeatBatch RentBatch() => _batches.TryDequeue(out var batch) ? batch : new HeartbeatBatch(this);

    public void SendBatch(HeartbeatBatch batch)
    {
        batch.Send();
        _batches.Enqueue(batch);
    }

    /// <summary>Rents an empty list. <see cref="Return(List{BucketHeartbeat})"/> returns it to the pool.</summary>
    public List<BucketHeartbeat> RentHeartbeats() => _heartbeats.TryDequeue(out var list) ? list : [];

    public void Return(List<BucketHeartbeat> heartbeats)
    {
        heartbeats.Clear();
        _heartbeats.Enqueue(heartbeats);
    }

    public bool TrySendRequest(
        DatacenterId to, ulong id, BucketId bucket, BucketRequest request, RequestContext context, DatacenterId destination, MonotonicTime now)
    {
        var buffer = Rent();
        var forwarded = new ForwardedRequest(bucket, Epoch, id, request, context.Principal) { Trace = context.Trace?.Context, Destination = destination };
        var isSent = ForwardedRequestCodec.TryEncode(forwarded, now, buffer)
            && links.TrySend(to, LinkChoice.Of(WireKind.Request, buffer.WrittenCount), buffer.WrittenSpan);
        Return(buffer);
        return isSent;
    }

    public bool TrySendReply(DatacenterId to, ulong id, BucketId bucket, in CallResult result)
    {
        var buffer = Rent();
        var isSent = (ForwardedReplyCodec.TryEncode(new ForwardedReply(bucket, Epoch, id, result), buffer)
                || (result.Reply.History is { } history
                    && ForwardedReplyCodec.TryEncode(
                        new ForwardedReply(bucket, Epoch, id, new CallResult(result.Status, new BucketReply(0) { History = WithoutPrevious(history) })),
                        buffer)))
            && links.TrySend(to, LinkChoice.Of(WireKind.Reply, buffer.WrittenCount), buffer.WrittenSpan);
        Return(buffer);
        return isSent;
    }

    /// <summary>Encodes a request for an actor. Returns null if it is too large.</summary>
    public byte[]? EncodeRequest(ulong id, BucketId bucket, BucketRequest request, RequestContext context, MonotonicTime now)
    {
        var buffer = Rent();
        var forwarded = new ForwardedRequest(bucket, Epoch, id, request, context.Principal) { Trace = context.Trace?.Context };
        return Take(buffer, ForwardedRequestCodec.TryEncode(forwarded, now, buffer));
    }

    /// <summary>Encodes the reply of an actor. Returns null if it is too large.</summary>
    public byte[]? EncodeReply(ulong id, BucketId bucket, in CallResult result)
    {
        var buffer = Rent();
        return Take(buffer, ForwardedReplyCodec.TryEncode(new ForwardedReply(bucket, Epoch, id, result), buffer));
    }

    public bool TrySend(DatacenterId to, SnapshotOffer offer) => TrySend(to, LinkClass.Bulk, offer, SnapshotTransferCodec.Encode);

    public bool TrySendChunk(DatacenterId to, BucketId bucket, ulong transfer, long offset, ReadOnlyMemory<byte> data) =>
        TrySend(
            to,
            LinkClass.Bulk,
            new SnapshotChunk(bucket, Epoch, transfer, offset, data),
            static (chunk, buffer) => SnapshotTransferCodec.Encode(chunk, buffer));

    public bool TrySendProgress(DatacenterId to, BucketId bucket, ulong transfer, long nextOffset, SnapshotTransferStatus status) =>
        TrySend(
            to,
            LinkClass.Control,
            new SnapshotProgress(bucket, Epoch, transfer, nextOffset, status),
            static (progress, buffer) => SnapshotTransferCodec.Encode(progress, buffer));

    public bool TrySend(SiloId to, SiloMessage message)
    {
        var buffer = Rent();
        var isSent = message.TryEncode(Epoch, buffer) && links.TrySend(to, LinkChoice.Of(WireKind.SiloCall, buffer.WrittenCount), buffer.WrittenSpan);
        Return(buffer);
        return isSent;
    }

    public bool TrySendPositionQuery(DatacenterId to, ulong id) =>
        TrySend(to, LinkClass.Control, (Epoch, Id: id), static (query, buffer) => PositionsCodec.EncodeQuestion(query.Epoch, query.Id, buffer));

    public bool TrySend(DatacenterId to, LoadReport report) =>
        TrySend(to, LinkClass.Control, (Epoch, Report: report), static (load, buffer) => LoadReportCodec.Encode(load.Epoch, load.Report, buffer));

    public bool TrySend(DatacenterId to, CutMessage message) =>
        TrySend(to, LinkClass.Control, (Epoch, Message: message), static (cut, buffer) => CutCodec.Encode(cut.Epoch, cut.Message, buffer));

    /// <remarks>The positions are sent with the epoch in which they were read, which may no longer be current.</remarks>
    public bool TrySendPositions(DatacenterId to, PositionsPart part) =>
        TrySend(
            to,
            LinkClass.Control,
            (Epoch: part.Epoch == Epoch.None ? Epoch : part.Epoch, Part: part),
            static (answer, buffer) => PositionsCodec.Encode(answer.Epoch, answer.Part, buffer));

    private bool TrySend<T>(DatacenterId to, LinkClass link, T content, Action<T, PayloadBuffer> encode)
    {
        var buffer = Rent();
        encode(content, buffer);
        var isSent = links.TrySend(to, link, buffer.WrittenSpan);
        Return(buffer);
        return isSent;
    }

    // The previous records of one revision may not fit into a payload. They are then marked as missing.
    private static HistoryAnswer WithoutPrevious(HistoryAnswer history) => history with
    {
        Changes = ImmutableArray.CreateRange(history.Changes, static revision => revision with
        {
            Changes = ImmutableArray.CreateRange(
                revision.Changes, static change => change with { Previous = null, LacksPrevious = change.LacksPrevious || change.Previous is not null }),
        }),
    };

    private byte[]? Take(PayloadBuffer buffer, bool isEncoded)
    {
        var bytes = isEncoded ? buffer.WrittenSpan.ToArray() : null;
        Return(buffer);
        return bytes;
    }

    private PayloadBuffer Rent() => _buffers.TryDequeue(out var buffer) ? buffer : new PayloadBuffer();

    private void Return(PayloadBuffer buffer)
    {
        buffer.Reset();
        _buffers.Enqueue(buffer);
    }
}
