using System.Diagnostics;
using OrleansStore.Consensus.Membership;
using OrleansStore.Consensus.Messages;

namespace OrleansStore.Consensus.Tests;

/// <summary>Heartbeats come all the time, in every bucket that is awake: they allocate nothing.</summary>
[Trait("Category", "Unit")]
public sealed class AllocationTests
{
    private const int Rounds = 1_000;

    private static readonly ReplicaId Self = new(1);
    private static readonly ReplicaId Peer = new(2);

    private readonly Ready _ready = new();
    private readonly RaftCore _core;
    private MonotonicTime _now = new(TimeSpan.FromSeconds(100).Ticks);
    private int _sent;

    public AllocationTests()
    {
        var start = new RaftStartState { Config = GroupConfig.Create([Self, Peer, new ReplicaId(3)]) };
        _core = new RaftCore(new RaftOptions { Id = Self, AsyncStorageWrites = false }, start, new NoSnapshots(), new SplitMix64(1), _now);
        _now += TimeSpan.FromSeconds(10);
    }

    [Fact]
    public void Follower_AnswersHeartbeatsWithoutAllocation()
    {
        AssertAllocatesNothing(() =>
        {
            _now += TimeSpan.FromMilliseconds(50);
            Step(new RaftMessage { Type = RaftMessageType.Heartbeat, From = Peer, To = Self, Term = new Term(1), SentAt = _now });
        });
        Assert.Equal(Peer, _core.Leader);
    }

    [Fact]
    public void Leader_SendsHeartbeatsAndTakesAnswersWithoutAllocation()
    {
        _core.Campaign(_now);
        Process();
        Answer(RaftMessageType.PreVoteResponse, _core.Term.Next, LogIndex.None);
        Answer(RaftMessageType.VoteResponse, _core.Term, LogIndex.None);
        Answer(RaftMessageType.AppendResponse, _core.Term, _core.LastEntry.Index);
        AssertAllocatesNothing(() =>
        {
            _now += TimeSpan.FromMilliseconds(50);
            _core.Tick(_now);
            Process();
            Answer(RaftMessageType.HeartbeatResponse, _core.Term, LogIndex.None);
        });
        Assert.Equal(RaftRole.Leader, _core.Role);
    }

    private void AssertAllocatesNothing(Action round)
    {
        // Lists grow in the first rounds, and code that has just begun to run is not optimised yet and may box; on a busy machine that takes a while.
        var (allocated, sent, watch) = (1L, 0, Stopwatch.StartNew());
        while (allocated > 0 && watch.Elapsed < TimeSpan.FromSeconds(20))
        {
            (allocated, sent) = (GC.GetAllocatedBytesForCurrentThread(), _sent);
            for (var i = 0; i < Rounds; i++)
            {
                round();
            }

            (allocated, sent) = (GC.GetAllocatedBytesForCurrentThread() - allocated, _sent - sent);
        }

        Assert.InRange(sent, Rounds / 10, int.MaxValue);
        Assert.Equal(0, allocated);
    }

    private void Answer(RaftMessageType type, Term term, LogIndex index) =>
        Step(new RaftMessage { Type = type, From = Peer, To = Self, Term = term, Index = index, SentAt = _now });

    private void Step(RaftMessage message)
    {
        _core.Step(_now, message);
        Process();
    }

    private void Process()
    {
        while (_core.HasReady)
        {
            _core.TakeReady(_ready);
            _sent += _ready.Messages.Count;
            _core.Advance(_now, _ready);
        }
    }
}
