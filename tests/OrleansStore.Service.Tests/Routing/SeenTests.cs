using System.Security.Claims;
using OrleansStore.Buckets.Replicas;
using OrleansStore.Service.Engine;

namespace OrleansStore.Service.Tests.Routing;

/// <summary>What callers have seen: where the router notes it, and which replica it then asks.</summary>
[Trait("Category", "Unit")]
public sealed class SeenTests : IDisposable
{
    private readonly RouterFixture _fixture = new();
    private readonly StorePosition _seen = new();
    private readonly StoreKey _key;

    public SeenTests()
    {
        _key = _fixture.KeyWith(3, 2, 1);
        _fixture.Client.Respond = copy => Task.FromResult(copy.Request is WriteRequest ? Applied(copy, 20) : copy.Answer("NotFound"));
    }

    [Fact]
    public void Read_IsAnsweredNearby_AndKnowsWhatWasWritten()
    {
        Write(_key);
        Assert.Equal(ReadStatus.NotFound, Read(ReadConsistency.Eventual));
        Assert.Equal("3 1", _fixture.Route());
        Assert.Equal(new LogIndex(20), _fixture.Copies[1].Request.After);

        // Another bucket was not seen.
        Assert.Equal(ReadStatus.NotFound, Read(ReadConsistency.Eventual, _fixture.KeyWith(3, 1, 2)));
        Assert.Equal(LogIndex.None, _fixture.Copies[2].Request.After);
    }

    [Fact]
    public void Read_GoesToTheLeader_WhereNoReplicaNearbyMayAnswer()
    {
        Write(_key);
        _fixture.Client.Script(copy => copy.Answer("NotLeader", leader: 3), copy => copy.Answer("NotFound"));
        Assert.Equal(ReadStatus.NotFound, Read(ReadConsistency.Eventual));
        Assert.Equal("3 1 3", _fixture.Route());
        Assert.Equal(ReadConsistency.Linearizable, Assert.IsType<ReadRequest>(_fixture.Copies[2].Request).Consistency);
    }

    [Fact]
    public void Read_IsLinearizable_WhereItIsForgottenWhatWasSeen()
    {
        Write(_key);
        _seen.Forget();
        Read(ReadConsistency.Eventual);
        Read(ReadConsistency.Eventual);
        Assert.Equal("3 3 1", _fixture.Route());
    }

    [Fact]
    public void UncommittedRead_DoesNotListAForgottenBucket()
    {
        Write(_key);
        _seen.Forget();
        Read(ReadConsistency.Uncommitted);
        Read(ReadConsistency.Eventual);
        Assert.Equal(ReadConsistency.Linearizable, Assert.IsType<ReadRequest>(_fixture.Copies[^1].Request).Consistency);
    }

    // An older datacenter does not say how far it had come.
    [Fact]
    public void Write_ThatDoesNotSayWhatWasSeen_IsReadLinearizably()
    {
        _fixture.Client.Respond = copy => Task.FromResult(copy.Answer(copy.Request is WriteRequest ? "Applied" : "NotFound"));
        Write(_key);
        Read(ReadConsistency.Eventual);
        Assert.Equal("3 3", _fixture.Route());
    }

    [Fact]
    public void Scan_AsksEachBucketForWhatWasSeenThere()
    {
        Write(_key);
        _fixture.Copies.Clear();
        _fixture.Client.Respond = copy => Task.FromResult(copy.Answer("Found"));
        var reply = _fixture.Time.Run(
            () => _fixture.Router.ScanAsync(new ScanRequest(NamespaceId.Default, consistency: ReadConsistency.Eventual), Context, default).AsTask());
        Assert.Equal(ReadStatus.Found, reply.Status);
        Assert.Equal(new LogIndex(20), Assert.Single(_fixture.Copies, copy => copy.Request.After != LogIndex.None).Request.After);
        Assert.Equal(new LogIndex(9), _seen.Find(new BucketId(0)));
    }

    [Fact]
    public void Position_OfAnotherStore_IsRefused()
    {
        _seen.Bind(new StoreId(43));
        Assert.Equal(ErrorCode.BadRequest, Assert.Throws<StoreException>(() => Read(ReadConsistency.Eventual)).Code);
        Assert.Empty(_fixture.Copies);
    }

    public void Dispose() => _fixture.Dispose();

    private RequestContext Context => new(TimeSpan.FromSeconds(5), new ClaimsPrincipal()) { Seen = _seen };

    private static CallResult Applied(SentCopy copy, ulong index) =>
        copy.Answer("Applied") is var answer ? answer with { Reply = answer.Reply with { Applied = new LogIndex(index) } } : default;

    private void Write(StoreKey key) => _fixture.Time.Run(() => _fixture.Router.WriteAsync(RouterFixture.Put(key), default, Context, default).AsTask());

    private ReadStatus Read(ReadConsistency consistency, StoreKey? key = null) =>
        _fixture.Time.Run(() => _fixture.Router.ReadAsync(key ?? _key, consistency, Context, default).AsTask()).Result.Status;
}
