using OrleansStore.Buckets.Tables;
using OrleansStore.Diagnostics;
using OrleansStore.Tables;

namespace OrleansStore.Buckets.Records;

/// <summary>An old version in memory without its inline bytes, which the tables still hold in its former name. Readers get the whole record.</summary>
/// <remarks>
/// One command hides the name and adds the stub, so one flush removes the name and writes the whole version. A stub is never stored or sent, and replicas may
/// differ in which versions they keep as stubs.
/// </remarks>
internal static class VersionStub
{
    private const byte StubOption = 0x80;

    /// <summary>Returns the stub of a version whose value ends with the bytes of the file.</summary>
    public static PackedRecord Of(PackedRecord version)
    {
        var item = version.Item[..^(int)FileRecordLayout.SizeOf(version.Value.Span)];
        item[PackedRecord.OptionsOffset] |= StubOption;
        return new PackedRecord(item);
    }

    /// <summary>Returns the number of bytes that a stub lacks; 0 for any other record.</summary>
    public static long MissingBytesOf(PackedRecord record) => IsStub(record) ? FileRecordLayout.SizeOf(record.Value.Span) : 0;

    /// <summary>Returns the number of bytes that all stubs of a view lack.</summary>
    public static long MissingBytesOf(LayeredView<ByKey> records)
    {
        var bytes = 0L;
        for (var cursor = records.Resident.Seek(MapKeyOf(NamespaceId.Versions, [])); cursor.MoveNext();)
        {
            bytes += MissingBytesOf(new PackedRecord(cursor.Current));
        }

        return bytes;
    }

    /// <summary>Returns the whole version for a stub. Any other record is returned as it is.</summary>
    public static PackedRecord Complete(PackedRecord record, ITableSet tables)
    {
        if (!IsStub(record))
        {
            return record;
        }

        var name = StoredItems<ByKey>.Read(tables, MapKeyOf(NamespaceId.Files, VersionKeys.PathOf(record.Key.Span)));
        var bytes = name is null ? default : FileRecordLayout.TailOf(new PackedRecord(name).Value);
        Invariant.Check(bytes.Length == MissingBytesOf(record), "the tables keep a name until its old version is flushed");
        byte[] item = [.. record.Item, .. bytes.Span];
        item[PackedRecord.OptionsOffset] ^= StubOption;
        return new PackedRecord(item);
    }

    private static bool IsStub(PackedRecord record) => (record.Item[PackedRecord.OptionsOffset] & StubOption) != 0;

    private static byte[] MapKeyOf(NamespaceId space, ReadOnlySpan<byte> key)
    {
        var mapKey = new byte[PackedRecord.NamespaceBytes + key.Length];
        PackedRecord.WriteMapKey(mapKey, space, key);
        return mapKey;
    }
}
