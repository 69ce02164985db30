using System.Runtime.InteropServices;
using OrleansStore.Consensus.Messages;
using OrleansStore.Service.Engine;
using OrleansStore.Service.Replicas.Hosts;
using OrleansStore.Service.Replicas.Messaging;
using OrleansStore.Service.Replicas.Turns;
using OrleansStore.Service.Wire;

namespace OrleansStore.Service.Replicas.Inbound;

/// <summary>Checks the Raft messages from other datacenters, and passes them to their buckets. Safe for concurrent use.</summary>
internal sealed class RaftReceiver(HostTable hosts, IMemberDirectory members, PeerMessenger messenger, TurnScheduler scheduler)
{
    /// <summary>Posts a message. Its turn is scheduled by <see cref="StartTurns"/>.</summary>
    public void OnMessage(DatacenterId from, BucketId bucket, in RaftMessage message)
    {
        // Invariant "checked before use": the connection has authenticated the peer. Ignore messages from a former incarnation.
        if (message.Type != RaftMessageType.InstallSnapshot && IsFrom(from, message) && HostFor(message.Type, bucket) is { } host && message.To == host.Id)
        {
            host.Mailbox.PostInBatch(HostInput.Message.Of(message));
        }
    }

    /// <summary>Processes the heartbeats of many buckets on this thread, and sends the responses in one payload.</summary>
    public void OnHeartbeats(DatacenterId from, ReadOnlySpan<byte> payload)
    {
        var heartbeats = messenger.RentHeartbeats();
        var (type, sender, recipient) = HeartbeatsCodec.Decode(payload, heartbeats);
        if (sender == members.Current(from))
        {
            var responses = messenger.RentBatch();
            foreach (ref readonly var heartbeat in CollectionsMarshal.AsSpan(heartbeats))
            {
                if (HostFor(type, heartbeat.Bucket) is { } host && recipient == host.Id)
                {
                    host.Receive(heartbeat.ToMessage(type, sender, recipient), responses);
                }
            }

            messenger.SendBatch(responses);
        }

        messenger.Return(heartbeats);
    }

    public void StartTurns() => scheduler.Wake();

    // A leader or a candidate can know of a membership that this silo does not: one that missed a split is a voter of a child that it has never stored.
    // After a bucket has moved away, messages from other replicas that are unaware of the move would keep the local one awake.
    private BucketHost? HostFor(RaftMessageType type, BucketId bucket) => type switch
    {
        RaftMessageType.Append or RaftMessageType.Heartbeat => hosts.GetOrAddAsMember(bucket),
        RaftMessageType.PreVote or RaftMessageType.Vote => hosts.GetOrAddAsVoter(bucket),
        _ => hosts.GetOrAddUnlessDeparted(bucket),
    };

    // A message that a member forwards to its leader keeps its original sender.
    private bool IsFrom(DatacenterId from, in RaftMessage message) =>
        message.From == members.Current(from) || message.Type is RaftMessageType.Propose or RaftMessageType.ReadIndex or RaftMessageType.TransferLeadership;
}
