using System.Security.Claims;
using OrleansStore.Buckets.Replicas;
using OrleansStore.Consensus;
using OrleansStore.Consensus.Messages;
using OrleansStore.Service.Engine;
using OrleansStore.Service.Replicas;
using OrleansStore.Service.Replicas.Resources;
using OrleansStore.Service.Replicas.Snapshots;
using OrleansStore.Service.Replicas.Turns;
using OrleansStore.Service.Tests.Routing;
using OrleansStore.Service.Tests.Wire;
using OrleansStore.Service.Wire;
using OrleansStore.Service.Work;
using OrleansStore.Storage;

namespace OrleansStore.Service.Tests.Replicas;

/// <summary>Snapshots on their way from and to other datacenters, and those of before.</summary>
[Trait("Category", "Unit")]
public sealed class SnapshotOfferTests
{
    private readonly VirtualTime _time = new();

    // Without this answer a leader whose own log begins behind what it knows of the member offers for ever: only its appends would tell it more, and it has
    // none to send.
    [Fact]
    public void OldSnapshot_IsRefused_AndTheLeaderHearsWhatIsCommittedHere() => _time.Run(async () =>
    {
        var lone = await LoneSilo.StartAsync(_time);
        var entries = await lone.FollowAsync();
        lone.Sent.Clear();

        var old = SnapshotAt(lone.Silo, entries[1]);
        lone.Receive(Payloads.Encode(new SnapshotOffer(
            LoneSilo.Placement.Topology.Epoch, TransferId: 7, old, LoneSilo.IdOf(LoneSilo.There), LoneSilo.IdOf(LoneSilo.Here), LoneSilo.Term,
                SentAt: default)));
        await lone.UntilAsync(() => lone.Sent.Count >= 2);

        var progress = SnapshotTransferCodec.DecodeProgress(lone.Sent.Single(payload => PayloadHeader.Read(payload).Kind == WireKind.SnapshotProgress));
        Assert.Equal((7UL, SnapshotTransferStatus.Refused), (progress.TransferId, progress.Status));
        var answer = RaftCodec.Decode(lone.Sent.Single(payload => PayloadHeader.Read(payload).Kind == WireKind.Raft));
        Assert.Equal((RaftMessageType.AppendResponse, entries[^1].Index, false), (answer.Type, answer.Index, answer.Reject));
    });

    [Fact]
    public void AbandonedTransfer_ReturnsItsDiskSpace() => _time.Run(async () =>
    {
        var lone = await LoneSilo.StartAsync(_time);
        await lone.FollowAsync();
        var snapshot = SnapshotAt(lone.Silo, new Entry(LoneSilo.Term, new LogIndex(100), EntryType.Normal, default));
        lone.Receive(Payloads.Encode(new SnapshotOffer(
            LoneSilo.Placement.Topology.Epoch, TransferId: 7, snapshot, LoneSilo.IdOf(LoneSilo.There), LoneSilo.IdOf(LoneSilo.Here), LoneSilo.Term, default)));
        await lone.UntilAsync(() => lone.Silo.Storage.Account!.OpenBytes == snapshot.SizeBytes);

        await Task.Delay(TimeSpan.FromSeconds(30), _time);

        Assert.Equal(0, lone.Silo.Storage.Account!.OpenBytes);
    });

    [Fact]
    public void Transfer_IsKept_WhileItsSenderRepeatsTheOffer() => _time.Run(async () =>
    {
        var lone = await LoneSilo.StartAsync(_time);
        await lone.FollowAsync();
        var snapshot = SnapshotAt(lone.Silo, new Entry(LoneSilo.Term, new LogIndex(100), EntryType.Normal, default));
        var offer = Payloads.Encode(new SnapshotOffer(
            LoneSilo.Placement.Topology.Epoch, TransferId: 7, snapshot, LoneSilo.IdOf(LoneSilo.There), LoneSilo.IdOf(LoneSilo.Here), LoneSilo.Term, default));

        for (var i = 0; i < 30; i++)
        {
            lone.Receive(offer);
            await Task.Delay(TimeSpan.FromSeconds(2), _time);
        }

        var reports = lone.Sent.Where(static payload => PayloadHeader.Read(payload).Kind == WireKind.SnapshotProgress);
        Assert.Equal([SnapshotTransferStatus.Accepted], reports.Select(static payload => SnapshotTransferCodec.DecodeProgress(payload).Status).Distinct());
    });

    [Fact]
    public void Sender_RepeatsItsOffer_WhileItReadsUpToTheOffset() => _time.Run(async () =>
    {
        var snapshots = new SlowSnapshots(_time, TimeSpan.FromMinutes(2));
        var lone = await LoneSilo.StartAsync(_time, storage => new ScriptedStorage(storage) { Snapshots = snapshots });
        Progress(lone, await OfferAsync(lone), SnapshotTransferStatus.Accepted);

        for (var i = 0; i < 10; i++)
        {
            lone.Sent.Clear();
            await Task.Delay(TimeSpan.FromSeconds(10), _time);
            Assert.Contains(lone.Sent, static payload => PayloadHeader.Read(payload).Kind == WireKind.SnapshotOffer);
        }
    });

    // Storage would discard every snapshot up to the late one, and the leader would send the same one for ever.
    [Fact]
    public void Repair_AsksForALaterSnapshot_ThanAnEarlierActivationHasSaved() => _time.Run(async () =>
    {
        WriterEpoch writer = default;
        var lone = await LoneSilo.StartAsync(_time, storage => new ScriptedStorage(storage) { Opened = log => writer = log.Writer });
        var entries = await lone.FollowAsync();
        var host = lone.Silo.HostOf(LoneSilo.Bucket)!;
        var (damaged, late) = (SnapshotAt(lone.Silo, entries[1]), SnapshotAt(lone.Silo, entries[2]));
        host.Post(new HostInput.Snapshotted(writer, damaged.Metadata, damaged));
        host.Post(new HostInput.Visit(static replica => replica!.Repair.Begin()));
        await lone.UntilAsync(() => host.LastStatus?.RepairIndex == entries[2].Index);

        host.Post(new HostInput.Snapshotted(Writer: default, late.Metadata, late));

        await lone.UntilAsync(() => host.LastStatus?.RepairIndex == entries[2].Index.Next);
    });

    // Storage keeps the newest one alone: an older one could not be sent, nor would anything ever replace it in a group that nobody writes to.
    [Fact]
    public void OlderSnapshot_IsNotOffered_WhenItsWordComesLate() => _time.Run(async () =>
    {
        WriterEpoch writer = default;
        var lone = await LoneSilo.StartAsync(_time, storage => new ScriptedStorage(storage) { Opened = log => writer = log.Writer });
        var entries = await lone.FollowAsync();
        var host = lone.Silo.HostOf(LoneSilo.Bucket)!;
        var (older, newer) = (SnapshotAt(lone.Silo, entries[1]), SnapshotAt(lone.Silo, entries[2]));

        host.Post(new HostInput.Snapshotted(writer, newer.Metadata, newer));
        await lone.UntilAsync(() => host.Snapshots.Sendable == newer);
        host.Post(new HostInput.Snapshotted(writer, older.Metadata, older));
        await Task.Delay(TimeSpan.FromMilliseconds(50), _time);

        Assert.Equal(newer, host.Snapshots.Sendable);
    });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Snapshot_IsSaved_UnlessTheShutdownHasBegun(bool isStopping) => _time.Run(async () =>
    {
        var lone = await LoneSilo.StartAsync(_time);
        var metadata = SnapshotAt(lone.Silo, (await lone.FollowAsync())[1]).Metadata;
        var (storage, work) = (new SiloStorage(), new WorkGroup(lone.Silo.Supervisor, _time, lone.Environment.Scheduler));
        storage.Attach(lone.Silo.Storage);
        await (isStopping ? work.StopAsync() : Task.CompletedTask);

        new SnapshotSaver(storage, lone.Silo.Topology, work, maxConcurrent: 1, lone.Environment.Logger)
            .Save(lone.Silo.HostOf(LoneSilo.Bucket)!.Snapshots, writer: default, new(lone.Silo.ViewOf(LoneSilo.Bucket)!, metadata));
        await Task.Delay(TimeSpan.FromMilliseconds(50), _time);

        Assert.Equal(isStopping, lone.Silo.Storage.Snapshots.Newest(LoneSilo.Bucket) is null);
    });

    // The storage returns the leader's newer snapshot if that has replaced the one that was being written.
    [Fact]
    public void LeadersSnapshot_IsNotTakenForTheOwnOne_ThatItHasReplaced() => _time.Run(async () =>
    {
        WriterEpoch writer = default;
        var lone = await LoneSilo.StartAsync(_time, storage => new ScriptedStorage(storage) { Opened = log => writer = log.Writer });
        var own = SnapshotAt(lone.Silo, (await lone.FollowAsync())[1]);
        var leaders = SnapshotAt(lone.Silo, new Entry(LoneSilo.Term, new LogIndex(450), EntryType.Normal, default));
        var host = lone.Silo.HostOf(LoneSilo.Bucket)!;

        host.Post(new HostInput.Snapshotted(writer, own.Metadata, leaders));
        await Task.Delay(TimeSpan.FromMilliseconds(50), _time);

        Assert.Null(host.Failure);
        Assert.Null(host.Snapshots.Sendable);
    });

    // A bucket that is taken out of memory while its snapshot is being written may be back, with less applied, before that is done.
    [Fact]
    public void SnapshotOfAnEarlierActivation_CanBeSent_AndStopsNothing() => _time.Run(async () =>
    {
        List<WriterEpoch> writers = [];
        var lone = await LoneSilo.StartAsync(_time, storage => new ScriptedStorage(storage) { Opened = log => writers.Add(log.Writer) });
        var entries = await lone.FollowAsync();
        var host = lone.Silo.HostOf(LoneSilo.Bucket)!;
        var ahead = SnapshotAt(lone.Silo, new Entry(LoneSilo.Term, new LogIndex(450), EntryType.Normal, default));

        await lone.Silo.CloseAsync(LoneSilo.Bucket);
        lone.Append(new Entry(LoneSilo.Term, entries[^1].Index.Next, EntryType.Normal, default));
        await lone.UntilAsync(() => lone.Silo.IsActive(LoneSilo.Bucket));
        host.Post(new HostInput.Snapshotted(writers[0], ahead.Metadata, ahead));
        await lone.UntilAsync(() => host.Snapshots.Sendable == ahead);

        Assert.Equal(2, writers.Count);
        Assert.Null(host.Failure);
        await lone.UntilAsync(() => lone.Silo.StatusOf(LoneSilo.Bucket)?.Applied == entries[^1].Index.Next);
    });

    // Nobody can be silent who was not asked: a member far behind would be sent the beginning of the same snapshot for ever, or not even that.
    [Fact]
    public void Snapshot_IsSent_HoweverLongItsVerificationTakes() => _time.Run(async () =>
    {
        var snapshots = new SlowSnapshots(_time, TimeSpan.FromMinutes(2));
        var lone = await LoneSilo.StartAsync(_time, storage => new ScriptedStorage(storage) { Snapshots = snapshots });
        var transfer = await OfferAsync(lone);

        Progress(lone, transfer, SnapshotTransferStatus.Accepted);
        await Task.Delay(TimeSpan.FromMinutes(3), _time);

        var chunk = SnapshotTransferCodec.DecodeChunk(lone.Sent.First(payload => PayloadHeader.Read(payload).Kind == WireKind.SnapshotChunk));
        Assert.Equal((transfer, 0L, 100), (chunk.TransferId, chunk.Offset, chunk.Bytes.Length));
    });

    [Fact]
    public void SnapshotThatNobodyWants_IsNotRead() => _time.Run(async () =>
    {
        var snapshots = new SlowSnapshots(_time, TimeSpan.Zero);
        var lone = await LoneSilo.StartAsync(_time, storage => new ScriptedStorage(storage) { Snapshots = snapshots });
        var transfer = await OfferAsync(lone);

        Progress(lone, transfer, SnapshotTransferStatus.Refused);
        await Task.Delay(TimeSpan.FromSeconds(1), _time);

        Assert.Equal(0, snapshots.Opened);
    });

    // The links are up before the log is open, and whoever asks then must not wait in vain, nor take the request for lost.
    [Fact]
    public void Request_IsRefusedAsNotProposed_WhileTheStorageIsBeingOpened() => _time.Run(() =>
    {
        var lone = LoneSilo.Create(_time);

        lone.Receive(Payloads.Encode(new ForwardedRequest(
            LoneSilo.Bucket, LoneSilo.Placement.Topology.Epoch, 9, new ReadRequest(StoreKey.FromText("a"), ReadConsistency.Linearizable, Payloads.Now),
                new ClaimsPrincipal())));

        var reply = ForwardedReplyCodec.Decode(Assert.Single(lone.Sent));
        Assert.Equal((9UL, CallStatus.NotSent), (reply.CorrelationId, reply.Result.Status));
        return Task.CompletedTask;
    });

    /// <summary>Has the silo send a snapshot, and waits for its offer.</summary>
    private static async Task<ulong> OfferAsync(LoneSilo lone)
    {
        WriterEpoch writer = new(1);
        var entries = await lone.FollowAsync();
        var host = lone.Silo.HostOf(LoneSilo.Bucket)!;
        var snapshot = SnapshotAt(lone.Silo, entries[1]);
        host.Post(new HostInput.Snapshotted(writer, snapshot.Metadata, snapshot));
        await lone.UntilAsync(() => host.Snapshots.Sendable == snapshot);
        lone.Sent.Clear();
        lone.Silo.SnapshotSender.Send(host.Snapshots, new RaftMessage
            { Type = RaftMessageType.InstallSnapshot, From = LoneSilo.IdOf(LoneSilo.Here), To = LoneSilo.IdOf(LoneSilo.There), Term = LoneSilo.Term });
        await lone.UntilAsync(() => lone.Sent.Any(IsOffer));
        return SnapshotTransferCodec.DecodeOffer(lone.Sent.First(IsOffer)).TransferId;

        static bool IsOffer(byte[] payload) => PayloadHeader.Read(payload).Kind == WireKind.SnapshotOffer;
    }

    private static void Progress(LoneSilo lone, ulong transfer, SnapshotTransferStatus status) =>
        lone.Receive(Payloads.Encode(new SnapshotProgress(LoneSilo.Bucket, LoneSilo.Placement.Topology.Epoch, transfer, NextOffset: 0, status)));

    private static SnapshotDescriptor SnapshotAt(BucketSilo silo, Entry entry) =>
        new(LoneSilo.Bucket, Revision.None, new SnapshotMetadata(entry.Index, LoneSilo.Term, silo.StatusOf(LoneSilo.Bucket)!.Value.Config), SizeBytes: 100);
}
