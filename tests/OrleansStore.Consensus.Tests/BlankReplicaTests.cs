using OrleansStore.Consensus.Membership;
using OrleansStore.Consensus.Messages;

namespace OrleansStore.Consensus.Tests;

/// <summary>A replica that is no founder of its group, before a leader has brought it up.</summary>
[Trait("Category", "Unit")]
public sealed class BlankReplicaTests
{
    private static readonly GroupConfig Founders = GroupConfig.Create([new ReplicaId(1), new ReplicaId(2), new ReplicaId(3)]);

    // Whoever asks may still count a replica that was here before, with the entries that this one lacks: with its vote it would lead without writes that are
    // committed.
    [Theory]
    [InlineData(RaftMessageType.PreVote)]
    [InlineData(RaftMessageType.Vote)]
    public void BlankReplica_GivesNoVote(RaftMessageType type) => Assert.True(AskForVote(4, [], type).Reject);

    [Theory]
    [InlineData(1, 0)]
    [InlineData(4, 1)]
    public void Replica_Votes_WhenItIsAFounder_OrALeaderHasBroughtItUp(ulong id, int entries)
    {
        var log = Enumerable.Range(1, entries).Select(index => new Entry(new Term(1), new LogIndex((ulong)index), EntryType.Normal, default)).ToArray();

        Assert.False(AskForVote(id, log, RaftMessageType.Vote).Reject);
    }

    private static RaftMessage AskForVote(ulong id, Entry[] log, RaftMessageType type)
    {
        var now = new MonotonicTime(TimeSpan.FromSeconds(100).Ticks);
        var replica = new TestReplica(
            new RaftOptions { Id = new ReplicaId(id), AsyncStorageWrites = false }, new RaftStartState { Config = Founders, Entries = log,
                HardState = log.Length == 0 ? HardState.Empty : new HardState(new Term(1), default, default) }, now).Init();
        now += TimeSpan.FromSeconds(5);
        replica.Core.Step(now, new RaftMessage { Type = type, From = new ReplicaId(3), To = new ReplicaId(id), Term = new Term(7), Index = new LogIndex(5),
            LogTerm = new Term(6) });
        return Assert.Single(replica.Process(now), message => message.Type is RaftMessageType.VoteResponse or RaftMessageType.PreVoteResponse);
    }
}
