using System.Globalization;
using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.Parts;
using OrleansStore.Buckets.Replicas;
using OrleansStore.Service.Engine;
using OrleansStore.Service.Wire;

namespace OrleansStore.Service.Tests.Wire;

/// <summary>The bytes of format 1, written down by hand from the drawings: what a member of the previous release sends and understands.</summary>
[Trait("Category", "Unit")]
public sealed class GoldenForwardTests
{
    // Kind, format 1, bucket 3, epoch 7, correlation id 300.
    private const string Request = "02 01 0300000000000000 0700000000000000 AC02 ";
    private const string Reply = "03 01 0300000000000000 0700000000000000 AC02 ";

    // 5,000 ms, no trace, no name, no authentication type.
    private const string Anonymous = "8827 00 00 00 ";
    private const string RecordHead = "00 01 61 ";
    private const string RecordNumbers = "03 05 02 01 0A 746578742F706C61696E 02 ";

    [Fact]
    public void Write_HasGoldenBytes() => Check(
        GoldenPayloads.Request(new WriteRequest(new RequestIdentity(RequestId.ForKey("k1")), GoldenPayloads.PutIfAbsent, GoldenPayloads.Deadline)) with
        {
            Principal = GoldenPayloads.Ann,
            Trace = GoldenPayloads.Trace,
        },
        "8827 01 03 616E6E 0B 4365727469666963617465 0102030405060708090A0B0C0D0E0F10 1112131415161718 01 " +
        "01 03 02 6B31 01 01 02 00000000 0100 61 01 00000000 0100 61 00000000 01 00 00 02000000 6869");

    [Fact]
    public void RememberedWrite_HasGoldenBytes() => Check(
        GoldenPayloads.Request(new WriteRequest(
            new RequestIdentity(RequestId.ForSession(SessionId.Create(new WallTime(1_000_000_000_000), 7, 9), 5), 4), GoldenPayloads.PutIfAbsent,
                GoldenPayloads.Deadline, RemembersRejection: true)),
        Anonymous + "05 02 0900000000000000 07000010A5D4E800 0500000000000000 0400000000000000 01 01 02 00000000 0100 61 01 00000000 0100 61 00000000 01 00 00 "
            + "02000000 6869");

    [Fact]
    public void Outcome_HasGoldenBytes() => Check(
        GoldenPayloads.Request(new OutcomeRequest(
            RequestId.ForSession(SessionId.Create(new WallTime(1_000_000_000_000), 7, 9), 5), new WallTime(1_000_000_000_001), GoldenPayloads.Deadline)),
        Anonymous + "02 02 0900000000000000 07000010A5D4E800 0500000000000000 0000000000000000 01 0110A5D4E8000000");

    [Fact]
    public void Read_HasGoldenBytes() => Check(
        GoldenPayloads.Request(new ReadRequest(new StoreKey(NamespaceId.System, "a"u8.ToArray()), ReadConsistency.Eventual, GoldenPayloads.Deadline)),
        Anonymous + "03 02 01 01 61");

    [Fact]
    public void ReadAfterWhatWasSeen_HasGoldenBytes()
    {
        var seen = new LogIndex(300);
        Check(
            GoldenPayloads.Request(new ReadRequest(new StoreKey(NamespaceId.System, "a"u8.ToArray()), ReadConsistency.Eventual, GoldenPayloads.Deadline)
                { After = seen }), Anonymous + "03 04 AC02 01 01 61");
        Check(new BucketReply(0, Write: new WriteResult(WriteStatus.Unavailable, Revision.None)) { Applied = seen }, "01 04 AC02 0A 00 00 00");
    }

    [Fact]
    public void Page_HasGoldenBytes() => Check(
        GoldenPayloads.Request(new PageRequest(
            new ScanRequest(NamespaceId.Default, "p"u8.ToArray(), default, "q"u8.ToArray(), maxBytes: 300), GoldenPayloads.Deadline)),
        Anonymous + "04 01 01 00 64 AC02 01 70 00 01 71");

    [Fact]
    public void PageOfThePast_HasGoldenBytes()
    {
        var now = new ScanRequest(NamespaceId.Default, "p"u8.ToArray(), default, "q"u8.ToArray(), maxBytes: 300);
        Check(GoldenPayloads.Request(new PageRequest(At(ReadMoment.At(new Revision(9))), GoldenPayloads.Deadline)),
            Anonymous + "04 01 03 00 64 AC02 01 70 00 01 71 09");
        Check(GoldenPayloads.Request(new PageRequest(At(ReadMoment.At(new WallTime(1_000_000_000_001))), GoldenPayloads.Deadline)),
            Anonymous + "04 01 05 00 64 AC02 01 70 00 01 71 0110A5D4E8000000");
        Check(GoldenPayloads.Request(new PageRequest(At(ReadMoment.DeletedSince(new WallTime(1_000_000_000_001))), GoldenPayloads.Deadline)),
            Anonymous + "04 01 07 00 64 AC02 01 70 00 01 71 0110A5D4E8000000");
        Check(
            new BucketReply(0, Page: new ScanPage(ReadStatus.Compacted, [], null, new Revision(42), new LogIndex(100))
                { Oldest = (new Revision(7), new WallTime(1_000_000_000_001)) }),
            "04 00 06 2A 64 00 07 0110A5D4E8000000");

        ScanRequest At(ReadMoment moment) => new(now.Namespace, now.Prefix, now.Start, now.End, maxBytes: now.MaxBytes) { Moment = moment };
    }

    [Fact]
    public void History_HasGoldenBytes()
    {
        Check(GoldenPayloads.Request(new HistoryRequest(null, new Revision(300), Waits: true, GoldenPayloads.Deadline)), Anonymous + "06 01 AC02");
        Check(
            GoldenPayloads.Request(new HistoryRequest(new KeyRange(NamespaceId.Default, "a"u8.ToArray(), "b"u8.ToArray()), new Revision(5), Waits: false,
                GoldenPayloads.Deadline)),
            Anonymous + "06 02 05 00 01 61 01 62");
    }

    [Fact]
    public void Part_HasGoldenBytes()
    {
        // After kind and options a command as it stands in logs (GoldenCommandTests).
        var resolve = new ResolveCommand(new WallTime(3), new PartId(new WallTime(9), 1), PartVerdict.Abort);
        Check(GoldenPayloads.Request(new PartRequest(resolve, Waits: true, GoldenPayloads.Deadline)),
            Anonymous + "07 01 01 07 0300000000000000 02 0900000000000000 01000000000000000000000000000000 00");
        Check(GoldenPayloads.Request(new PartRequest(resolve, Waits: true, GoldenPayloads.Deadline) { IsOverQuota = true }),
            Anonymous + "09 07 01 01 07 0300000000000000 02 0900000000000000 01000000000000000000000000000000 00");
        Check(new BucketReply(0) { Vote = new Vote(VoteStatus.No, new WriteResult(WriteStatus.Throttled, new Revision(42)), new WallTime(9)) },
            "08 00 04 0900000000000000 08 2A 00 00");
    }

    [Fact]
    public void Query_HasGoldenBytes()
    {
        // At the end a transaction as it stands in logs (GoldenCommandTests).
        var transaction = new Transaction([Guard.Exists(StoreKey.FromText("a"))], []);
        var bytes = Convert.ToHexString(TransactionCodec.Encode(transaction));
        Check(GoldenPayloads.Request(new QueryRequest(transaction, null, GoldenPayloads.Deadline)), Anonymous + "08 00" + bytes);
        Check(GoldenPayloads.Request(new QueryRequest(transaction, new Revision(300), GoldenPayloads.Deadline)), Anonymous + "08 01 AC02" + bytes);
        Check(new BucketReply(0) { Query = new WriteResult(WriteStatus.Applied, new Revision(42)) }, "09 00 01 2A 00 00 00");
    }

    [Fact]
    public void HistoryAnswer_HasGoldenBytes()
    {
        var record = GoldenPayloads.RecordA with { ExpiresAt = null, Owner = null };
        var changes = new RevisionChanges(
            new Revision(5),
            new WallTime(1_000_000_000_001),
            [new RecordChange(RecordChangeKind.Expire, record.Key, new Revision(5), null),
                new RecordChange(RecordChangeKind.Put, record.Key, new Revision(5), record)]);
        Check(
            new BucketReply(0) { History = new HistoryAnswer(HistoryAnswerStatus.Read, [changes], new Revision(9), new Revision(2), new LogIndex(100)) },
            "07 00 01 09 02 64 01 05 0110A5D4E8000000 02 03 " + RecordHead + "01 " + RecordHead + "01 " + RecordNumbers + "6869");

        var removal = new RecordChange(RecordChangeKind.Delete, record.Key, new Revision(6), null);
        var removals = new RevisionChanges(new Revision(6), new WallTime(1_000_000_000_001),
            [removal with { Previous = record }, removal with { LacksPrevious = true }]);
        Check(
            new BucketReply(0) { History = new HistoryAnswer(HistoryAnswerStatus.Read, [removals], new Revision(9), new Revision(2), new LogIndex(100)) },
            "07 00 01 09 02 64 01 06 0110A5D4E8000000 02 42 " + RecordHead + RecordHead + "01 " + RecordNumbers + "6869 82 " + RecordHead);
        Check(new BucketReply(0) { History = new HistoryAnswer(HistoryAnswerStatus.Compacted, [], new Revision(9), new Revision(2), LogIndex.None) },
            "07 00 02 09 02 00");

        var split = new HistoryAnswer(HistoryAnswerStatus.Read, [], new Revision(9), new Revision(2), LogIndex.None) { Lineage = new(4, [new(3), new(8)]) };
        Check(new BucketReply(0) { History = split }, "07 00 05 04 02 03 08 01 09 02 00 00");
    }

    [Fact]
    public void AppliedWrite_HasGoldenBytes() => Check(
        new BucketReply(0, Write: new WriteResult(WriteStatus.Applied, new Revision(42)) { Operations = [OperationOutcome.Created], DurableCopies = 2 }),
        "01 00 01 2A 02 00 01 01");

    [Fact]
    public void WriteElsewhere_HasGoldenBytes() => Check(
        new BucketReply(
            0,
            Write: new WriteResult(WriteStatus.NotLeader, Revision.None) { RetryAfter = TimeSpan.FromMilliseconds(50) },
            Leader: GoldenPayloads.Follower),
        "01 01 0600000000000200 03 00 00 33");

    [Fact]
    public void FailedGuard_HasGoldenBytes() => Check(
        new BucketReply(0, Write: new WriteResult(WriteStatus.PreconditionFailed, new Revision(5)) { FailedGuard = 3 }),
        "01 00 02 05 00 00 03");

    [Fact]
    public void RejectedOutcome_HasGoldenBytes() => Check(
        new BucketReply(0, Outcome: new OutcomeResult(
            OutcomeStatus.Rejected, new WriteResult(WriteStatus.NotFound, new Revision(9)) { Operations = [OperationOutcome.Missing] })),
        "02 00 02 05 09 00 00 01 04");

    [Fact]
    public void NeverAppliedOutcome_HasGoldenBytes() => Check(new BucketReply(0, Outcome: new OutcomeResult(OutcomeStatus.NeverApplied)), "02 00 03");

    [Fact]
    public void FoundRecord_HasGoldenBytes() => Check(
        new BucketReply(0, Read: new ReadResult(ReadStatus.Found, GoldenPayloads.RecordA, new Revision(42), new LogIndex(100))),
        "03 00 01 2A 64 00 " + RecordHead + "07 " + RecordNumbers + "6869 0110A5D4E8000000 01 1F000000000000000000000000000000");

    [Fact]
    public void PageOfRecords_HasGoldenBytes() => Check(
        new BucketReply(0, Page: new ScanPage(
            ReadStatus.Found,
            [GoldenPayloads.RecordA with { Value = default, ExpiresAt = null, Owner = null }],
            "b"u8.ToArray(),
            new Revision(42),
            new LogIndex(100))),
        "04 00 01 2A 64 00 01 " + RecordHead + "00 " + RecordNumbers + "01 62");

    [Fact]
    public void Cut_HasGoldenBytes()
    {
        const string part = "0200000000000000 03000000000000000000000000000000 ";
        var id = new PartId(new WallTime(2), 3);
        var request = new CutRequest(9, new LogIndex(5), CutQuery.Records, GoldenPayloads.Deadline) { Parts = [id], AfterKey = StoreKey.FromText("a") };
        Check(GoldenPayloads.Request(request), Anonymous + "0B 0900000000000000 05 03 00 01 " + part + "01 00 01 61");

        var answer = new CutAnswer(CutStatus.Read) { HasMore = true, Prepared = [(id, [new(new BucketId(4), new WallTime(6))])], Votes = [true, false] };
        Check(new BucketReply(0) { Cut = answer }, "0A 00 01 00 01 01 " + part + "01 04 0600000000000000 02 01 00 00 00");
        var end = new CutAnswer(CutStatus.Read) { Log = new WholeLog(new Term(2), new LogIndex(9), Uncommitted: 1, new WallTime(6), Records: 3) };
        Check(new BucketReply(0) { Cut = end }, "0A 00 01 00 00 00 00 00 01 02 09 01 0600000000000000 03");

        var changes = new CutRequest(9, new LogIndex(5), CutQuery.Changes, GoldenPayloads.Deadline) { Skip = 2, From = new Revision(7) };
        Check(GoldenPayloads.Request(changes), Anonymous + "0B 0900000000000000 05 06 02 00 00 07");
        var lookup = new CutRequest(9, new LogIndex(5), CutQuery.Lookup, GoldenPayloads.Deadline) { Keys = [StoreKey.FromText("a")] };
        Check(GoldenPayloads.Request(lookup), Anonymous + "0B 0900000000000000 05 07 00 00 00 01 00 01 61");
        var changed = new CutAnswer(CutStatus.Read) { HasMore = true, Changes = [new(StoreKey.FromText("a"), new Revision(7), PreviousKind.Owned)] };
        Check(new BucketReply(0) { Cut = changed }, "0A 00 01 00 03 01 00 01 61 07 03 00 00 00 00");
        Check(new BucketReply(0) { Cut = CutAnswer.Compacted }, "0A 00 04 00 00 00 00 00 00");

        var message = new CutMessage(9, CutStep.Mark, new WallTime(2)) { Hold = TimeSpan.FromMilliseconds(500), CorrelationId = 300 };
        Assert.Equal(
            "0A 01 0000000000000000 0700000000000000 0900000000000000 01 0200000000000000 F403 01 AC02".Replace(" ", string.Empty, StringComparison.Ordinal),
            Convert.ToHexString(Payloads.Encode(GoldenPayloads.Epoch, message)));
    }

    [Fact]
    public void RequestNotSentOrLost_HasGoldenBytes()
    {
        var reply = GoldenPayloads.Reply(default(BucketReply));
        Check(reply with { Result = new CallResult(CallStatus.NotSent) }, "05 00");
        Check(reply with { Result = new CallResult(CallStatus.Lost) }, "06 00");
    }

    [Fact]
    public void Status_HasItsNumber_WhateverItsName()
    {
        // Append only, and 0 is never valid.
        CheckNumbers<WireKind>("Raft Request Reply SnapshotOffer SnapshotChunk SnapshotProgress Heartbeats PositionsQuestion Positions Cut SiloCall Load");
        CheckNumbers<RequestKind>("Write Outcome Read Page RememberedWrite History Part Query OverQuota OverFileQuota Cut");
        CheckNumbers<ReplyKind>("Write Outcome Read Page NotSent Lost History Vote Query Cut");
        CheckNumbers<CutStep>("Mark Keep Release");
        CheckNumbers<VoteStatus>("None Yes Committed No");
        CheckNumbers<PartVerdict>("Commit Abort Settle Ask");
        CheckNumbers<SnapshotTransferStatus>("Accepted Refused Complete Failed");
        CheckNumbers<OutcomeStatus>("Applied Rejected NeverApplied Expired Throttled NotLeader Unavailable Unknown");
        CheckNumbers<ReadStatus>("Found NotFound NotLeader Unavailable Throttled Compacted NotReached");
        CheckNumbers<ReadConsistency>("Linearizable Eventual Uncommitted Bounded");
        CheckNumbers<OperationOutcome>("Created Replaced Deleted Missing Read Incremented Waiting RangeDeleted");
        CheckNumbers<HistoryAnswerStatus>("Read Compacted Unavailable");
        CheckNumbers<RecordChangeKind>("Put Delete Expire");
        CheckNumbers<WriteStatus>(
            "Applied PreconditionFailed NotLeader OutcomeUnknown NotFound RequestExpired IdempotencyMismatch Throttled NeverApplied Unavailable DiskFull "
                + "MemoryFull NotUpgraded OutOfRange NotANumber " +
            "RangeTooLarge LockLost LockHeld LeaseEnded LeaseLimit QuotaExceeded KeyspaceDeleting DuplicateValue InvalidDocument ClaimsNeeded");
    }

    private static void CheckNumbers<TEnum>(string names)
        where TEnum : struct, Enum =>
        Assert.Equal(names.Split(' ').Select((name, i) => name.Split('=') is [var apart, var number] ? (apart, int.Parse(number, CultureInfo.InvariantCulture))
            : (name, i + 1)), Enum.GetValues<TEnum>().Order().Select(value => (value.ToString(), Convert.ToInt32(value, null))));

    private static void Check(ForwardedRequest request, string hex)
    {
        var golden = (Request + hex).Replace(" ", string.Empty, StringComparison.Ordinal);
        Assert.Equal(golden, Convert.ToHexString(Payloads.Encode(request)));
        Assert.Equal(WireText.Of(request), WireText.Of(ForwardedRequestCodec.Decode(Convert.FromHexString(golden), Payloads.Now)));
    }

    private static void Check(BucketReply reply, string hex) => Check(GoldenPayloads.Reply(reply), hex);

    private static void Check(ForwardedReply reply, string hex)
    {
        var golden = (Reply + hex).Replace(" ", string.Empty, StringComparison.Ordinal);
        Assert.Equal(golden, Convert.ToHexString(Payloads.Encode(reply)));
        Assert.Equal(WireText.Of(reply), WireText.Of(ForwardedReplyCodec.Decode(Convert.FromHexString(golden))));
    }
}
