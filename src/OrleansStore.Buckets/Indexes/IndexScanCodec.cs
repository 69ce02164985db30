using OrleansStore.Buckets.Binary;
using OrleansStore.Indexes;

namespace OrleansStore.Buckets.Indexes;

/// <summary>Encodes an <see cref="IndexScan"/> for another silo. The member of a filter travels as the definition of an index.</summary>
internal static class IndexScanCodec
{
    public static byte[] Encode(IndexScan scan) => new FieldWriter().Number((byte)scan.Kind).Bytes(scan.Collection.Span).Id(scan.Build)
        .Bytes(IndexBuild.Encode(scan.Index.Definition)).List(scan.Ranges, WriteRange)
        .List(scan.Filters, static (writer, filter) => writer.Bytes(IndexBuild.Encode(filter.ToDefinition())).List(filter.Ranges, WriteRange))
        .Bytes(scan.From.Span).ToArray();

    /// <exception cref="CorruptionException">The bytes are no scan.</exception>
    public static IndexScan Decode(ReadOnlyMemory<byte> bytes)
    {
        var reader = new FieldReader(bytes);
        return new IndexScan((IndexScanKind)reader.Count((long)IndexScanKind.Stale), reader.Bytes(), reader.Id(), IndexBuild.Decode(reader.Bytes()))
        {
            Ranges = reader.List(ReadRange),
            Filters = reader.List(static list => new ValueFilter(IndexBuild.Decode(list.Bytes()).Definition.Members[0], list.List(ReadRange))),
            From = reader.Bytes(),
        };
    }

    private static FieldWriter WriteRange(FieldWriter writer, ValueRange range) => writer.Bytes(range.Fixed).Bytes(range.Start).Bytes(range.End);

    private static ValueRange ReadRange(FieldReader reader) => new(reader.Bytes().ToArray(), reader.Bytes().ToArray(), reader.Bytes().ToArray());
}
