using System.Security.Claims;
using OrleansStore.Buckets.Replicas;

namespace OrleansStore.Service.Tests.Routing;

/// <summary>Reads that may be so old: when a replica nearby may answer, and when the leader must be asked.</summary>
[Trait("Category", "Unit")]
public sealed class BoundedReadTests : IDisposable
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    private readonly RouterFixture _fixture = new();
    private readonly StoreKey _key;

    public BoundedReadTests()
    {
        _key = _fixture.KeyWith(3, 2, 1);
        _fixture.Client.Respond = copy => Task.FromResult(copy.Answer("NotFound"));
    }

    [Fact]
    public void Read_AsksTheLeaderOnce_AndThenAReplicaNearby()
    {
        Read(10 * Second);
        Read(10 * Second);
        Assert.Equal("3 1", _fixture.Route());
        Assert.Equal((LogIndex.None, new LogIndex(9)), (_fixture.Copies[0].Request.After, _fixture.Copies[1].Request.After));
        Assert.Equal(ReadConsistency.Eventual, Assert.IsType<ReadRequest>(_fixture.Copies[1].Request).Consistency);

        // Another age, and another bucket.
        Wait(2 * Second);
        Read(1 * Second);
        Read(10 * Second, _fixture.KeyWith(3, 1, 2));
        Assert.Equal("3 1 3 3", _fixture.Route());
    }

    // Traps, 3.2: an answer that was long on its way says nothing of now.
    [Fact]
    public void Age_CountsFromTheQuestion_NotFromItsAnswer()
    {
        _fixture.Client.Respond = async copy =>
        {
            await Task.Delay(3 * Second / 2, _fixture.Time);
            return copy.Answer("NotFound");
        };
        Read(2 * Second);
        Wait(1 * Second);
        Read(2 * Second);
        Assert.Equal("3 3", _fixture.Route());
    }

    // Who reads all the time does not wait for the leader each time that the age is used up.
    [Fact]
    public void Leader_IsAskedAgain_BeforeTheAgeIsUsedUp()
    {
        Read(10 * Second);
        Wait(6 * Second);
        Read(10 * Second);
        Read(10 * Second);
        Assert.Equal("3 3 1 1", _fixture.Route());
        Assert.NotEqual(_key, Assert.IsType<ReadRequest>(_fixture.Copies[1].Request).Key);

        Wait(9 * Second);
        Read(10 * Second);
        Assert.Equal("3 3 1 1 3 1", _fixture.Route());
    }

    [Fact]
    public void Read_IsRefused_WhereNoLeaderCanBeAsked()
    {
        Read(4 * Second);
        _fixture.Client.Respond = copy => Task.FromResult(copy.Answer(copy.Request.After == LogIndex.None ? "Unavailable" : "NotFound"));
        Wait(1 * Second);
        Assert.Equal(ReadStatus.NotFound, Read(4 * Second));
        Wait(4 * Second);
        Assert.Equal(ReadStatus.Unavailable, Read(4 * Second));
    }

    [Fact]
    public void Read_ShowsWhatWasSeen_WhateverItsAge()
    {
        Read(10 * Second);
        var seen = new StorePosition();
        seen.Bind(_fixture.StoreId);
        seen.Note(_fixture.Copies[0].Bucket, new LogIndex(50));
        Read(10 * Second, seen: seen);
        Assert.Equal(new LogIndex(50), _fixture.Copies[1].Request.After);

        seen.Forget();
        Read(10 * Second, seen: seen);
        Assert.Equal("3 1 3", _fixture.Route());
    }

    [Fact]
    public void Scan_AsksEachLeaderOnce()
    {
        _fixture.Client.Respond = copy => Task.FromResult(copy.Answer("Found"));
        Assert.Equal(ReadStatus.Found, Scan());
        Assert.Equal(64, _fixture.Copies.Count);
        Assert.DoesNotContain(_fixture.Copies, copy => copy.Request.After != LogIndex.None);
        Assert.Equal(ReadStatus.Found, Scan());
        Assert.All(_fixture.Copies.Skip(64), copy => Assert.Equal((1, new LogIndex(9)), (copy.Target.Value, copy.Request.After)));
    }

    public void Dispose() => _fixture.Dispose();

    private ReadStatus Read(TimeSpan maxStaleness, StoreKey? key = null, StorePosition? seen = null) =>
        _fixture.Time.Run(
            () => _fixture.Router.ReadAsync(key ?? _key, ReadConsistency.Bounded, Context(maxStaleness) with { Seen = seen }, default).AsTask()).Result.Status;

    private ReadStatus Scan() =>
        _fixture.Time.Run(
            () => _fixture.Router.ScanAsync(new ScanRequest(NamespaceId.Default, consistency: ReadConsistency.Bounded), Context(10 * Second), default)
                .AsTask()).Status;

    private void Wait(TimeSpan time) => _fixture.Time.Run(async () =>
    {
        await Task.Delay(time, _fixture.Time);
        return true;
    });

    private static RequestContext Context(TimeSpan maxStaleness) => new(TimeSpan.FromSeconds(5), new ClaimsPrincipal()) { MaxStaleness = maxStaleness };
}
