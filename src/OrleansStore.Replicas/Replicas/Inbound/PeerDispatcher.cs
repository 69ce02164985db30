using OrleansStore.Service.Replicas.Callers;
using OrleansStore.Service.Replicas.Calls;
using OrleansStore.Service.Replicas.Cuts;
using OrleansStore.Service.Replicas.Hosts;
using OrleansStore.Service.Replicas.Positions;
using OrleansStore.Service.Replicas.Resources;
using OrleansStore.Service.Replicas.Snapshots;
using OrleansStore.Service.Wire;

namespace OrleansStore.Service.Replicas.Inbound;

/// <summary>Decodes the payloads from other datacenters, and passes each to the class that handles its kind. Safe for concurrent use.</summary>
internal sealed class PeerDispatcher
{
    public required RaftReceiver Raft { private get; init; }

    public required RequestReceiver Requests { private get; init; }

    public required PendingCalls Calls { private get; init; }

    public required SiloCalls SiloCalls { private get; init; }

    public required SnapshotSender SnapshotSender { private get; init; }

    public required SnapshotReceiver SnapshotReceiver { private get; init; }

    public required PeerPositions PeerPositions { private get; init; }

    public required PositionResponder PositionResponder { private get; init; }

    public required CutTable Cuts { private get; init; }

    public required LoadExchange Loads { private get; init; }

    public required HostTable Hosts { private get; init; }

    public required SiloStorage Storage { private get; init; }

    public required SiloClock Clock { private get; init; }

    public required InvalidPayloads Invalid { private get; init; }

    public void OnPayload(DatacenterId from, ReadOnlySpan<byte> payload)
    {
        try
        {
            var header = PayloadHeader.Read(payload);
            if (Storage.IsOpen || header.Kind is WireKind.Positions or WireKind.SiloCall)
            {
                Dispatch(from, header, payload);
            }
            else
            {
                RefuseBeforeStart(from, header.Kind, payload);
            }
        }
        catch (Exception reason) when (reason is CorruptionException or UnknownPayloadException)
        {
            // Invariant "checked before use": drop invalid payloads. The frame was intact, so the cause is a bug or a peer of another version.
            Invalid.Report(from, reason);
        }
    }

    /// <summary>Schedules the turns for the payloads of one read of a link.</summary>
    public void OnBatchEnd() => Raft.StartTurns();

    /// <summary>Ends the calls, queries and transfers that wait for a datacenter whose link broke.</summary>
    public void OnLinkLost(DatacenterId peer)
    {
        Calls.AbandonCallsTo(peer);
        SiloCalls.AbandonCallsTo(peer);
        PeerPositions.Forget(peer);
        SnapshotReceiver.CancelFrom(peer);
    }

    private void Dispatch(DatacenterId from, PayloadHeader header, ReadOnlySpan<byte> payload)
    {
        switch (header.Kind)
        {
            case WireKind.Raft:
                Raft.OnMessage(from, header.Bucket, RaftCodec.Decode(payload));
                break;
            case WireKind.Heartbeats:
                Raft.OnHeartbeats(from, payload);
                break;
            case WireKind.Request:
                Requests.OnRequest(from, ForwardedRequestCodec.Decode(payload, Clock.Now));
                break;
            case WireKind.Reply:
                var reply = ForwardedReplyCodec.Decode(payload);
                Calls.Complete(from, reply.CorrelationId, reply.Result);
                break;
            case WireKind.SnapshotOffer:
                var offer = SnapshotTransferCodec.DecodeOffer(payload);
                SnapshotReceiver.OnOffer(from, offer, FindRecipient(offer.Snapshot.Bucket));
                break;
            case WireKind.SnapshotChunk:
                SnapshotReceiver.OnChunk(from, SnapshotTransferCodec.DecodeChunk(payload));
                break;
            case WireKind.PositionsQuestion:
                PositionResponder.Respond(from, PositionsCodec.DecodeQuestion(payload), isForCut: false);
                break;
            case WireKind.Positions:
                PeerPositions.OnResponse(from, PositionsCodec.Decode(payload));
                break;
            case WireKind.SiloCall:
                SiloCalls.OnMessage(from, SiloMessage.Decode(payload));
                break;
            case WireKind.Load:
                Loads.OnReport(from, LoadReportCodec.Decode(payload));
                break;
            case WireKind.Cut:
                OnCutMessage(from, CutCodec.Decode(payload));
                break;
            default:
                SnapshotSender.OnProgress(from, SnapshotTransferCodec.DecodeProgress(payload));
                break;
        }
    }

    /// <summary>The links come up before the log is open. Until then, answer only the payloads whose senders wait for a reply.</summary>
    private void RefuseBeforeStart(DatacenterId from, WireKind kind, ReadOnlySpan<byte> payload)
    {
        if (kind == WireKind.Request)
        {
            Requests.Refuse(from, ForwardedRequestCodec.Decode(payload, Clock.Now));
        }
        else if (kind == WireKind.PositionsQuestion)
        {
            PositionResponder.RespondUnknown(from, PositionsCodec.DecodeQuestion(payload));
        }
        else if (kind == WireKind.Cut && CutCodec.Decode(payload).CorrelationId is { } id)
        {
            PositionResponder.RespondUnknown(from, id);
        }
    }

    private SnapshotRecipient? FindRecipient(BucketId bucket) =>
        Hosts.GetOrAddAsMember(bucket) is { State: not HostState.Failed } host ? new SnapshotRecipient(host.Id, host.LastStatus, host.Mailbox) : null;

    private void OnCutMessage(DatacenterId from, CutMessage message)
    {
        Cuts.Apply(message, Clock.Now);
        if (message.CorrelationId is { } id)
        {
            PositionResponder.Respond(from, id, isForCut: true);
        }
    }
}
