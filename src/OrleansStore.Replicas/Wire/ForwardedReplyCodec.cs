using System.Buffers;
using OrleansStore.Buckets.Parts;
using OrleansStore.Buckets.Replicas;
using OrleansStore.Diagnostics;
using OrleansStore.Placement.Hashing;
using OrleansStore.Service.Engine;

namespace OrleansStore.Service.Wire;

/// <summary>Encodes and decodes a <see cref="ForwardedReply"/>.</summary>
/// <remarks>
/// <code>
/// little-endian; v = varint (PayloadHeader)
/// reply     header 18, kind 3 | correlation id v | reply kind 1 | options 1: bit 0 leader follows, bit 1 expiry follows (Write only; feature level 2),
///             bit 2 the applied index follows (Write, Outcome, Vote and Query; feature level 3),
///             bit 3 timings follow (only if the trace flags of the request asked for them), bit 4 later splits follow (only after a split), others 0
///           | [leader 8, not 0] | [expiry 8] | [log index v, not 0] | [timings (TimingsCodec)] | [splits v, 1..16] | body
/// Write     write result (ResultCodec)
/// Outcome   outcome result (ResultCodec)
/// Read      read result (ResultCodec)
/// Page      page (ResultCodec)
/// History   history (HistoryCodec)
/// Vote      status 1, or 5 for an objection (feature level 5) | time of the bucket 8, Unix milliseconds | write result (ResultCodec)
/// Query     write result (ResultCodec)
/// Cut       answer (CutCodec)
/// NotSent   nothing; no leader
/// Lost      nothing; no leader
/// </code>
/// </remarks>
public static class ForwardedReplyCodec
{
    private const byte Objection = 5;
    private const byte WithLeader = 1;
    private const byte WithExpiry = 2;
    private const byte WithApplied = 4;
    private const byte WithTimings = 8;
    private const byte WithSplits = 16;

    /// <summary>Encodes a reply. It goes on the connection that <see cref="LinkChoice"/> names for its length.</summary>
    /// <param name="reply">The reply. Its retry delay is rounded up to whole milliseconds and clamped to [0, <see cref="WireLimits.MaxRetryAfter"/>].</param>
    /// <param name="output">Receives the payload.</param>
    /// <returns>
    /// False if the reply does not fit into a payload; nothing is written then. This happens if a record (or the first record of a page) is larger than
    /// <see cref="WireLimits.MaxTransactionBytes"/> allows, or if the page was not limited to <see cref="WireLimits.MaxPageBytes"/>.
    /// </returns>
    /// <exception cref="InvariantViolationException">The reply breaks a rule of its kind, which every recipient would refuse.</exception>
    public static bool TryEncode(ForwardedReply reply, IBufferWriter<byte> output)
    {
        ArgumentNullException.ThrowIfNull(reply);
        ArgumentNullException.ThrowIfNull(output);
        var counter = default(WireWriter);
        Write(ref counter, reply);
        if (!counter.TryReserve(output, out var writer))
        {
            return false;
        }

        Write(ref writer, reply);
        writer.Commit(output);
        return true;
    }

    /// <summary>Reads the correlation id of a reply without validating the rest, so that a relay can pass the reply on.</summary>
    /// <param name="payload">A payload of kind <see cref="WireKind.Reply"/>; not kept.</param>
    /// <exception cref="CorruptionException">The bytes are not the beginning of a reply.</exception>
    /// <exception cref="UnknownPayloadException">Kind or format version are not known to this version.</exception>
    public static ulong ReadCorrelationId(ReadOnlySpan<byte> payload)
    {
        var reader = new WireReader(payload);
        PayloadHeader.Read(ref reader, WireKind.Reply);
        return reader.Varint("correlation id");
    }

    /// <summary>Decodes a reply.</summary>
    /// <param name="payload">A payload of kind <see cref="WireKind.Reply"/>; not kept. Keys and values of the result are slices of one copy of it.</param>
    /// <exception cref="CorruptionException">The bytes are not the encoding of a reply.</exception>
    /// <exception cref="UnknownPayloadException">
    /// The kind, the format version or a status in the reply is unknown to this version. The request must be treated as lost.
    /// </exception>
    public static ForwardedReply Decode(ReadOnlySpan<byte> payload)
    {
        var reader = new WireReader(new ReadOnlyMemory<byte>(payload.ToArray()));
        var header = PayloadHeader.Read(ref reader, WireKind.Reply);
        var correlationId = reader.Varint("correlation id");
        var kind = (ReplyKind)reader.Enum("reply kind", (byte)ReplyKind.Cut);
        var isAnswered = kind is <= ReplyKind.Page or >= ReplyKind.History;
        var options = reader.Options(
            "reply options",
            (byte)((isAnswered ? WithLeader | WithTimings | WithSplits : 0) | (kind == ReplyKind.Write ? WithExpiry : 0)
                | (HasAppliedIndex(kind) ? WithApplied : 0)));
        var hasLeader = (options & WithLeader) != 0;
        var leader = new ReplicaId(hasLeader ? reader.Fixed64("leader") : 0);
        reader.Require(!hasLeader || leader != ReplicaId.None, "leader", leader.Value);
        WallTime? expiresAt = (options & WithExpiry) == 0 ? null : reader.Time("expiry", allowZero: false);
        var applied = new LogIndex((options & WithApplied) == 0 ? 0 : reader.Varint("applied index", 1, ulong.MaxValue));
        var timings = (options & WithTimings) == 0 ? null : TimingsCodec.Read(ref reader);
        var splits = (byte)((options & WithSplits) == 0 ? 0 : reader.Count("splits", 1, HashRange.MaxBits));
        var result = kind switch
        {
            ReplyKind.Write => Answered(
                new BucketReply(0, Write: ResultCodec.ReadWrite(ref reader) with { ExpiresAt = expiresAt }, Leader: leader) { Applied = applied }),
            ReplyKind.Outcome => Answered(new BucketReply(0, Outcome: ResultCodec.ReadOutcome(ref reader), Leader: leader) { Applied = applied }),
            ReplyKind.Read => Answered(new BucketReply(0, Read: ResultCodec.ReadRead(ref reader), Leader: leader)),
            ReplyKind.Page => Answered(new BucketReply(0, Page: PageCodec.Read(ref reader), Leader: leader)),
            ReplyKind.History => Answered(new BucketReply(0, Leader: leader) { History = HistoryCodec.ReadAnswer(ref reader) }),
            ReplyKind.Vote => Answered(new BucketReply(0, Leader: leader) { Vote = ReadVote(ref reader), Applied = applied }),
            ReplyKind.Query => Answered(new BucketReply(0, Leader: leader) { Query = ResultCodec.ReadWrite(ref reader), Applied = applied }),
            ReplyKind.Cut => Answered(new BucketReply(0, Leader: leader) { Cut = CutCodec.ReadAnswer(ref reader) }),
            ReplyKind.NotSent => new CallResult(CallStatus.NotSent),
            _ => new CallResult(CallStatus.Lost),
        };
        reader.RequireEnd();
        result = result with { Timings = timings, Reply = result.Reply with { LaterSplits = splits } };
        return new ForwardedReply(header.Bucket, header.Epoch, correlationId, result);
    }

    // Read results carry the applied index themselves.
    private static bool HasAppliedIndex(ReplyKind kind) => kind is ReplyKind.Write or ReplyKind.Outcome or ReplyKind.Vote or ReplyKind.Query;

    private static Vote ReadVote(ref WireReader reader)
    {
        var status = reader.Enum("vote", Objection);
        var time = reader.Time("time of a bucket", allowZero: true);
        var result = ResultCodec.ReadWrite(ref reader);
        return status == Objection ? new Vote(VoteStatus.No, result, time) { IsObjection = true } : new Vote((VoteStatus)status, result, time);
    }

    private static CallResult Answered(BucketReply reply) => new(CallStatus.Answered, reply);

    private static void Write(ref WireWriter writer, ForwardedReply reply)
    {
        new PayloadHeader(WireKind.Reply, reply.Bucket, reply.Epoch).Write(ref writer);
        writer.Varint(reply.CorrelationId);
        var answer = reply.Result.Reply;
        var kind = KindOf(reply.Result);
        var hasLeader = reply.Result.Status == CallStatus.Answered && answer.Leader != ReplicaId.None;
        writer.Byte((byte)kind);
        var expiresAt = kind == ReplyKind.Write ? answer.Write!.ExpiresAt : null;
        var applied = HasAppliedIndex(kind) ? answer.Applied : LogIndex.None;
        var timings = reply.Result.Status == CallStatus.Answered ? reply.Result.Timings : null;
        writer.Byte((byte)((hasLeader ? WithLeader : 0) | (expiresAt is null ? 0 : WithExpiry) | (applied == LogIndex.None ? 0 : WithApplied)
            | (timings is null ? 0 : WithTimings) | (answer.LaterSplits == 0 ? 0 : WithSplits)));
        if (hasLeader)
        {
            writer.Fixed64(answer.Leader.Value);
        }

        if (expiresAt is { } end)
        {
            writer.Fixed64((ulong)end.UnixMilliseconds);
        }

        if (applied != LogIndex.None)
        {
            writer.Varint(applied.Value);
        }

        if (timings is not null)
        {
            TimingsCodec.Write(ref writer, timings);
        }

        if (answer.LaterSplits > 0)
        {
            writer.Varint(answer.LaterSplits);
        }

        switch (kind)
        {
            case ReplyKind.Write:
                ResultCodec.Write(ref writer, answer.Write!);
                break;
            case ReplyKind.Outcome:
                ResultCodec.Write(ref writer, answer.Outcome!);
                break;
            case ReplyKind.Read:
                ResultCodec.Write(ref writer, answer.Read!);
                break;
            case ReplyKind.Page:
                PageCodec.Write(ref writer, answer.Page!);
                break;
            case ReplyKind.History:
                HistoryCodec.Write(ref writer, answer.History!);
                break;
            case ReplyKind.Vote:
                writer.Byte(answer.Vote!.IsObjection ? Objection : (byte)answer.Vote.Status);
                writer.Fixed64((ulong)answer.Vote.Time.UnixMilliseconds);
                ResultCodec.Write(ref writer, answer.Vote.Result);
                break;
            case ReplyKind.Query:
                ResultCodec.Write(ref writer, answer.Query!);
                break;
            case ReplyKind.Cut:
                CutCodec.Write(ref writer, answer.Cut!);
                break;
            default:
                break;
        }
    }

    private static ReplyKind KindOf(CallResult result)
    {
        if (result.Status != CallStatus.Answered)
        {
            Invariant.Check(result.Status is CallStatus.NotSent or CallStatus.Lost, $"call status {result.Status}");
            return result.Status == CallStatus.NotSent ? ReplyKind.NotSent : ReplyKind.Lost;
        }

        var reply = result.Reply;
        var answers = (reply.Write is null ? 0 : 1) + (reply.Outcome is null ? 0 : 1) + (reply.Read is null ? 0 : 1) + (reply.Page is null ? 0 : 1)
            + (reply.History is null ? 0 : 1) + (reply.Vote is null ? 0 : 1)
            + (reply.Query is null ? 0 : 1) + (reply.Cut is null ? 0 : 1);
        Invariant.Check(answers == 1, $"a reply has {answers} answers");
        return reply.Write is not null ? ReplyKind.Write
            : reply.Outcome is not null ? ReplyKind.Outcome
            : reply.Read is not null ? ReplyKind.Read
            : reply.Page is not null ? ReplyKind.Page
            : reply.History is not null ? ReplyKind.History
            : reply.Vote is not null ? ReplyKind.Vote
            : reply.Cut is not null ? ReplyKind.Cut
            : ReplyKind.Query;
    }
}
