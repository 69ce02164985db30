using System.Collections.Immutable;

namespace OrleansStore.Storage.Tables.Format;

/// <summary>The part of a table that stays in memory.</summary>
/// <remarks>
/// Numbers are varints, and each list and byte string starts with its length.
/// <code>
/// live bytes, floors, sections (first key, last key, weight, top index), saved bytes (absent if 0 and nothing follows),
/// only with separated values: held bytes, held uncompressed bytes, sources (table, stored bytes, length)
/// </code>
/// </remarks>
/// <param name="LiveBytes">The estimate of the newest flush that the table contains.</param>
/// <param name="Floors">The floors of that flush.</param>
/// <param name="Sections">The sections that have entries, in ascending order.</param>
internal sealed record TableRoot(long LiveBytes, ImmutableArray<byte[]> Floors, ImmutableArray<TableSection> Sections)
{
    /// <summary>The most tombstones that one scan can pass.</summary>
    public long Tombstones { get; } = Sections.Max(static section => (long?)section.Tombstones) ?? 0;

    /// <summary>The bytes that compression has saved.</summary>
    public long SavedBytes { get; init; }

    public ValueTotals Values { get; init; } = ValueTotals.None;

    public static TableRoot Decode(ArraySegment<byte> bytes)
    {
        using var reader = new BinaryReader(new MemoryStream(bytes.Array!, bytes.Offset, bytes.Count));
        return new TableRoot(Number(), List(Bytes), List(() => new TableSection(Bytes(), Bytes(), Number(), Bytes())))
        {
            SavedBytes = HasMore() ? Number() : 0,
            Values = HasMore() ? new ValueTotals(Number(), Number(), List(() => new ValueSource((ulong)Number(), Number(), Number()))) : ValueTotals.None,
        };

        bool HasMore() => reader.BaseStream.Position < bytes.Count;
        long Number() => reader.Read7BitEncodedInt64();
        byte[] Bytes() => reader.ReadBytes((int)Number());
        ImmutableArray<T> List<T>(Func<T> item) => [.. Enumerable.Range(0, (int)Number()).Select(_ => item())];
    }

    public byte[] Encode()
    {
        using var stream = new MemoryStream();
        using var writer = new BinaryWriter(stream);
        writer.Write7BitEncodedInt64(LiveBytes);
        writer.Write7BitEncodedInt(Floors.Length);
        foreach (var floor in Floors)
        {
            Write(floor);
        }

        writer.Write7BitEncodedInt(Sections.Length);
        foreach (var section in Sections)
        {
            Write(section.FirstKey);
            Write(section.LastKey);
            writer.Write7BitEncodedInt64(section.Weight);
            Write(section.TopIndex);
        }

        if (SavedBytes > 0 || !Values.Sources.IsEmpty)
        {
            writer.Write7BitEncodedInt64(SavedBytes);
        }

        if (!Values.Sources.IsEmpty)
        {
            writer.Write7BitEncodedInt64(Values.HeldBytes);
            writer.Write7BitEncodedInt64(Values.HeldUncompressedBytes);
            writer.Write7BitEncodedInt(Values.Sources.Length);
            foreach (var source in Values.Sources)
            {
                writer.Write7BitEncodedInt64((long)source.Table);
                writer.Write7BitEncodedInt64(source.StoredBytes);
                writer.Write7BitEncodedInt64(source.Length);
            }
        }

        return stream.ToArray();

        void Write(byte[] bytes)
        {
            writer.Write7BitEncodedInt(bytes.Length);
            writer.Write(bytes);
        }
    }

    public TableSection? SectionOf(ReadOnlySpan<byte> key)
    {
        foreach (var section in Sections)
        {
            if (section.Id == key[0])
            {
                return section;
            }
        }

        return null;
    }
}
