using OrleansStore.Buckets.Replicas;
using OrleansStore.Consensus;
using OrleansStore.Consensus.Messages;
using OrleansStore.Service.Engine;
using OrleansStore.Service.Memory;
using OrleansStore.Service.Replicas.Hosts;
using OrleansStore.Service.Replicas.Turns;
using OrleansStore.Service.Tests.Routing;

namespace OrleansStore.Service.Tests.Replicas;

/// <summary>A leader whose heartbeats a proxy has sent for longer than a lease lasts, and each event that ends this. The test plays the followers.</summary>
[Trait("Category", "Unit")]
public sealed class ParkedLeaderTests
{
    private static readonly BucketId[] Led = [.. LoneSilo.Placement.AllBuckets.Where(bucket => LoneSilo.Placement.DatacentersOf(bucket)[0] == LoneSilo.Here)];
    private static readonly BucketId Bucket = Led[0];
    private static readonly ReplicaId Second = LoneSilo.IdOf(LoneSilo.There);
    private static readonly ReplicaId Third = LoneSilo.IdOf(new DatacenterId(3));

    private readonly VirtualTime _time = new();
    private readonly HashSet<ReplicaId> _silent = [];
    private readonly List<(BucketId Bucket, RaftMessage Message)> _sent = [];
    private LoneSilo _lone = null!;
    private bool _hasLostClaim;

    private ReplicaStatus Status => _lone.Silo.StatusOf(Bucket)!.Value;

    [Fact]
    public void Read_IsAnsweredFromTheLease() => Run(async () =>
    {
        for (var i = 0; i < 3; i++)
        {
            await ServeAsync(1300);
            var read = ReadAsync();
            await Task.Delay(TimeSpan.FromMilliseconds(1), _time);

            Assert.True(read.IsCompleted);
            Assert.Equal(ReadStatus.NotFound, (await read).Reply.Read?.Status);
        }
    });

    [Fact]
    public void Leader_LosesItsLeaseAndStepsDown_WhenNoFollowerResponds() => Run(async () =>
    {
        _silent.UnionWith([Second, Third]);
        await ServeAsync(675);
        Assert.Null(_lone.Silo.LeaseEndOf(Bucket));

        await ServeAsync(1325);
        Assert.NotEqual(RaftRole.Leader, Status.Role);
    });

    // Each of these reads parks the leader again.
    [Fact]
    public void Leader_StepsDown_WhenNoFollowerRespondsWhileItServesLocalReads() => Run(async () =>
    {
        _silent.UnionWith([Second, Third]);
        for (var i = 0; i < 20; i++)
        {
            await ReadAsync(ReadConsistency.Eventual);
            await ServeAsync(100);
        }

        Assert.NotEqual(RaftRole.Leader, Status.Role);
    });

    [Fact]
    public void Leader_IsParkedAgain_WhenOnlyOneFollowerResponds() => Run(async () =>
    {
        _silent.Add(Third);
        await ServeAsync(2000);

        await AssertStaysParkedAsync();
        Assert.NotNull(_lone.Silo.LeaseEndOf(Bucket));
    });

    [Fact]
    public void Leader_SendsMissedEntries_WhenAFollowerReturns() => Run(async () =>
    {
        _silent.Add(Third);
        await WriteAsync();
        await AssertStaysParkedAsync();
        Assert.All(SentTo(Third, RaftMessageType.Heartbeat), heartbeat => Assert.True(heartbeat.Commit < Status.Commit));

        _silent.Clear();
        _sent.Clear();
        await ServeAsync(500);

        Assert.NotEmpty(SentTo(Third, RaftMessageType.Append));
    });

    [Fact]
    public void Commit_IsAnnouncedAtTheNextTick_WithoutUnparking() => Run(async () =>
    {
        await WriteAsync();
        var since = _lone.Silo.ParkedSince(Bucket);
        await ServeAsync(50);

        Assert.Contains(SentTo(Second, RaftMessageType.Heartbeat), heartbeat => heartbeat.Commit == Status.Commit);
        Assert.NotNull(since);
        Assert.Equal(since, _lone.Silo.ParkedSince(Bucket));
    });

    [Fact]
    public void Heartbeats_OfAllIdleBuckets_ShareOneTick() => Run(async () =>
    {
        foreach (var bucket in Led.Skip(1))
        {
            _lone.Silo.Wake(bucket);
            await ServeAsync(100);
        }

        await ServeAsync(1500);
        _sent.Clear();
        await ServeAsync(450);

        Assert.True(Led.Length > 1);
        Assert.Equal(2 * Led.Length, _sent.Count);
        Assert.Single(_sent.Select(sent => sent.Message.SentAt).Distinct());
    });

    [Fact]
    public void Leader_StepsDown_WhenAResponseHasALaterTerm() => Run(() =>
    {
        _lone.Deliver(Bucket, new RaftMessage { Type = RaftMessageType.HeartbeatResponse, From = Second, Term = Status.Term.Next, SentAt = _time.Now });

        Assert.Equal(RaftRole.Follower, Status.Role);
        return Task.CompletedTask;
    });

    [Fact]
    public void Group_Sleeps_AfterItsIdleTime() => Run(async () =>
    {
        await ReadAsync();
        await ServeAsync(9900);
        Assert.True(_lone.Silo.IsAwake(Bucket));

        await ServeAsync(600);
        Assert.False(_lone.Silo.IsAwake(Bucket));
        _sent.Clear();
        await ServeAsync(1000);
        Assert.Empty(_sent);
    });

    [Fact]
    public void Leader_HandsOver_WhenTheViewSaysThatItLacksMemory() => Run(async () =>
    {
        _lone.Memory = new MemoryReading(MemoryState.Full, IsCollecting: false, new MemoryUsage(75, 100));
        await ServeAsync(100);

        Assert.Contains(_sent, sent => sent.Message.Type == RaftMessageType.TimeoutNow);
    });

    // The silo wakes buckets by the wall clock. If that is set back, only the leader's own ticks find the record in time.
    [Theory]
    [InlineData(0, 2100)]
    [InlineData(3_600_000, 100)]
    [InlineData(-3_600_000, 2500)]
    public void Leader_DeletesARecord_WhenItExpires(long clockJumpMs, int dueInMs) => Run(async () =>
    {
        await WriteAsync(Expiry.After(TimeSpan.FromSeconds(4)));
        var written = Status.Commit;
        await AssertStaysParkedAsync();
        Assert.Equal(written, Status.Commit);

        _time.WallOffsetMilliseconds += clockJumpMs;
        await ServeAsync(dueInMs);

        Assert.True(Status.Commit > written);
    });

    [Theory]
    [InlineData("claim lost")]
    [InlineData("failed")]
    [InlineData("unloaded")]
    public void Heartbeats_Stop_WhenTheReplicaCannotLead(string cause) => Run(async () =>
    {
        _hasLostClaim = cause == "claim lost";
        if (cause == "failed")
        {
            _lone.Silo.HostOf(Bucket)!.Post(new HostInput.Visit(_ => throw new CorruptionException("One replica is damaged.")));
        }
        else if (cause == "unloaded")
        {
            await _lone.Silo.CloseAsync(Bucket);
        }

        await Task.Delay(TimeSpan.FromSeconds(1), _time);
        Assert.Empty(_lone.TakeMessages());
    });

    [Fact]
    public void ViewOfAScan_IsKept_UntilTheNextTurn() => Run(async () =>
    {
        Assert.Null(FindKeptView());
        var before = TakeView()!.Value;
        Assert.Equal(before.Index, FindKeptView()?.Index);
        Assert.Null(FindKeptView(splits: 1));

        await WriteAsync();

        Assert.Null(FindKeptView());
        Assert.Equal(before.Records.Count + 1, TakeView()?.Records.Count);
    });

    [Fact]
    public void ViewOfAScan_IsNotKept_BeyondTheLease() => Run(async () =>
    {
        _silent.UnionWith([Second, Third]);
        while (_lone.Silo.LeaseEndOf(Bucket) - _time.Now > TimeSpan.FromMilliseconds(10))
        {
            await ServeAsync(1);
        }

        var end = _lone.Silo.LeaseEndOf(Bucket)!.Value;
        Assert.True(TakeView()?.HasLease);

        Assert.True(FindKeptView(at: new MonotonicTime(end.Ticks - 1))?.HasLease);
        Assert.Null(FindKeptView(at: end));
    });

    [Fact]
    public void ViewOfAScan_IsNotKept_BeyondTheClaim() => Run(() =>
    {
        Assert.NotNull(TakeView());
        _hasLostClaim = true;

        Assert.Null(TakeView());
        return Task.CompletedTask;
    });

    private ReplicaView? TakeView(byte splits = 0, MonotonicTime? at = null)
    {
        var viewer = _lone.Silo.HostOf(Bucket)!.Viewer;
        viewer.TryTake(KeyRange.Of(NamespaceId.Default, default), splits, viewer.Mark, at ?? _time.Now, out var view);
        return view;
    }

    /// <summary>Holds the turn, so that no new view can be taken.</summary>
    private ReplicaView? FindKeptView(byte splits = 0, MonotonicTime? at = null)
    {
        var mailbox = _lone.Silo.HostOf(Bucket)!.Mailbox;
        Assert.True(mailbox.TryReserveTurn());
        var view = TakeView(splits, at);
        mailbox.ReleaseTurn();
        return view;
    }

    private void Run(Func<Task> test) => _time.Run(async () =>
    {
        _lone = await LoneSilo.StartAsync(_time, storage => new ScriptedStorage(storage) { HasLostClaims = () => _hasLostClaim });
        _lone.Silo.Wake(Bucket);
        await ServeAsync(2000);
        Assert.Equal(RaftRole.Leader, Status.Role);
        await AssertStaysParkedAsync();
        _sent.Clear();
        await test();
    });

    private async Task AssertStaysParkedAsync()
    {
        var since = _lone.Silo.ParkedSince(Bucket);
        await ServeAsync(2000);
        Assert.NotNull(since);
        Assert.Equal(since, _lone.Silo.ParkedSince(Bucket));
    }

    private IEnumerable<RaftMessage> SentTo(ReplicaId follower, RaftMessageType type) =>
        _sent.Select(sent => sent.Message).Where(message => message.To == follower && message.Type == type);

    private Task<CallResult> ReadAsync(ReadConsistency consistency = ReadConsistency.Linearizable) =>
        CallAsync(new ReadRequest(StoreKey.FromText("a"), consistency, _time.Now + TimeSpan.FromSeconds(5)));

    private async Task WriteAsync(Expiry expiry = default)
    {
        var put = Operation.Put(StoreKey.FromText("a"), new byte[1], expiry: expiry);
        var write = CallAsync(new WriteRequest(default, Transaction.Of(put), _time.Now + TimeSpan.FromSeconds(5)));
        while (!write.IsCompleted)
        {
            await ServeAsync(1);
        }

        Assert.Equal(WriteStatus.Applied, (await write).Reply.Write?.Status);
    }

    private Task<CallResult> CallAsync(BucketRequest request) => _lone.Silo.CallAsync(LoneSilo.Here, Bucket, request, default, CancellationToken.None).AsTask();

    /// <summary>Lets time pass, and agrees to every message unless its recipient is silent.</summary>
    private async Task ServeAsync(int milliseconds)
    {
        for (var i = 0; i < milliseconds; i++)
        {
            await Task.Delay(TimeSpan.FromMilliseconds(1), _time);
            foreach (var (bucket, message) in _lone.TakeMessages())
            {
                _sent.Add((bucket, message));
                if (!_silent.Contains(message.To) && ResponseTo(message) is { } response)
                {
                    _lone.Deliver(bucket, response with { From = message.To, Term = message.Term });
                }
            }
        }
    }

    private static RaftMessage? ResponseTo(RaftMessage message) => message.Type switch
    {
        RaftMessageType.PreVote => new RaftMessage { Type = RaftMessageType.PreVoteResponse },
        RaftMessageType.Vote => new RaftMessage { Type = RaftMessageType.VoteResponse },
        RaftMessageType.Append =>
            new RaftMessage { Type = RaftMessageType.AppendResponse, Index = message.Index + (ulong)message.Entries.Length, SentAt = message.SentAt },
        RaftMessageType.Heartbeat => new RaftMessage { Type = RaftMessageType.HeartbeatResponse, Context = message.Context, SentAt = message.SentAt },
        RaftMessageType.Hibernate => new RaftMessage { Type = RaftMessageType.HibernateResponse, Index = message.Index, SentAt = message.SentAt },
        _ => null,
    };
}
