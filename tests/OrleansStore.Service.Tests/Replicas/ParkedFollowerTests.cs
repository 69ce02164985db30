using OrleansStore.Consensus;
using OrleansStore.Consensus.Messages;
using OrleansStore.Service.Peers;
using OrleansStore.Service.Tests.Routing;

namespace OrleansStore.Service.Tests.Replicas;

/// <summary>A follower whose heartbeats a proxy has answered for longer than a promise lasts, and each event that ends this.</summary>
[Trait("Category", "Unit")]
public sealed class ParkedFollowerTests
{
    private static readonly BucketId Bucket = LoneSilo.Bucket;
    private static readonly ReplicaId Leader = LoneSilo.IdOf(LoneSilo.There);
    private static readonly ReplicaId Rival = LoneSilo.IdOf(new DatacenterId(3));
    private static readonly LogIndex Last = new(3);

    private readonly VirtualTime _time = new();
    private LoneSilo _lone = null!;
    private bool _hasLostClaim;

    private RaftMessage Heartbeat => new() { Type = RaftMessageType.Heartbeat, From = Leader, Term = LoneSilo.Term, Commit = Last, SentAt = _time.Now };

    [Fact]
    public void Promise_LastsOneLeaseFromTheLastHeartbeat() => Run(async () =>
    {
        await WaitAsync(740);
        Assert.False(await GrantsVoteAsync());

        await WaitAsync(10);
        Assert.True(await GrantsVoteAsync());
    });

    [Fact]
    public void Promise_SurvivesUnloading() => Run(async () =>
    {
        await _lone.Silo.CloseAsync(Bucket);

        Assert.False(await GrantsVoteAsync());
        Assert.True(_lone.Silo.IsActive(Bucket));
    });

    [Fact]
    public void Promise_SurvivesAHibernationMessageThatAHeartbeatHasOvertaken() => Run(async () =>
    {
        _lone.Deliver(Bucket, Hibernate(_time.Now + TimeSpan.FromMilliseconds(-1)));

        Assert.False(await GrantsVoteAsync());
        Assert.True(_lone.Silo.IsAwake(Bucket));
    });

    [Fact]
    public void Follower_Sleeps_WhenItsLeaderDoes() => Run(async () =>
    {
        _lone.Deliver(Bucket, Hibernate(_time.Now));

        await _lone.UntilAsync(() => !_lone.Silo.IsAwake(Bucket));
        Assert.Null(_lone.Silo.ParkedSince(Bucket));
    });

    [Fact]
    public void Follower_CampaignsAfterAnElectionTimeout_WhenHeartbeatsStop() => Run(async () =>
    {
        await WaitAsync(900);
        Assert.Empty(_lone.TakeMessages());

        // The priority delay and the jitter follow the timeout.
        await WaitAsync(1200);
        Assert.Contains(_lone.TakeMessages(), sent => sent.Message.Type == RaftMessageType.PreVote);
    });

    [Fact]
    public void Follower_StaysWithItsLeader_WhenHeartbeatsResumeAfterALostLink() => Run(async () =>
    {
        _lone.Silo.OnLinkChanged(LoneSilo.There, LinkState.Down);
        await WaitAsync(1);

        await FollowAsync(rounds: 4);
        await WaitAsync(900);
        Assert.Empty(_lone.TakeMessages());
    });

    [Fact]
    public void Follower_AppliesEntries_WhenAHeartbeatCommitsThem() => Run(async () =>
    {
        var entry = new Entry(LoneSilo.Term, Last.Next, EntryType.Normal, default);
        _lone.Deliver(Bucket, Heartbeat with { Type = RaftMessageType.Append, Index = Last, LogTerm = LoneSilo.Term, Entries = new[] { entry } });
        await _lone.UntilAsync(() => _lone.Silo.StatusOf(Bucket)?.LastIndex == entry.Index && _lone.Silo.ParkedSince(Bucket) is not null);

        _lone.Deliver(Bucket, Heartbeat with { Commit = entry.Index });

        Assert.Equal(entry.Index, _lone.Silo.StatusOf(Bucket)?.Applied);
    });

    [Fact]
    public void Follower_ConfirmsOnlyTheNewLeader_WhenTheTermHasChanged() => Run(async () =>
    {
        var next = Heartbeat with { From = Rival, Term = LoneSilo.Term.Next };
        _lone.Deliver(Bucket, next);
        Assert.Empty(_lone.TakeMessages());
        await _lone.UntilAsync(() => _lone.Silo.ParkedSince(Bucket) is not null);
        Assert.Equal(next.Term, Assert.Single(_lone.TakeMessages()).Message.Term);

        _lone.Deliver(Bucket, Heartbeat);
        _lone.Deliver(Bucket, Heartbeat with { From = Rival });

        Assert.Equal([RaftMessageType.AppendResponse, RaftMessageType.AppendResponse], _lone.TakeMessages().Select(sent => sent.Message.Type));
    });

    [Fact]
    public void Follower_IsSilent_WithoutItsClaim() => Run(() =>
    {
        _hasLostClaim = true;
        _lone.Deliver(Bucket, Heartbeat);

        Assert.Empty(_lone.TakeMessages());
        return Task.CompletedTask;
    });

    [Fact]
    public void Follower_IsSilent_WhenItHasFailed() => Run(async () =>
    {
        _lone.Silo.OnFailed(new StoreException(ErrorCode.StorageFailed, "The sync failed."));
        await WaitAsync(1);
        _lone.Deliver(Bucket, Heartbeat);
        await WaitAsync(1);

        Assert.Empty(_lone.TakeMessages());
    });

    private static RaftMessage Hibernate(MonotonicTime sentAt) => new()
    {
        Type = RaftMessageType.Hibernate, From = Leader, Term = LoneSilo.Term, Index = Last, LogTerm = LoneSilo.Term, Commit = Last, SentAt = sentAt,
    };

    private void Run(Func<Task> test) => _time.Run(async () =>
    {
        _lone = await LoneSilo.StartAsync(_time, storage => new ScriptedStorage(storage) { HasLostClaims = () => _hasLostClaim });
        await _lone.FollowAsync();
        await FollowAsync(rounds: 2);
        var since = _lone.Silo.ParkedSince(Bucket);
        await FollowAsync(rounds: 6);
        Assert.NotNull(since);
        Assert.Equal(since, _lone.Silo.ParkedSince(Bucket));
        await test();
    });

    /// <summary>Sends heartbeats at the idle interval. Each must be confirmed, and the follower must not campaign.</summary>
    private async Task FollowAsync(int rounds)
    {
        for (var round = 1; round <= rounds; round++)
        {
            await WaitAsync(450);
            Assert.DoesNotContain(_lone.TakeMessages(), sent => sent.Message.Type == RaftMessageType.PreVote);
            _lone.Deliver(Bucket, Heartbeat with { Context = (ulong)round });
            var response = Assert.Single(_lone.TakeMessages()).Message;
            Assert.Equal(
                (RaftMessageType.HeartbeatResponse, Leader, LoneSilo.Term, (ulong)round, _time.Now),
                (response.Type, response.To, response.Term, response.Context, response.SentAt));
        }
    }

    private async Task<bool> GrantsVoteAsync()
    {
        _lone.Deliver(Bucket, new RaftMessage { Type = RaftMessageType.Vote, From = Rival, Term = LoneSilo.Term.Next, Index = Last, LogTerm = LoneSilo.Term });
        await WaitAsync(5);
        return _lone.TakeMessages().Exists(sent => sent.Message is { Type: RaftMessageType.VoteResponse, Reject: false });
    }

    private Task WaitAsync(int milliseconds) => Task.Delay(TimeSpan.FromMilliseconds(milliseconds), _time);
}
