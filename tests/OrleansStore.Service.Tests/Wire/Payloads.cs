using System.Buffers;
using OrleansStore.Consensus.Messages;
using OrleansStore.Service.Availability;
using OrleansStore.Service.Wire;

namespace OrleansStore.Service.Tests.Wire;

/// <summary>Payloads of any kind, as a link carries them.</summary>
internal static class Payloads
{
    /// <summary>The local time of all tests that encode or decode requests.</summary>
    public static MonotonicTime Now => RandomForwards.Now;

    public static byte[] Encode(BucketId bucket, Epoch epoch, in RaftMessage message)
    {
        var output = new ArrayBufferWriter<byte>();
        Assert.True(RaftCodec.TryEncode(bucket, epoch, message, output));
        return output.WrittenSpan.ToArray();
    }

    public static byte[] Encode(ForwardedRequest request, MonotonicTime? now = null)
    {
        var output = new ArrayBufferWriter<byte>();
        Assert.True(ForwardedRequestCodec.TryEncode(request, now ?? Now, output));
        return output.WrittenSpan.ToArray();
    }

    public static byte[] Encode(ForwardedReply reply)
    {
        var output = new ArrayBufferWriter<byte>();
        Assert.True(ForwardedReplyCodec.TryEncode(reply, output));
        return output.WrittenSpan.ToArray();
    }

    public static byte[] Encode(SnapshotOffer offer)
    {
        var output = new ArrayBufferWriter<byte>();
        SnapshotTransferCodec.Encode(offer, output);
        return output.WrittenSpan.ToArray();
    }

    public static byte[] Encode(in SnapshotChunk chunk)
    {
        var output = new ArrayBufferWriter<byte>();
        SnapshotTransferCodec.Encode(chunk, output);
        return output.WrittenSpan.ToArray();
    }

    public static byte[] Encode(in SnapshotProgress progress)
    {
        var output = new ArrayBufferWriter<byte>();
        SnapshotTransferCodec.Encode(progress, output);
        return output.WrittenSpan.ToArray();
    }

    public static byte[] Encode(Epoch epoch, RaftMessageType type, ReplicaId from, ReplicaId to, IEnumerable<BucketHeartbeat> heartbeats)
    {
        var output = new ArrayBufferWriter<byte>();
        HeartbeatsCodec.Encode(epoch, type, from, to, heartbeats.ToArray(), output);
        return output.WrittenSpan.ToArray();
    }

    /// <summary>A random payload of a random kind.</summary>
    public static byte[] Random(WireRandom random) => (WireKind)(1 + random.Below(12)) switch
    {
        WireKind.Raft => Encode(RandomMessages.Bucket(random), RandomMessages.Epoch(random), RandomMessages.Raft(random)),
        WireKind.Request => Encode(random.Chance(15) ? RandomCuts.Request(random) : RandomForwards.Request(random)),
        WireKind.Reply => Encode(random.Chance(15) ? RandomCuts.Reply(random) : RandomForwards.Reply(random)),
        WireKind.SnapshotOffer => Encode(RandomMessages.Offer(random)),
        WireKind.SnapshotChunk => Encode(RandomMessages.Chunk(random)),
        WireKind.Heartbeats => RandomHeartbeats(random),
        WireKind.PositionsQuestion => EncodeQuestion(RandomMessages.Epoch(random), random.Number()),
        WireKind.Positions => Encode(RandomMessages.Epoch(random), RandomPositions(random)),
        WireKind.Load => Encode(RandomMessages.Epoch(random), new LoadReport(new KeyspaceId(7), (int)(random.Number() % 99_999), random.Number() % 2 == 0)),
        WireKind.Cut => Encode(RandomMessages.Epoch(random), RandomCuts.Message(random)),
        _ => Encode(RandomMessages.Progress(random)),
    };

    /// <summary>Decodes a payload by its header, as the owner of a link does, and encodes what came out.</summary>
    public static byte[] Recode(ReadOnlySpan<byte> payload)
    {
        var header = PayloadHeader.Read(payload);
        return header.Kind switch
        {
            WireKind.Raft => Encode(header.Bucket, header.Epoch, RaftCodec.Decode(payload)),
            WireKind.Request => Encode(ForwardedRequestCodec.Decode(payload, Now)),
            WireKind.Reply => Encode(ForwardedReplyCodec.Decode(payload)),
            WireKind.SnapshotOffer => Encode(SnapshotTransferCodec.DecodeOffer(payload)),
            WireKind.SnapshotChunk => Encode(SnapshotTransferCodec.DecodeChunk(payload)),
            WireKind.Heartbeats => RecodeHeartbeats(header.Epoch, payload),
            WireKind.PositionsQuestion => EncodeQuestion(header.Epoch, PositionsCodec.DecodeQuestion(payload)),
            WireKind.Positions => Encode(header.Epoch, PositionsCodec.Decode(payload)),
            WireKind.Load => Encode(header.Epoch, LoadReportCodec.Decode(payload)),
            WireKind.Cut => Encode(header.Epoch, CutCodec.Decode(payload)),
            _ => Encode(SnapshotTransferCodec.DecodeProgress(payload)),
        };
    }

    public static byte[] Encode(Epoch epoch, CutMessage message)
    {
        var output = new ArrayBufferWriter<byte>();
        CutCodec.Encode(epoch, message, output);
        return output.WrittenSpan.ToArray();
    }

    public static byte[] Encode(Epoch epoch, LoadReport report)
    {
        var output = new ArrayBufferWriter<byte>();
        LoadReportCodec.Encode(epoch, report, output);
        return output.WrittenSpan.ToArray();
    }

    public static byte[] EncodeQuestion(Epoch epoch, ulong id)
    {
        var output = new ArrayBufferWriter<byte>();
        PositionsCodec.EncodeQuestion(epoch, id, output);
        return output.WrittenSpan.ToArray();
    }

    public static byte[] Encode(Epoch epoch, PositionsPart part)
    {
        var output = new ArrayBufferWriter<byte>();
        PositionsCodec.Encode(epoch, part, output);
        return output.WrittenSpan.ToArray();
    }

    /// <summary>A part of an answer; one in ten is that of a datacenter that cannot tell yet.</summary>
    public static PositionsPart RandomPositions(WireRandom random)
    {
        if (random.Chance(10))
        {
            return PositionsPart.Unknown(random.Number());
        }

        var parts = 1 + random.Below(5);
        var buckets = Enumerable.Range(0, random.Below(20)).Select(_ => RandomMessages.Bucket(random)).Distinct().Order();
        return new PositionsPart(random.Number(), parts, random.Below(parts), random.Chance(50), [.. buckets.Select(bucket =>
        {
            var last = random.Number();
            return new ReplicaPosition(bucket, random.Chance(50), new LogIndex(last), new LogIndex(last - random.Number(0, last)))
                { Voters = random.Chance(50) ? random.Number() : 0, IsSettled = random.Chance(50) };
        })]);
    }

    private static byte[] RandomHeartbeats(WireRandom random)
    {
        var type = random.Chance(50) ? RaftMessageType.Heartbeat : RaftMessageType.HeartbeatResponse;
        return Encode(
            RandomMessages.Epoch(random), type, RandomMessages.Replica(random), RandomMessages.Replica(random), RandomMessages.Heartbeats(random, type));
    }

    private static byte[] RecodeHeartbeats(Epoch epoch, ReadOnlySpan<byte> payload)
    {
        var heartbeats = new List<BucketHeartbeat>();
        var (type, from, to) = HeartbeatsCodec.Decode(payload, heartbeats);
        return Encode(epoch, type, from, to, heartbeats);
    }
}
