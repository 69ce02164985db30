using OrleansStore.Buckets.Parts;
using OrleansStore.Buckets.Replicas.LocalState;
using OrleansStore.Consensus;

namespace OrleansStore.Buckets.Replicas.Queues;

/// <summary>Builds replies and adds them to the effects of a replica.</summary>
internal sealed class Responder(ReplicaEffects effects, RaftCore core, AppliedState applied, TimeSpan throttleDelay)
{
    public void Reply(in BucketReply reply) => effects.Replies.Add(reply);

    /// <summary>Returns how many members are known to have the applied entries. A follower knows only that they are a majority.</summary>
    public int CountCopies() => core.Role == RaftRole.Leader ? core.CountDurableCopies(applied.Index) : (core.Config.Voters.Length / 2) + 1;

    /// <summary>Answers a read of one key with a record, or with "not found".</summary>
    public void ReplyWithRecord(ulong token, StoreRecord? record, TimeSpan? retryAfter = null) => Reply(new BucketReply(token, Read: new ReadResult(
        record is null ? ReadStatus.NotFound : ReadStatus.Found, record, applied.State.Revision, applied.Index)
    {
        RetryAfter = record is null ? null : retryAfter,
    }));

    /// <summary>Returns the result of a write that was not proposed, and that the caller may repeat after a delay.</summary>
    public WriteResult RetryLater(WriteStatus status) => new(status, Revision.None) { RetryAfter = throttleDelay };

    /// <summary>Answers that a request changed nothing: it was not proposed, or its proposal can no longer commit.</summary>
    public void Refuse(ulong token, BucketRequest request, Refusal refusal)
    {
        request = request is ReadBehind behind ? behind.Read : request;
        var retryAfter = refusal == Refusal.NotLeader ? (TimeSpan?)null : throttleDelay;
        var reply = new BucketReply(token, Leader: core.Leader);
        Reply(request switch
        {
            WriteRequest => reply with { Write = ForWrite() },
            OutcomeRequest => reply with { Outcome = new OutcomeResult(refusal.ForOutcome()) },
            PartRequest => reply with { Vote = new Vote(VoteStatus.None, ForWrite()) },
            QueryRequest => reply with { Query = ForWrite() },
            ReadRequest => reply with { Read = new ReadResult(refusal.ForRead(), null, Revision.None, LogIndex.None) { RetryAfter = retryAfter } },
            _ => reply with { Page = new ScanPage(refusal.ForRead(), [], null, Revision.None, LogIndex.None) { RetryAfter = retryAfter } },
        });

        WriteResult ForWrite() => new(refusal.ForWrite(), Revision.None) { RetryAfter = retryAfter };
    }

    /// <summary>Answers that the proposal of a request may still take effect (invariant "unknown is not failed").</summary>
    public void ReplyUnknown(ulong token, BucketRequest request)
    {
        if (request is ReadRequest or ReadBehind)
        {
            Refuse(token, request, Refusal.Unavailable);
            return;
        }

        var reply = new BucketReply(token, Leader: core.Leader);
        Reply(request switch
        {
            WriteRequest => reply with { Write = new WriteResult(WriteStatus.OutcomeUnknown, Revision.None) },
            PartRequest => reply with { Vote = new Vote(VoteStatus.None, new WriteResult(WriteStatus.OutcomeUnknown, Revision.None)) },
            _ => reply with { Outcome = new OutcomeResult(OutcomeStatus.Unknown) },
        });
    }
}
