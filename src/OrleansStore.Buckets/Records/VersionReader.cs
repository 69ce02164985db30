using System.Text;

namespace OrleansStore.Buckets.Records;

/// <summary>Reads the names and the old versions of files as one list, in which each name appears under the key of its version.</summary>
/// <remarks>A version moves between the two namespaces in both directions, so two separate reads could miss it.</remarks>
internal static class VersionReader
{
    public static VersionStamp StampOf(PackedRecord version) => VersionStamp.Of(FileRecordLayout.StampOf(version.Value.Span), version.ModifyRevision);

    /// <summary>Returns the name or the old version that has an id, as it is stored; an invalid record if there is none.</summary>
    public static PackedRecord FindVersion(this RecordReader records, ReadOnlyMemory<byte> path, VersionId id)
    {
        if (records.TryGet(new StoreKey(NamespaceId.Files, path), out var name) && StampOf(name) is var stamp
            && (id == VersionId.Newest || id == stamp.Number || id == stamp.Id))
        {
            return name;
        }

        if (id == VersionId.Newest)
        {
            return records.Range(new KeyRange(NamespaceId.Versions, VersionKeys.Of(path, id).Bytes, VersionKeys.Of(path, VersionId.Null).Bytes))
                .FirstOrDefault();
        }

        if (records.TryGet(VersionKeys.Of(path, id), out var found) && id == VersionId.Null)
        {
            _ = records.TryGet(VersionKeys.Of(path, VersionKeys.IdOf(found.Value.Span)), out found);
        }

        return found;
    }

    /// <summary>Answers the read of a key in <see cref="NamespaceId.Versions"/>.</summary>
    public static bool TryReadVersion(this RecordReader records, StoreKey key, out PackedRecord shown)
    {
        var found = records.FindVersion(VersionKeys.PathOf(key.Bytes), VersionKeys.IdOf(key.Bytes.Span));
        shown = found.IsValid ? Show(found, key, IsLatest(records, found)) : default;
        return found.IsValid;
    }

    /// <summary>Lists the versions in a range of <see cref="NamespaceId.Versions"/>, in key order.</summary>
    public static IEnumerable<PackedRecord> ListVersions(this RecordReader records, KeyRange range)
    {
        using var names = records.Range(VersionKeys.NamesOf(range)).Where(static name => !BucketMarker.IsPath(name.Key.Span))
            .Select(static name => Show(name, VersionKeys.Of(name.Key, StampOf(name).Number), isLatest: true))
            .Where(name => range.Contains(new StoreKey(NamespaceId.Versions, name.Key))).GetEnumerator();
        var hasName = names.MoveNext();
        foreach (var old in records.Range(range).Where(static each => VersionKeys.IdOf(each.Key.Span) != VersionId.Null))
        {
            for (; hasName && names.Current.Key.Span.SequenceCompareTo(old.Key.Span) < 0; hasName = names.MoveNext())
            {
                yield return names.Current;
            }

            yield return IsLatest(records, old) ? Show(old, new StoreKey(old.Namespace, old.Key), isLatest: true) : old;
        }

        for (; hasName; hasName = names.MoveNext())
        {
            yield return names.Current;
        }
    }

    private static bool IsLatest(RecordReader records, PackedRecord version) => version.Namespace == NamespaceId.Files
        || (StampOf(version).Number.IsMarker && records.FindVersion(VersionKeys.PathOf(version.Key), VersionId.Newest) == version);

    private static PackedRecord Show(PackedRecord version, StoreKey key, bool isLatest)
    {
        var value = FileRecordLayout.WithStamp(version.Value.Span, StampOf(version) with { IsLatest = isLatest });
        var put = Operation.Put(key, value, Encoding.ASCII.GetString(version.ContentType), owner: version.Owner);
        return PackedRecord.Pack(put, version.CreateRevision, version.ModifyRevision, version.Version, version.ExpiresAt);
    }
}
