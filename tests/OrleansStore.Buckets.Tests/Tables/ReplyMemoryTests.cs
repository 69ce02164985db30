using OrleansStore.Buckets.Replicas;
using static OrleansStore.Buckets.Tests.Tables.StoredLeader;

namespace OrleansStore.Buckets.Tests.Tables;

/// <summary>A leader whose large values are in tables, so that each reply has its own copy.</summary>
[Trait("Category", "Unit"), Trait("Category", "Virtual")]
public sealed class ReplyMemoryTests
{
    private const int ValueBytes = 100_000;
    private const int Requests = 100;

    private static readonly StoreKey Large = Make.Key("large");
    private static readonly StoreKey Small = Make.Key("small");

    private readonly CountedBudget _budget = new();
    private readonly StoredLeader _leader = new(Operation.Put(Large, new byte[ValueBytes]), Operation.Put(Small, new byte[10]));

    public ReplyMemoryTests() => _leader.Replica.Conditions.ReplyBudget = _budget;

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
        _leader.Replica.AwaitsAllVoters = awaitsAllVoters;
        var replies = Submit(Requests, Write(Operation.Get(Large)));
        for (var answered = 0; ; replies = _leader.Settle())
        {
            Assert.InRange(replies.Count, 1, Requests / 4);
            Assert.All(replies, static reply => Assert.Equal(ValueBytes, reply.Write!.Steps[0].Records.Single().Value.Length));
            replies.ForEach(static reply => reply.Reservation!.Dispose());
            if ((answered += replies.Count) == Requests)
            {
                return;
            }

            Assert.True(_leader.Replica.HasWork);
        }
    }

    [Fact]
    public void OverdrawnBudget_RefusesNewTransactionsThatRead_AndDelaysOthers()
    {
        var held = Submit(2 * CountedBudget.Capacity, Write(Operation.Get(Large)));

        Assert.Equal(WriteStatus.Throttled, Submit(1, Write(Operation.Get(Large))).Single().Write!.Status);
        Assert.Empty(Submit(1, Write(Operation.Delete(Small))));

        held[0].Reservation!.Dispose();
        Assert.Equal(WriteStatus.Applied, _leader.Settle().Single().Write!.Status);
    }

    private static ReadRequest Read(StoreKey key) => new(key, ReadConsistency.Eventual, MonotonicTime.Never);

    private List<BucketReply> Submit(int count, BucketRequest request) => _leader.Submit(Enumerable.Repeat(request, count));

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
