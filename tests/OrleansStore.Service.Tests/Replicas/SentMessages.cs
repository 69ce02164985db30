using OrleansStore.Consensus.Messages;
using OrleansStore.Service.Peers;
using OrleansStore.Service.Tests.Wire;
using OrleansStore.Service.Wire;

namespace OrleansStore.Service.Tests.Replicas;

/// <summary>Exchanges Raft messages with a <see cref="LoneSilo"/>. Heartbeats and their responses travel in batches, as between real silos.</summary>
internal static class SentMessages
{
    /// <summary>Returns the Raft messages that the silo has sent since the last call.</summary>
    public static List<(BucketId Bucket, RaftMessage Message)> TakeMessages(this LoneSilo lone)
    {
        var messages = new List<(BucketId, RaftMessage)>();
        foreach (var payload in lone.Sent)
        {
            var header = PayloadHeader.Read(payload);
            if (header.Kind == WireKind.Raft)
            {
                messages.Add((header.Bucket, RaftCodec.Decode(payload)));
            }
            else if (header.Kind == WireKind.Heartbeats)
            {
                var heartbeats = new List<BucketHeartbeat>();
                var (type, from, to) = HeartbeatsCodec.Decode(payload, heartbeats);
                messages.AddRange(heartbeats.Select(heartbeat => (heartbeat.Bucket, heartbeat.ToMessage(type, from, to))));
            }
        }

        lone.Sent.Clear();
        return messages;
    }

    public static void Deliver(this LoneSilo lone, BucketId bucket, RaftMessage message)
    {
        var (epoch, to) = (LoneSilo.Placement.Topology.Epoch, LoneSilo.IdOf(LoneSilo.Here));
        var heartbeat = new BucketHeartbeat(bucket, message.Term, message.Commit, message.Context, message.SentAt);
        var payload = message.Type is RaftMessageType.Heartbeat or RaftMessageType.HeartbeatResponse
            ? Payloads.Encode(epoch, message.Type, message.From, to, [heartbeat])
            : Payloads.Encode(bucket, epoch, message with { To = to });
        lone.Silo.OnPayload(new DatacenterId(message.From.Datacenter), LinkClass.Control, payload);
        ((IPeerHandler)lone.Silo).OnBatchEnd();
    }
}
