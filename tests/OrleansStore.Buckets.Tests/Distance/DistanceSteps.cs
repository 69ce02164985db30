using System.Text;
using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.Parts;
using OrleansStore.Buckets.Replicas;
using OrleansStore.Buckets.StateMachine;
using OrleansStore.Buckets.Tests.Replicas;
using OrleansStore.Consensus.Messages;

namespace OrleansStore.Buckets.Tests.Distance;

/// <summary>The steps of a router in the datacenter of replica 2, in a group that replica 1 leads.</summary>
internal static class DistanceSteps
{
    public static readonly DatacenterId Home = new(2);

    /// <summary>Creates a group in three datacenters, in which the keys x and y have the value "old".</summary>
    public static ReplicaGroup Start()
    {
        var group = new ReplicaGroup(featureLevel: FeatureLevels.Trimming, ids: [ReplicaId.Create(1, 1), ReplicaId.Create(2, 1), ReplicaId.Create(3, 1)]);
        group.Elect(1);
        group.Write(1, new Transaction([], [Make.Put("x", "old"), Make.Put("y", "old")]));
        group.Tick(2);
        return group;
    }

    public static string Text(BucketReply reply) => reply.Read!.Record is { } record ? Encoding.UTF8.GetString(record.Value.Span) : $"{reply.Read.Status}";

    public static WriteRequest Writing(this ReplicaGroup group, Operation step, string id = "id") => new(Make.WithKey(id), Transaction.Of(step), group.Later);

    public static ReadRequest Reading(this ReplicaGroup group, string key) =>
        new(Make.Key(key), ReadConsistency.Linearizable, group.Later) { IgnoresOtherKeys = true, Nearby = Home };

    public static PartRequest Preparing(this ReplicaGroup group, Operation step, out PartId id)
    {
        id = new PartId(group.Time.Wall, 1);
        var part = new TransactionPart(
            id, [new Participant(new BucketId(5), new WallTime(1))], TimeSpan.FromSeconds(1), Make.WithKey("part"), Transaction.Of(step));
        return new PartRequest(new PrepareCommand(WallTime.Zero, part), Waits: false, group.Later);
    }

    /// <summary>Keeps the leader from committing.</summary>
    public static void DelayAcknowledgements(this ReplicaGroup group) => group.Delays = message => message.Type == RaftMessageType.AppendResponse;

    /// <summary>Submits a request that must not be answered yet.</summary>
    public static ulong SubmitWaiting(this ReplicaGroup group, int id, BucketRequest request)
    {
        var token = group.Submit(id, request);
        group.Settle();
        Assert.False(group[id].HasReply(token), "the request did not wait");
        return token;
    }

    /// <summary>Submits a request that must wait for the delayed messages, delivers them, and returns its answer.</summary>
    public static BucketReply AskAfterDelay(this ReplicaGroup group, int id, BucketRequest request)
    {
        var token = group.SubmitWaiting(id, request);
        group.DeliverDelayed();
        return group[id].TakeReply(token);
    }

    /// <summary>Sends a request to the follower and to the leader, which cannot commit it yet. Returns the token at the follower.</summary>
    public static ulong Forward(this ReplicaGroup group, BucketRequest request)
    {
        group.DelayAcknowledgements();
        var token = group.SubmitWaiting(2, request with { Nearby = Home });
        group.SubmitWaiting(1, request with { Nearby = Home });
        return token;
    }

    public static BucketReply CommitAtFollower(this ReplicaGroup group, BucketRequest request) => group[2].TakeReply(group.Forward(request));

    public static void AcquireLease(this ReplicaGroup group, int id = 2)
    {
        group[id].Replica.Conditions.ReadsLocally = true;
        group.Tick(6);
        Assert.NotNull(group[id].Replica.Core.ReadLease.BoundsAt(group.Time.Now));
    }
}
