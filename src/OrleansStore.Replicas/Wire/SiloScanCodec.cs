using System.Buffers;
using OrleansStore.Placement;
using OrleansStore.Service.Paging;

namespace OrleansStore.Service.Wire;

/// <summary>Encodes and decodes the bodies of the topics <see cref="SiloTopic.Scan"/> and <see cref="SiloTopic.LogEnds"/>.</summary>
/// <remarks>
/// <code>
/// scan     page request (RequestBodyCodec) | timeout in ms v | count v | { bucket v | splits 1 }
/// answer   page (PageCodec) | 0, or 1 + the number of records v | count v | { unread bucket v } | count v | { applied index v }
/// query    the last bucket that is wanted v
/// report   replica 8 | count v | { 0, or 1 + the last index v }
/// </code>
/// </remarks>
internal static class SiloScanCodec
{
    private delegate void Write(ref WireWriter writer);

    public static byte[] EncodeScan(SiloScan scan) => Encode((ref writer) =>
    {
        RequestBodyCodec.WriteScan(ref writer, scan.Page, LogIndex.None);
        writer.Varint((ulong)scan.Timeout.TotalMilliseconds);
        writer.Varint((uint)scan.Buckets.Length);
        foreach (var (bucket, splits) in scan.Buckets)
        {
            writer.Varint(bucket.Packed);
            writer.Byte(splits);
        }
    });

    public static SiloScan DecodeScan(ReadOnlyMemory<byte> body)
    {
        var reader = new WireReader(body);
        var page = RequestBodyCodec.ReadPage(ref reader, default).Scan;
        reader.Require(page.Moment.IsNow, "moment of a silo's scan", 1);
        var timeout = TimeSpan.FromMilliseconds(reader.Count("timeout", 0, (int)WireLimits.MaxRemainingTime.TotalMilliseconds));
        var buckets = new (BucketId Bucket, byte Splits)[reader.Count("buckets", 1, BucketCount.Max)];
        for (var i = 0; i < buckets.Length; i++)
        {
            var bucket = ReadBucket(ref reader);
            reader.Require(i == 0 || (bucket > buckets[i - 1].Bucket && bucket.Keyspace == buckets[0].Bucket.Keyspace), "next bucket", bucket.Packed);
            buckets[i] = (bucket, reader.Byte("splits"));
        }

        reader.RequireEnd();
        return new SiloScan(page, [.. buckets], timeout);
    }

    public static byte[] EncodeAnswer(SiloPage answer) => Encode((ref writer) =>
    {
        // The totals of a page are limited to the size of one bucket.
        PageCodec.Write(ref writer, answer.Page with { Totals = null });
        writer.Varint(answer.Page.Totals is { } totals ? (ulong)totals.Count + 1 : 0);
        writer.Varint((uint)answer.Unread.Length);
        foreach (var bucket in answer.Unread)
        {
            writer.Varint(bucket.Packed);
        }

        writer.Varint((uint)answer.Indexes.Length);
        foreach (var index in answer.Indexes)
        {
            writer.Varint(index.Value);
        }
    });

    public static SiloPage DecodeAnswer(ReadOnlyMemory<byte> body)
    {
        var reader = new WireReader(body);
        var page = PageCodec.Read(ref reader);
        var count = (long)reader.Varint("records", 0, long.MaxValue);
        var unread = new BucketId[reader.Count("buckets", 0, BucketCount.Max)];
        for (var i = 0; i < unread.Length; i++)
        {
            unread[i] = ReadBucket(ref reader);
        }

        var indexes = new LogIndex[reader.Count("indexes", 0, BucketCount.Max)];
        for (var i = 0; i < indexes.Length; i++)
        {
            indexes[i] = new LogIndex(reader.Varint("applied index"));
        }

        reader.RequireEnd();
        return new SiloPage(count == 0 ? page : PageMerge.OfCount(count - 1), [.. unread]) { Indexes = [.. indexes] };
    }

    public static byte[] EncodeQuery(BucketId last) => Encode((ref writer) => writer.Varint(last.Packed));

    public static BucketId DecodeQuery(ReadOnlyMemory<byte> body)
    {
        var reader = new WireReader(body);
        var last = ReadBucket(ref reader);
        reader.RequireEnd();
        return last;
    }

    public static byte[] EncodeReport(LogEndReport report) => Encode((ref writer) =>
    {
        writer.Fixed64(report.Replica.Value);
        writer.Varint((uint)report.Ends.Length);
        foreach (var end in report.Ends)
        {
            writer.Varint(end is { } known ? known.Value + 1 : 0);
        }
    });

    public static LogEndReport DecodeReport(ReadOnlyMemory<byte> body, int buckets)
    {
        var reader = new WireReader(body);
        var replica = new ReplicaId(reader.Fixed64("replica"));
        var ends = new LogIndex?[reader.Count("buckets", buckets, buckets)];
        for (var i = 0; i < ends.Length; i++)
        {
            ends[i] = reader.Varint("last index") is > 0 and var end ? new LogIndex(end - 1) : null;
        }

        reader.RequireEnd();
        return new LogEndReport(replica, ends);
    }

    private static BucketId ReadBucket(ref WireReader reader)
    {
        var packed = reader.Varint("bucket");
        reader.Require(BucketId.TryUnpack(packed, out var bucket) && bucket is { SplitGeneration: 0, Number: < BucketCount.Max }, "bucket", packed);
        return bucket;
    }

    private static byte[] Encode(Write write)
    {
        var counter = default(WireWriter);
        var output = new ArrayBufferWriter<byte>();
        write(ref counter);
        if (!counter.TryReserve(output, out var writer))
        {
            throw new StoreException(ErrorCode.Unavailable, $"A message of {counter.Length} bytes is too large for the link.");
        }

        write(ref writer);
        writer.Commit(output);
        return output.WrittenSpan.ToArray();
    }
}
