using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.Replicas;
using OrleansStore.Buckets.Replicas.Tables;
using OrleansStore.Buckets.StateMachine;
using OrleansStore.Consensus;
using OrleansStore.Consensus.Membership;

namespace OrleansStore.Buckets.Tests.Tables;

/// <summary>The only replica of a bucket whose records are in tables. It completes writes and reads at once, and saves no snapshot.</summary>
internal sealed class StoredLeader
{
    private static readonly ReplicaTime Time = new(new MonotonicTime(TimeSpan.FromSeconds(6).Ticks), new WallTime(1_000_000));

    public StoredLeader(params Operation[] puts)
    {
        var state = BucketState.Create(BucketLimits.Default);
        state.Apply(new RaiseFeatureLevelCommand(Time.Wall, FeatureLevels.Tables));
        state.Apply(new TransactionCommand(Time.Wall, default, new([], [.. puts])));
        var flush = state.BeginFlush();
        Tables = new ListTables(flush.ToTableFlush());
        state.Tables.Complete(flush, Tables.TakeFirstPin());

        var id = new ReplicaId(1);
        var start = new RaftStartState { Config = GroupConfig.Create([id]) };
        Replica = new BucketReplica(new() { Raft = new RaftOptions { Id = id } }, start, state, null, null, new SplitMix64(1), default);
        (Replica.CampaignsFirst, Replica.FeatureFloor) = (true, state.FeatureLevel);
        Replica.Wake(Time);
        Settle();
    }

    public BucketReplica Replica { get; }

    public ListTables Tables { get; }

    /// <summary>The number of times that work was handed to a reader thread.</summary>
    public int BackgroundReads { get; private set; }

    public bool HasOrderedSnapshot { get; private set; }

    public static WriteRequest Write(params Operation[] steps) => new(default, new Transaction([], [.. steps]), MonotonicTime.Never);

    /// <summary>Submits requests in one turn, and returns the replies.</summary>
    public List<BucketReply> Submit(params IEnumerable<BucketRequest> requests)
    {
        foreach (var (index, request) in requests.Index())
        {
            Replica.Submit(Time, (ulong)index + 1, request);
        }

        return Settle();
    }

    public List<BucketReply> Settle()
    {
        List<BucketReply> replies = [];
        for (Replica.Flush(); !Replica.Effects.IsEmpty; Replica.Flush())
        {
            var (writes, reads) = (Replica.Effects.Writes.ToList(), Replica.Effects.TableReads.ToList());
            replies.AddRange(Replica.Effects.Replies);
            HasOrderedSnapshot |= Replica.Effects.Snapshot is not null;
            Replica.Effects.Clear();
            writes.ForEach(write => Replica.CompleteWrite(Time, write.Token));
            reads.ForEach(Perform);
        }

        return replies;
    }

    private void Perform(TableRead read)
    {
        BackgroundReads++;
        read.Run();
        read.Tables.Dispose();
        read.Complete();
    }
}
