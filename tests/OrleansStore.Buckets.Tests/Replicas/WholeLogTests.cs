using OrleansStore.Buckets.Replicas;
using static OrleansStore.Buckets.Tests.Replicas.ReplicaGroup;

namespace OrleansStore.Buckets.Tests.Replicas;

/// <summary>Reads of all that a log holds: the way to get data out of the one replica that is left.</summary>
[Trait("Category", "Unit")]
public sealed class WholeLogTests
{
    private readonly ReplicaGroup _group = new();

    public WholeLogTests()
    {
        _group.Elect(1);
        Assert.Equal(WriteStatus.Applied, _group.Write(1, Transaction.Of(Put("a", "1"))).Status);
    }

    [Fact]
    public void Survivor_HasTheLastAcknowledgedWrites_AlsoAfterItsRestart()
    {
        Assert.Equal(WriteStatus.Applied, _group.Write(1, new Transaction([], [Put("a", "2"), Put("b", "3")])).Status);
        LoseTheOthers();
        _group.Restart(3);

        // Its hard state is older than the commit that callers were told of.
        Assert.NotEqual("2", Read("a", ReadConsistency.Eventual));
        Assert.Null(Read("b", ReadConsistency.Eventual));
        Assert.Equal("2", Read("a", ReadConsistency.Uncommitted));
        Assert.Equal("3", Read("b", ReadConsistency.Uncommitted));
        var page = _group.Ask(3, new PageRequest(new ScanRequest(NamespaceId.Default, consistency: ReadConsistency.Uncommitted), _group.Later)).Page!;
        Assert.Equal([Key("a"), Key("b")], page.Records.Select(record => record.Key));
    }

    // What was never committed may be overwritten, so it must not have become part of the state.
    [Fact]
    public void UncommittedEntry_IsForgotten_WhenTheOthersWereNotLost()
    {
        _group[1].IsCut = true;
        _group.Submit(1, new WriteRequest(default, Transaction.Of(Put("a", "never")), _group.Later));
        _group.Settle();
        Assert.Equal("never", Text(1, "a", ReadConsistency.Uncommitted));
        Assert.Equal("1", Text(1, "a", ReadConsistency.Eventual));

        _group.Tick(60);
        var leader = Assert.Single([2, 3], id => _group[id].Replica.Status.Role == Consensus.RaftRole.Leader);
        Assert.Equal(WriteStatus.Applied, _group.Write(leader, Transaction.Of(Put("a", "2"))).Status);
        _group[1].IsCut = false;
        _group.Tick(60);

        Assert.Equal("2", Text(1, "a", ReadConsistency.Uncommitted));
        Assert.Equal("2", Text(1, "a", ReadConsistency.Eventual));
    }

    // The log begins behind the snapshot at once, and the state follows when that is durable.
    [Fact]
    public void Read_HasWhatWasApplied_WhileASnapshotIsMadeDurable()
    {
        var group = new ReplicaGroup(options => new BucketReplicaOptions { Raft = options.Raft, MinSnapshotLogBytes = 1_000, TrailingLogBytes = 100 });
        group.Elect(1);
        group.Write(1, Transaction.Of(Put("a", "1")));
        group.Tick(2);
        group[3].IsCut = true;
        for (var i = 0; i < 200; i++)
        {
            group.Write(1, Transaction.Of(Put("a", $"value-{i}")));
        }

        (group[3].IsCut, group[3].HoldsWrites) = (false, true);
        for (var ticks = 0; group[3].Writes is not [.., { InstalledSnapshot: not null }]; ticks++)
        {
            Assert.InRange(ticks, 0, 100);
            group.Tick(1);
        }

        Assert.Equal("1", TextOf(group, 3, "a", ReadConsistency.Uncommitted));
        group[3].HoldsWrites = false;
        group[3].Replica.CompleteWrite(group.Time, group[3].Writes[^1].Token);
        group.Tick(20);
        Assert.Equal("value-199", TextOf(group, 3, "a", ReadConsistency.Uncommitted));
    }

    private void LoseTheOthers() => (_group[1].IsCut, _group[2].IsCut) = (true, true);

    private string? Read(string key, ReadConsistency consistency) => Text(3, key, consistency);

    private string? Text(int id, string key, ReadConsistency consistency) => TextOf(_group, id, key, consistency);

    private static string? TextOf(ReplicaGroup group, int id, string key, ReadConsistency consistency) =>
        group.Ask(id, new ReadRequest(Key(key), consistency, group.Later)).Read!.Record is { } record ? System.Text.Encoding.UTF8.GetString(record.Value.Span)
            : null;
}
