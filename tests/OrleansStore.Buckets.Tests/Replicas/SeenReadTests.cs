using System.Collections.Immutable;
using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.Parts;
using OrleansStore.Buckets.Replicas;
using OrleansStore.Buckets.StateMachine;

namespace OrleansStore.Buckets.Tests.Replicas;

/// <summary>Reads from any replica by clients that say what they have seen.</summary>
[Trait("Category", "Unit")]
public sealed class SeenReadTests
{
    private readonly ReplicaGroup _group = new(featureLevel: FeatureLevels.Coordination);

    public SeenReadTests()
    {
        _group.Elect(1);
        _group.Tick(1);
        _group.Write(1, Transaction.Of(ReplicaGroup.Put("x", "0")));
        _group.Tick(10);
    }

    [Fact]
    public void Read_WaitsUntilTheReplicaHasWhatWasSeen()
    {
        _group[3].IsCut = true;
        var seen = Write("1");
        var read = _group.Submit(3, Read(seen));
        var page = _group.Submit(
            3, new PageRequest(new ScanRequest(NamespaceId.Default, consistency: ReadConsistency.Eventual), _group.Later) { After = seen });
        _group.Tick(5);
        Assert.False(_group[3].HasReply(read) || _group[3].HasReply(page));
        Assert.Equal("0", Text(_group.Ask(3, Read(LogIndex.None))));

        _group[3].IsCut = false;
        _group.Tick(60);
        Assert.Equal("1", Text(_group[3].TakeReply(read)));
        var shown = _group[3].TakeReply(page);
        Assert.Equal("1"u8, Assert.Single(shown.Page!.Records).Value.Span);
        Assert.True(shown.Applied >= seen);
    }

    // The leader tells of commits late, to save messages. Who waits for one asks.
    [Fact]
    public void Read_IsAnsweredWithinARound_WhenTheCommitIsNotKnownYet()
    {
        var seen = Write("1");
        Assert.True(_group[2].Replica.Applied < seen);
        Assert.Equal("1", Text(_group.Ask(2, Read(seen))));
    }

    [Fact]
    public void Read_IsRefused_WhenItsTimeIsUp()
    {
        _group[3].IsCut = true;
        var read = _group.Submit(3, Read(Write("1")) with { Deadline = _group.Time.Now + TimeSpan.FromSeconds(1) });
        _group.Tick(21);
        Assert.Equal(ReadStatus.Unavailable, _group[3].TakeReply(read).Read!.Status);
    }

    // Traps, 6.8: the caller of a transaction over several buckets knows that it is performed before this bucket does.
    [Fact]
    public void Read_GoesToTheLeader_WhereATransactionThatWasSeenIsNotVisibleYet()
    {
        var id = new PartId(_group.Time.Wall, 1);
        var part = new TransactionPart(
            id, [new Participant(new BucketId(5), new WallTime(1))], TimeSpan.FromSeconds(1), new RequestIdentity(RequestId.ForKey("t")),
            Transaction.Of(ReplicaGroup.Put("x", "1")));
        var vote = _group.Ask(1, new PartRequest(new PrepareCommand(_group.Time.Wall, part), Waits: false, _group.Later));
        Assert.Equal(VoteStatus.Yes, vote.Vote!.Status);
        _group.Tick(1);
        var seen = _group[1].Replica.Applied;

        Assert.Equal("0", Text(_group.Ask(2, Read(LogIndex.None))));
        Assert.Equal(ReadStatus.NotLeader, _group.Ask(2, Read(seen)).Read!.Status);
        Assert.Equal(ReadStatus.NotFound, _group.Ask(2, Read(seen) with { Key = ReplicaGroup.Key("other") }).Read!.Status);

        _group.Ask(1, new PartRequest(new ResolveCommand(_group.Time.Wall, id, PartVerdict.Commit), Waits: false, _group.Later));
        _group.Tick(1);
        Assert.Equal("1", Text(_group.Ask(2, Read(seen))));
    }

    private LogIndex Write(string value)
    {
        _group.Write(1, Transaction.Of(ReplicaGroup.Put("x", value)));
        return _group[1].Replica.Applied;
    }

    private ReadRequest Read(LogIndex after) => new(ReplicaGroup.Key("x"), ReadConsistency.Eventual, _group.Later) { After = after };

    private static string Text(BucketReply reply) => System.Text.Encoding.UTF8.GetString(reply.Read!.Record!.Value.Span);
}
