using OrleansStore.Buckets.Records;

namespace OrleansStore.Buckets.Files;

/// <summary>Keeps the settings in a <see cref="BucketMarker"/> while files are put, moved or deleted. Only an update of its description changes them.</summary>
internal static class MarkerRule
{
    /// <summary>Returns the put of a marker with the settings of the previous one, or with none if there was none.</summary>
    public static Operation Replace(PackedRecord previous, Operation put)
    {
        var settings = (previous.IsValid ? Decode(previous.Value).Attributes : ProtocolAttributes.None).Headers;
        var file = Decode(put.Value);
        var value = FileRecordLayout.Encode(file with { Attributes = file.Attributes with { Headers = settings } }, FileRecordLayout.TailOf(put.Value).Span);
        return Operation.Put(put.Key, value, put.ContentType, put.Expiry, put.Owner);
    }

    /// <summary>Returns the put of the empty marker that remains of a removed one with settings or versioning; null for any other name.</summary>
    public static Operation? RemainderOf(PackedRecord removed, VersionRules versions)
    {
        var key = new StoreKey(removed.Namespace, removed.Key);
        var former = BucketMarker.IsKey(key) ? Decode(removed.Value) : null;
        if (former is null || !HasSettings(key, former, versions))
        {
            return null;
        }

        var empty = new StoreFileInfo { Path = "", Size = 0, Modified = former.Modified, Attributes = new() { Headers = former.Attributes.Headers } };
        return Operation.Put(key, FileRecordLayout.Encode(empty, []), expiry: Expiry.Permanent);
    }

    /// <summary>Whether a record is a marker with settings or versioning that has nothing else to delete.</summary>
    public static bool Stays(StoreRecord record, VersionRules versions) => BucketMarker.IsKey(record.Key)
        && Decode(record.Value) is { Size: 0, Metadata.Count: 0 } marker && HasSettings(record.Key, marker, versions);

    private static bool HasSettings(StoreKey key, StoreFileInfo marker, VersionRules versions) =>
        marker.Attributes.Headers.Count > 0 || versions.OfDirectory(key.GetText()) is not null;

    private static StoreFileInfo Decode(ReadOnlyMemory<byte> value) => FileRecordLayout.Decode("", value.Span, "", Revision.None);
}
