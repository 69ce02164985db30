using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.Replicas;
using OrleansStore.Buckets.StateMachine;
using OrleansStore.Consensus;
using OrleansStore.Consensus.Membership;

namespace OrleansStore.Buckets.Tests.Tables;

/// <summary>A leader whose large values are in tables, so that each reply has its own copy.</summary>
[Trait("Category", "Unit"), Trait("Category", "Virtual")]
public sealed class ReplyMemoryTests
{
    private const int ValueBytes = 100_000;
    private const int Requests = 100;

    private static readonly ReplicaTime Time = new(new MonotonicTime(TimeSpan.FromSeconds(6).Ticks), new WallTime(1_000_000));
    private static readonly StoreKey Large = Make.Key("large");
    private static readonly StoreKey Small = Make.Key("small");

    private readonly CountedBudget _budget = new();
    private readonly BucketReplica _replica;

    public ReplyMemoryTests()
    {
        var state = BucketState.Create(BucketLimits.Default);
        state.Apply(new RaiseFeatureLevelCommand(Time.Wall, FeatureLevels.Tables));
        state.Apply(new TransactionCommand(Time.Wall, default, new([], [Operation.Put(Large, new byte[ValueBytes]), Operation.Put(Small, new byte[10])])));
        var flush = state.BeginFlush();
        state.Tables.Complete(flush, new ListTables(flush.ToTableFlush()).TakeFirstPin());

        var id = new ReplicaId(1);
        var start = new RaftStartState { Config = GroupConfig.Create([id]) };
        _replica = new BucketReplica(new() { Raft = new RaftOptions { Id = id } }, start, state, null, null, new SplitMix64(1), default);
        (_replica.Conditions.ReplyBudget, _replica.CampaignsFirst, _replica.FeatureFloor) = (_budget, true, state.FeatureLevel);
        _replica.Wake(Time);
        Settle();
    }

    [Fact]
    public void LargeReads_AreThrottled_WhileEarlierRepliesUseTheBudget()
    {
        var replies = Submit(Requests, Read(Large));

        Assert.Equal(CountedBudget.Capacity, replies.Count(static reply => reply.Read!.Status == ReadStatus.Found));
        Assert.Equal(Requests - CountedBudget.Capacity, replies.Count(static reply => reply.Read!.Status == ReadStatus.Throttled));
        Assert.Equal(ReadStatus.Found, Submit(1, Read(Small)).Single().Read!.Status);

        replies[0].Reservation!.Dispose();
        Assert.Equal(ReadStatus.Found, Submit(1, Read(Large)).Single().Read!.Status);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void AcceptedTransactions_WaitForMemory_AndLoseNoRecords(bool awaitsAllVoters)
    {
        _replica.AwaitsAllVoters = awaitsAllVoters;
        var replies = Submit(Requests, Write(Operation.Get(Large)));
        for (var answered = 0; ; replies = Settle())
        {
            Assert.InRange(replies.Count, 1, Requests / 4);
            Assert.All(replies, static reply => Assert.Equal(ValueBytes, reply.Write!.Steps[0].Records.Single().Value.Length));
            replies.ForEach(static reply => reply.Reservation!.Dispose());
            if ((answered += replies.Count) == Requests)
            {
                return;
            }

            Assert.True(_replica.HasWork);
        }
    }

    [Fact]
    public void OverdrawnBudget_RefusesNewTransactionsThatRead_AndDelaysOthers()
    {
        var held = Submit(2 * CountedBudget.Capacity, Write(Operation.Get(Large)));

        Assert.Equal(WriteStatus.Throttled, Submit(1, Write(Operation.Get(Large))).Single().Write!.Status);
        Assert.Empty(Submit(1, Write(Operation.Delete(Small))));

        held[0].Reservation!.Dispose();
        Assert.Equal(WriteStatus.Applied, Settle().Single().Write!.Status);
    }

    private static ReadRequest Read(StoreKey key) => new(key, ReadConsistency.Eventual, MonotonicTime.Never);

    private static WriteRequest Write(Operation step) => new(default, Transaction.Of(step), MonotonicTime.Never);

    private List<BucketReply> Submit(int count, BucketRequest request)
    {
        for (var token = 1UL; token <= (ulong)count; token++)
        {
            _replica.Submit(Time, token, request);
        }

        return Settle();
    }

    private List<BucketReply> Settle()
    {
        List<BucketReply> replies = [];
        for (_replica.Flush(); !_replica.Effects.IsEmpty; _replica.Flush())
        {
            var (writes, reads) = (_replica.Effects.Writes.ToList(), _replica.Effects.TableReads.ToList());
            replies.AddRange(_replica.Effects.Replies);
            _replica.Effects.Clear();
            writes.ForEach(write => _replica.CompleteWrite(Time, write.Token));
            foreach (var read in reads)
            {
                read.Run();
                read.Tables.Dispose();
                read.Complete();
            }
        }

        return replies;
    }

    /// <summary>Counts replies instead of their bytes.</summary>
    private sealed class CountedBudget : IReplyBudget
    {
        public const int Capacity = 4;

        private int _held;

        public bool IsOverdrawn => _held >= 2 * Capacity;

        public IDisposable? TryReserve(long bytes) => _held < Capacity ? Reserve(bytes) : null;

        public IDisposable Reserve(long bytes)
        {
            _held++;
            return new Reservation(this);
        }

        private sealed class Reservation(CountedBudget budget) : IDisposable
        {
            public void Dispose() => budget._held--;
        }
    }
}
