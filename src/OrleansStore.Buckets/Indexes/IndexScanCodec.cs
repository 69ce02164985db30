using OrleansStore.Buckets.Binary;
using OrleansStore.Indexes;

namespace OrleansStore.Buckets.Indexes;

/// <summary>Encodes an <see cref="IndexScan"/> for another silo. The member of a filter travels as the definition of an index.</summary>
internal static class IndexScanCodec
{
    public static byte[] Encode(IndexScan scan) => new FieldWriter().Number((byte)scan.Kind).Bytes(scan.Collection.Span).Id(scan.Build)
        .Bytes(IndexBuild.Encode(scan.Index.Definition)).List(scan.Ranges, WriteRange)
        .List(scan.Filters, static (writer, filter) => writer.Bytes(IndexBuild.Encode(filter.ToDefinition())).List(filter.Ranges, WriteRange))
        .Bytes(scan.From.Span)
        .Flag(scan.Index.ReadsUnits).Count(scan.ReaderVersion).Flag(scan.ExpectsNoVersions).Flag(scan.ReportsDoubts)
        .List(scan.Filters, static (writer, filter) => writer.Flag(filter.IsNegated).Flag(filter.IsUntyped)).ToArray();

    /// <exception cref="CorruptionException">The bytes are no scan.</exception>
    public static IndexScan Decode(ReadOnlyMemory<byte> bytes)
    {
        var reader = new FieldReader(bytes);
        var scan = new IndexScan((IndexScanKind)reader.Count((long)IndexScanKind.Stale), reader.Bytes(), reader.Id(), new(IndexBuild.Decode(reader.Bytes())))
        {
            Ranges = reader.List(ReadRange),
            Filters = reader.List(ReadFilter),
            From = reader.Bytes(),
        };

        // A silo of release 0.9 neither writes nor reads the remaining fields.
        return reader.IsAtEnd ? scan : scan with
        {
            Index = reader.Flag() ? new(scan.Index.Definition, readsUnits: true) : scan.Index,
            ReaderVersion = (int)reader.Count(int.MaxValue),
            ExpectsNoVersions = reader.Flag(),
            ReportsDoubts = reader.Flag(),
            Filters = [.. reader.List(static list => (IsNegated: list.Flag(), IsUntyped: list.Flag()))
                .Zip(scan.Filters, static (flags, filter) => filter with { IsNegated = flags.IsNegated, IsUntyped = flags.IsUntyped })],
        };
    }

    private static ValueFilter ReadFilter(FieldReader reader)
    {
        var definition = IndexBuild.Decode(reader.Bytes());
        return new ValueFilter(definition.Members[0], reader.List(ReadRange), definition.HasExactCase);
    }

    private static FieldWriter WriteRange(FieldWriter writer, ValueRange range) => writer.Bytes(range.Fixed).Bytes(range.Start).Bytes(range.End);

    private static ValueRange ReadRange(FieldReader reader) => new(reader.Bytes().ToArray(), reader.Bytes().ToArray(), reader.Bytes().ToArray());
}
