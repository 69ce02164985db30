using System.Buffers;

namespace OrleansStore.Service.Wire;

/// <summary>Encodes and decodes a <see cref="LoadReport"/>.</summary>
/// <remarks>
/// <code>
/// v = varint (PayloadHeader)
/// report   header 18, kind 12, bucket 0 of the keyspace | requests v | options 1: bit 0 claims the leaders, others 0
/// </code>
/// </remarks>
internal static class LoadReportCodec
{
    private const byte ClaimsLeaders = 1;

    public static void Encode(Epoch epoch, LoadReport report, IBufferWriter<byte> output)
    {
        var counter = default(WireWriter);
        Write(ref counter, epoch, report);
        counter.TryReserve(output, out var writer);
        Write(ref writer, epoch, report);
        writer.Commit(output);
    }

    /// <exception cref="CorruptionException">The bytes are not a valid report.</exception>
    public static LoadReport Decode(ReadOnlySpan<byte> payload)
    {
        var reader = new WireReader(payload);
        var bucket = PayloadHeader.Read(ref reader, WireKind.Load).Bucket;
        reader.Require(bucket == FirstBucketOf(bucket.Keyspace), "bucket", bucket.Packed);
        var report = new LoadReport(bucket.Keyspace, reader.Count("requests", 0, int.MaxValue), reader.Options("load options", ClaimsLeaders) != 0);
        reader.RequireEnd();
        return report;
    }

    private static BucketId FirstBucketOf(KeyspaceId keyspace) => new(0) { Keyspace = keyspace };

    private static void Write(ref WireWriter writer, Epoch epoch, LoadReport report)
    {
        new PayloadHeader(WireKind.Load, FirstBucketOf(report.Keyspace), epoch).Write(ref writer);
        writer.Varint((uint)report.Requests);
        writer.Byte(report.ClaimsLeaders ? ClaimsLeaders : default);
    }
}
