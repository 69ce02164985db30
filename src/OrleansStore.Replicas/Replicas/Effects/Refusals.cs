using OrleansStore.Buckets.Parts;
using OrleansStore.Buckets.Replicas;

namespace OrleansStore.Service.Replicas.Effects;

/// <summary>The replies that a host gives if no replica can handle a request. The request was not proposed.</summary>
internal static class Refusals
{
    public static BucketReply Unavailable(BucketRequest request) =>
        Create(request, WriteStatus.Unavailable, OutcomeStatus.Unavailable, ReadStatus.Unavailable);

    public static BucketReply Throttled(BucketRequest request) =>
        Create(request, WriteStatus.Throttled, OutcomeStatus.Throttled, ReadStatus.Throttled);

    /// <summary>Sends a read to the leader.</summary>
    public static BucketReply NotLeader(BucketRequest request) =>
        Create(request, WriteStatus.NotLeader, OutcomeStatus.NotLeader, ReadStatus.NotLeader);

    /// <summary>
    /// Replaces a reply that requires the claim: a read, or a failed precondition, which is also a read. Replies about applied entries are kept, because a
    /// committed entry stays committed.
    /// </summary>
    public static BucketReply Withhold(in BucketReply reply) => reply switch
    {
        { Read: { } } => reply with { Read = new ReadResult(ReadStatus.Unavailable, null, Revision.None, LogIndex.None) },
        { Page: { } } => reply with { Page = new ScanPage(ReadStatus.Unavailable, [], null, Revision.None, LogIndex.None) },
        { Query: { } } => reply with { Query = new WriteResult(WriteStatus.Unavailable, Revision.None) },
        { Write.Status: WriteStatus.PreconditionFailed or WriteStatus.LockLost or WriteStatus.LockHeld } =>
            reply with { Write = new WriteResult(WriteStatus.OutcomeUnknown, Revision.None) },
        _ => reply,
    };

    private static BucketReply Create(BucketRequest request, WriteStatus write, OutcomeStatus outcome, ReadStatus read) => request switch
    {
        WriteRequest => new BucketReply(0, Write: new WriteResult(write, Revision.None)),
        OutcomeRequest => new BucketReply(0, Outcome: new OutcomeResult(outcome)),
        PartRequest => new BucketReply(0) { Vote = new Vote(VoteStatus.None, new WriteResult(write, Revision.None)) },
        QueryRequest => new BucketReply(0) { Query = new WriteResult(write, Revision.None) },
        HistoryRequest => new BucketReply(0) { History = HistoryAnswer.Unavailable },
        CutRequest => new BucketReply(0) { Cut = CutAnswer.Unavailable },
        ReadRequest => new BucketReply(0, Read: new ReadResult(read, null, Revision.None, LogIndex.None)),
        _ => new BucketReply(0, Page: new ScanPage(read, [], null, Revision.None, LogIndex.None)),
    };
}
