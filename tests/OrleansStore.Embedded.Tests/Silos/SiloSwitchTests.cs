using System.Buffers;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using OrleansStore.Consensus.Messages;
using OrleansStore.Datacenters.Identity;
using OrleansStore.Datacenters.Silos;
using OrleansStore.Embedded.Tests.Harness;
using OrleansStore.Placement;
using OrleansStore.Service.Engine;
using OrleansStore.Service.Peers;
using OrleansStore.Service.Wire;

namespace OrleansStore.Embedded.Tests.Silos;

/// <summary>Where payloads go in a datacenter of two silos.</summary>
[Trait("Category", "Unit")]
#pragma warning disable CA1001 // The runner disposes of it through IAsyncLifetime.
public sealed class SiloSwitchTests : IAsyncLifetime
{
    private static readonly DatacenterId Local = new(1);
    private static readonly DatacenterId Peer = new(2);
    private static readonly BucketId Bucket = new(3);
    private static readonly Epoch Epoch = new(1);

    private readonly ScriptedCluster _cluster = new();
    private readonly RecordedPayloads _buckets = new();
    private readonly FakeTimeProvider _time = new();
    private SiloSwitch _switch = null!;

    public Task InitializeAsync()
    {
        var topology = Topology.Create(new TopologyDraft
        {
            Datacenters = [.. Enumerable.Range(1, 3).Select(number => new Datacenter(new DatacenterId((ushort)number), $"dc{number}"))],
            BucketCount = 16,
        });
        _switch = new SiloSwitch(_cluster, Local, PlacementMap.Create(topology), _time, NullLogger.Instance);
        _switch.Start(_buckets);
        return Task.CompletedTask;
    }

    public async Task DisposeAsync() => await _switch.DisposeAsync();

    [Fact]
    public void Payload_IsTakenHere_WhenTheBucketIsHere()
    {
        _cluster.Here[Bucket] = true;

        _switch.OnPayload(Peer, LinkClass.Control, Vote(Bucket, term: 1));

        Assert.Equal(Peer, Assert.Single(_buckets.All).From);
        Assert.Equal(0, _cluster.Locations);
    }

    [Fact]
    public async Task Payloads_WaitInOrder_UntilTheirBucketIsLocated()
    {
        for (var term = 1UL; term <= 3; term++)
        {
            _switch.OnPayload(Peer, LinkClass.Control, Vote(Bucket, term));
        }

        Assert.Empty(_buckets.All);
        _cluster.Here[Bucket] = true;
        _cluster.Located.SetResult(_cluster.Self);

        await UntilAsync(() => _buckets.All.Count == 3);
        Assert.Equal([1UL, 2, 3], _buckets.All.Select(each => RaftCodec.Decode(each.Payload).Term.Value));
        Assert.Equal(1, _cluster.Locations);
    }

    [Fact]
    public async Task Payload_GoesToTheOtherSilo_AndIsLocatedAnew_WhenThatDoesNotHaveIt()
    {
        _cluster.Located.SetResult(ScriptedCluster.Other);
        _cluster.Misplaced = [Bucket];
        _switch.OnPayload(Peer, LinkClass.Control, Vote(Bucket, term: 1));
        await UntilAsync(() => _cluster.Batches.Count == 1);

        // Until the answer has come the place is believed; then it is asked for again.
        await UntilAsync(() =>
        {
            _switch.OnPayload(Peer, LinkClass.Control, Vote(Bucket, term: 2));
            return _cluster.Locations >= 2;
        });
        Assert.Empty(_buckets.All);
    }

    [Fact]
    public async Task CutMessage_ReachesEverySilo_AndOnlyTheFirstResponds()
    {
        var message = new CutMessage(7, CutStep.Mark, new WallTime(1)) { Hold = TimeSpan.FromSeconds(1), CorrelationId = 9 };
        var payload = new ArrayBufferWriter<byte>();
        CutCodec.Encode(Epoch, message, payload);

        _switch.OnPayload(Peer, LinkClass.Control, payload.WrittenSpan);
        await UntilAsync(() => _cluster.Batches.Count == 1);

        Assert.Empty(_switch.Receive(ScriptedCluster.Other, _cluster.Batches.First()));
        Assert.Equal([message, message with { CorrelationId = null }], _buckets.All.Select(each => CutCodec.Decode(each.Payload)));
    }

    [Fact]
    public async Task Batch_IsHandedOver_AsItWasSent()
    {
        _cluster.Located.SetResult(ScriptedCluster.Other);
        var payload = Vote(Bucket, term: 7);
        _switch.OnPayload(Peer, LinkClass.Control, payload);
        await UntilAsync(() => _cluster.Batches.Count == 1);
        _cluster.Here[Bucket] = true;

        var misplaced = _switch.Receive(ScriptedCluster.Other, _cluster.Batches.First());

        Assert.Empty(misplaced);
        var (from, received) = Assert.Single(_buckets.All);
        Assert.Equal(Peer, from);
        Assert.Equal(payload, received);
    }

    [Fact]
    public async Task Batch_SaysWhichBucketsAreNotHere_AndPassesThemOn()
    {
        _cluster.Located.SetResult(ScriptedCluster.Other);
        _switch.OnPayload(Peer, LinkClass.Control, Vote(Bucket, term: 1));
        await UntilAsync(() => _cluster.Batches.Count == 1);

        var misplaced = _switch.Receive(ScriptedCluster.Other, _cluster.Batches.First());

        Assert.Equal(Bucket, Assert.Single(misplaced));
        Assert.Empty(_buckets.All);
        await UntilAsync(() => _cluster.Batches.Count == 2);
    }

    [Fact]
    public async Task Reply_GoesToTheSiloThatAsked()
    {
        _switch.OnPayload(Peer, LinkClass.Control, Reply(((ulong)_cluster.Self.Tag << 32) | 5));
        Assert.Single(_buckets.All);

        _switch.OnPayload(Peer, LinkClass.Control, Reply(((ulong)ScriptedCluster.Other.Tag << 32) | 5));
        await UntilAsync(() => _cluster.Batches.Count == 1);
        Assert.Single(_buckets.All);
    }

    [Fact]
    public async Task Heartbeats_AreSplitByWhereTheirBucketsAre()
    {
        var other = new BucketId(4);
        _cluster.Here[Bucket] = true;
        _cluster.Located.SetResult(ScriptedCluster.Other);
        _switch.OnPayload(Peer, LinkClass.Control, Vote(other, term: 1));
        await UntilAsync(() => _cluster.Batches.Count == 1);

        var buffer = new ArrayBufferWriter<byte>();
        BucketHeartbeat[] both = [new(Bucket, new Term(2), new LogIndex(9), 0, new MonotonicTime(77)),
            new(other, new Term(3), new LogIndex(8), 0, new MonotonicTime(78))];
        HeartbeatsCodec.Encode(Epoch, RaftMessageType.Heartbeat, ReplicaId.Create(2, 1), ReplicaId.Create(1, 1), both, buffer);
        _switch.OnPayload(Peer, LinkClass.Control, buffer.WrittenSpan);

        await UntilAsync(() => _cluster.Batches.Count == 2);
        List<BucketHeartbeat> here = [];
        HeartbeatsCodec.Decode(Assert.Single(_buckets.All).Payload, here);
        Assert.Equal(both[0], Assert.Single(here));
    }

    [Fact]
    public void BadBatch_IsDropped_NotThrown()
    {
        foreach (var batch in (byte[][])[[], [9], [1, 1], [1, 1, 1, 0, 2, 0, 255, 255, 255, 127]])
        {
            Assert.Empty(_switch.Receive(ScriptedCluster.Other, batch));
        }

        Assert.Empty(_buckets.All);
    }

    [Fact]
    public void Links_AreDown_UntilAHolderReports_AndWhenItFallsSilent()
    {
        Assert.Equal(LinkState.Down, _switch.StateOf(Peer));
        var status = new LinkStatus(Peer, LinkState.Up, null) { RoundTrip = TimeSpan.FromMilliseconds(3), Bytes = (5, 6) };
        Report(number: 4, status);

        Assert.Equal(LinkState.Up, _switch.StateOf(Peer));
        Assert.Equal(ScriptedCluster.Other, _switch.Holder);
        Assert.Equal(status, Assert.Single(_switch.Status()));

        // An older holder is not listened to.
        Report(number: 3, status with { State = LinkState.Down });
        Assert.Equal(LinkState.Up, _switch.StateOf(Peer));

        _time.Advance(SiloSwitch.ReportPatience + SiloSwitch.ReportInterval);
        Assert.Contains((Peer, LinkState.Down), _buckets.Changes);
        Assert.Equal(LinkState.Down, _switch.StateOf(Peer));
        Assert.Null(_switch.Holder);
    }

    [Fact]
    public async Task Condition_IsToldToTheHolder()
    {
        var status = new LinkStatus(Peer, LinkState.Up, null) { Condition = DatacenterCondition.DiskFull, FeatureLevel = 2 };
        var report = new LinkReport(1, null, [status]).Encode();

        // As the first release writes it: nothing follows the links.
        Receive(SiloFrameKind.Report, report.AsSpan(0, report.Length - 12));
        Assert.Equal(LinkState.Up, _switch.StateOf(Peer));
        Assert.Equal(DatacenterCondition.None, _switch.ConditionOf(Peer));

        Receive(SiloFrameKind.Report, report);
        Assert.Equal((DatacenterCondition.DiskFull, 2U), (_switch.ConditionOf(Peer), _switch.Status()[0].FeatureLevel));
        _switch.ReportCondition(DatacenterCondition.MemoryFull);

        await UntilAsync(() => _cluster.Batches.Count > 0);
        ReadOnlySpan<byte> batch = _cluster.Batches.First().AsSpan(1);
        var frame = SiloFrame.Take(ref batch);
        Assert.Equal(SiloFrameKind.Condition, frame.Kind);
        Assert.Equal([(byte)DatacenterCondition.MemoryFull, 0, 0, 0], frame.Payload.ToArray());
    }

    [Fact]
    public async Task Notice_IsToldToTheHolder_AndArrivesWhole()
    {
        var notice = new SiloNotice(
            true, "it lacks flush 7", [new Founder(new DatacenterId(2), 5), new Founder(new DatacenterId(3), ReplicaId.MaxIncarnation)]);
        var report = new LinkReport(1, null, [new LinkStatus(Peer, LinkState.Up, null)]).Encode();
        Assert.False(await _switch.TryTellHolderAsync(notice));

        Receive(SiloFrameKind.Report, report);
        Assert.True(await _switch.TryTellHolderAsync(notice));
        SiloNotice? heard = null;
        _switch.Noticed = told => heard = told;
        _switch.Receive(ScriptedCluster.Other, Assert.Single(_cluster.Batches));
        Assert.Equal((notice.IsMarkDue, notice.Forgotten), (heard!.IsMarkDue, heard.Forgotten));
        Assert.Equal(notice.Forgetful.AsEnumerable(), heard.Forgetful.AsEnumerable());

        _cluster.IsCut = true;
        Assert.False(await _switch.TryTellHolderAsync(notice));
    }

    [Fact]
    public void Notices_AddUp_WithinTheirBound()
    {
        var many = new SiloNotice(false, null, [.. Enumerable.Range(1, 300).Select(number => new Founder(Peer, (ulong)number))]);
        var both = new SiloNotice(true, "first", [new Founder(Peer, 1)]).With(many).With(new SiloNotice(false, "second", []));
        Assert.Equal((true, "first", byte.MaxValue), (both.IsMarkDue, both.Forgotten, (byte)both.Forgetful.Length));
        Assert.Equal(both.Forgetful.AsEnumerable(), SiloNotice.Decode(both.Encode()).Forgetful.AsEnumerable());
        Assert.Throws<CorruptionException>(() => SiloNotice.Decode([0, 1, 2]));
        Assert.Throws<CorruptionException>(() => SiloNotice.Decode([]));
        Assert.True(SiloNotice.Decode(SiloNotice.None.Encode()).IsEmpty);
    }

    [Fact]
    public void Datacenter_LacksWhatAnyOfItsSilosLacks_UntilThatFallsSilent()
    {
        using var links = new VirtualLinks(3);
        links.RunUntilAllUp();
        _switch.Hold(links[1].Links, number: 1);
        _switch.ReportCondition(DatacenterCondition.DiskFull);
        Receive(SiloFrameKind.Condition, [(byte)DatacenterCondition.MemoryFull, 0, 0, 0]);
        Assert.Equal(DatacenterCondition.DiskFull | DatacenterCondition.MemoryFull, Heard());

        _time.Advance(SiloSwitch.ReportPatience + SiloSwitch.ReportInterval);
        Assert.Equal(DatacenterCondition.DiskFull, Heard());

        DatacenterCondition Heard()
        {
            links.World.RunFor(TimeSpan.FromSeconds(1));
            return links[2].Links.ConditionOf(Local);
        }
    }

    private void Report(long number, LinkStatus status) => Receive(SiloFrameKind.Report, new LinkReport(number, null, [status]).Encode());

    private void Receive(SiloFrameKind kind, ReadOnlySpan<byte> payload)
    {
        var buffer = new ArrayBufferWriter<byte>();
        buffer.Write([SiloFrame.FormatVersion]);
        new SiloFrame(kind, LinkClass.Control, 0, DatacenterId.None, payload).WriteTo(buffer);
        _switch.Receive(ScriptedCluster.Other, buffer.WrittenSpan);
    }

    private static byte[] Vote(BucketId bucket, ulong term)
    {
        var buffer = new ArrayBufferWriter<byte>();
        Assert.True(RaftCodec.TryEncode(
            bucket,
            Epoch,
            new RaftMessage { Type = RaftMessageType.Vote, From = ReplicaId.Create(2, 1), To = ReplicaId.Create(1, 1), Term = new Term(term),
                Index = new LogIndex(1), LogTerm = new Term(1) },
            buffer));
        return buffer.WrittenSpan.ToArray();
    }

    private static byte[] Reply(ulong id)
    {
        var buffer = new ArrayBufferWriter<byte>();
        Assert.True(ForwardedReplyCodec.TryEncode(new ForwardedReply(Bucket, Epoch, id, new CallResult(CallStatus.NotSent)), buffer));
        return buffer.WrittenSpan.ToArray();
    }

    private static async Task UntilAsync(Func<bool> condition)
    {
        using var patience = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        while (!condition())
        {
            await Task.Delay(5, patience.Token);
        }
    }
}
