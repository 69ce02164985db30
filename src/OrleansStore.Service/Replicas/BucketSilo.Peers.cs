using System.Runtime.InteropServices;
using OrleansStore.Consensus.Messages;
using OrleansStore.Service.Engine;
using OrleansStore.Service.Peers;
using OrleansStore.Service.Tracing;
using OrleansStore.Service.Wire;

namespace OrleansStore.Service.Replicas;

/// <content>Handles the payloads from other datacenters.</content>
public sealed partial class BucketSilo
{
    // The maximum number of relayed requests in flight (invariant "everything is bounded").
    private const int MaxRelaying = 4096;
    private int _relaying;

    /// <inheritdoc/>
    public void OnPayload(DatacenterId from, LinkClass linkClass, ReadOnlySpan<byte> payload)
    {
        try
        {
            var header = PayloadHeader.Read(payload);
            if (_storage is not null || header.Kind == WireKind.Positions)
            {
                Dispatch(from, header, payload);
            }
            else if (header.Kind == WireKind.Request)
            {
                // The links come up before the log is open. Answer only the payloads whose senders wait for a reply.
                Messenger.TrySendReply(from, ForwardedRequestCodec.Decode(payload, Now).CorrelationId, header.Bucket, new CallResult(CallStatus.NotSent));
            }
            else if (header.Kind == WireKind.PositionsQuestion)
            {
                Messenger.TrySendPositions(from, PositionsPart.Unknown(PositionsCodec.DecodeQuestion(payload)));
            }
            else if (header.Kind == WireKind.Cut && CutCodec.Decode(payload).CorrelationId is { } id)
            {
                Messenger.TrySendPositions(from, PositionsPart.Unknown(id));
            }
        }
        catch (Exception reason) when (reason is CorruptionException or UnknownPayloadException)
        {
            // Invariant "checked before use": drop invalid payloads. The frame was intact, so the cause is a bug or a peer of another version.
            LogBadPayload(from, reason);
        }
    }

    /// <inheritdoc/>
    void IPeerHandler.OnBatchEnd() => _received.Start();

    /// <inheritdoc/>
    public void OnLinkChanged(DatacenterId peer, LinkState state)
    {
        _mayLearnersLag = true;
        if (state == LinkState.Up)
        {
            // Either side may have gone on without the other.
            _mustCompare = true;

            // Check the clock before this peer can elect a local replica, because a wrong timestamp in the log cannot be undone.
            var couldLead = MayLead;
            CheckClock();
            if (MayLead != couldLead)
            {
                RefreshClusterView();
            }

            return;
        }

        RefreshClusterView();
        LoseCallsTo(peer);
        ForgetPositionsOf(peer);
        EndReceptionsFrom(peer);
        PostToActive(new HostInput.PeerLost(peer));
    }

    private void Dispatch(DatacenterId from, PayloadHeader header, ReadOnlySpan<byte> payload)
    {
        switch (header.Kind)
        {
            case WireKind.Raft:
                OnRaftMessage(from, header.Bucket, RaftCodec.Decode(payload));
                break;
            case WireKind.Heartbeats:
                OnHeartbeats(from, payload);
                break;
            case WireKind.Request:
                OnRequest(from, ForwardedRequestCodec.Decode(payload, Now));
                break;
            case WireKind.Reply:
                var reply = ForwardedReplyCodec.Decode(payload);
                Complete(from, reply.CorrelationId, reply.Result);
                break;
            case WireKind.SnapshotOffer:
                OnOffer(from, SnapshotTransferCodec.DecodeOffer(payload));
                break;
            case WireKind.SnapshotChunk:
                var chunk = SnapshotTransferCodec.DecodeChunk(payload);
                OnChunk(from, chunk.Bucket, chunk.TransferId, chunk.Offset, chunk.Bytes);
                break;
            case WireKind.PositionsQuestion:
                OnPositionQuery(from, PositionsCodec.DecodeQuestion(payload), ListPositionsAsync);
                break;
            case WireKind.Cut:
                OnCutMessage(from, CutCodec.Decode(payload));
                break;
            case WireKind.Positions:
                OnPositions(from, PositionsCodec.Decode(payload));
                break;
            default:
                var progress = SnapshotTransferCodec.DecodeProgress(payload);
                OnProgress(from, progress.Bucket, progress.TransferId, progress.NextOffset, progress.Status);
                break;
        }
    }

    private void OnRaftMessage(DatacenterId from, BucketId bucket, in RaftMessage message)
    {
        // Invariant "checked before use": the connection has authenticated the peer. Ignore messages from a former incarnation.
        if (message.Type != RaftMessageType.InstallSnapshot && IsFrom(from, message) && HostFor(message.Type, bucket) is { } host && message.To == host.Id)
        {
            host.Post(new HostInput.Message(message), _received);
        }
    }

    private void OnHeartbeats(DatacenterId from, ReadOnlySpan<byte> payload)
    {
        var heartbeats = Messenger.RentHeartbeats();
        var (type, sender, recipient) = HeartbeatsCodec.Decode(payload, heartbeats);
        if (sender == Members.Current(from))
        {
            var answers = Messenger.RentBatch();
            foreach (ref readonly var heartbeat in CollectionsMarshal.AsSpan(heartbeats))
            {
                if (HostFor(type, heartbeat.Bucket) is { } host && recipient == host.Id)
                {
                    host.Receive(heartbeat.ToMessage(type, sender, recipient), answers);
                }
            }

            Messenger.SendBatch(answers);
        }

        Messenger.Return(heartbeats);
    }

    // Only a leader can know of a membership that this datacenter does not know yet. After a bucket has moved away, messages from other replicas that are
    // unaware of the move would keep the local one awake.
    private BucketHost? HostFor(RaftMessageType type, BucketId bucket) =>
        type is RaftMessageType.Append or RaftMessageType.Heartbeat ? HostOfMember(bucket) : _left.ContainsKey(bucket) ? null : HostOf(bucket);

    // A message that a member forwards to its leader keeps its original sender.
    private bool IsFrom(DatacenterId from, in RaftMessage message) =>
        message.From == Members.Current(from)
        || message.Type is RaftMessageType.Propose or RaftMessageType.ReadIndex or RaftMessageType.TransferLeadership;

    private void OnRequest(DatacenterId from, ForwardedRequest forwarded)
    {
        var (bucket, id) = (forwarded.Bucket, forwarded.CorrelationId);
        if (forwarded.Destination != DatacenterId.None && forwarded.Destination != Local)
        {
            Relay(from, forwarded);
            return;
        }

        // Accept any epoch. The number of buckets never changes, so a bucket is the same in all epochs, and its leader answers (invariant "epochs only rise").
        if (_isStopping || _left.ContainsKey(bucket) || HostOf(bucket) is not { State: not HostState.Failed } host)
        {
            Messenger.TrySendReply(from, id, bucket, new CallResult(CallStatus.NotSent));
            return;
        }

        var trace = forwarded.Trace is { } caller ? ReplicaTrace.Start(caller, bucket, Now) : null;
        var input = new HostInput.Request(forwarded.Request, Now, reply => Messenger.TrySendReply(from, id, bucket, ToResult(reply, trace))) { Trace = trace };
        if (!host.TryPost(input))
        {
            Messenger.TrySendReply(from, id, bucket, new CallResult(CallStatus.Answered, Refusals.Throttled(forwarded.Request)));
        }
    }

    /// <summary>Passes a request on for a datacenter whose own link to its destination is broken (partial partition).</summary>
    private void Relay(DatacenterId from, ForwardedRequest forwarded)
    {
        if (Interlocked.Increment(ref _relaying) > MaxRelaying || forwarded.Destination == from)
        {
            Interlocked.Decrement(ref _relaying);
            Messenger.TrySendReply(from, forwarded.CorrelationId, forwarded.Bucket, new CallResult(CallStatus.NotSent));
            return;
        }

        Run(() => _ = ForwardAsync());

        async Task ForwardAsync()
        {
            var trace = forwarded.Trace is { } caller ? TraceSpan.Relayed(caller, Time) : null;
            var context = new RequestContext(AnswerGrace, forwarded.Principal) { Trace = trace };
            var result = await CallAsync(forwarded.Destination, forwarded.Bucket, forwarded.Request, context, CancellationToken.None);
            Interlocked.Decrement(ref _relaying);
            Messenger.TrySendReply(from, forwarded.CorrelationId, forwarded.Bucket, result);
        }
    }
}
