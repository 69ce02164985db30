using OrleansStore.Buckets.Records;

namespace OrleansStore.Buckets.Files;

/// <summary>Maintains the <see cref="Arrival"/> and the <see cref="CurrentPeriods"/> of versions, from feature level 6.</summary>
internal static class VersionNotes
{
    /// <summary>Returns the value of a new version, which arrives no earlier than its predecessor.</summary>
    /// <param name="value">The value, with the time of the router or the leader.</param>
    /// <param name="predecessor">The newest version of the path; not valid if there is none.</param>
    public static ReadOnlyMemory<byte> OfNew(ReadOnlyMemory<byte> value, PackedRecord predecessor) =>
        predecessor.IsValid && (Decode(value), Arrival.Of(Decode(predecessor.Value))) is var (file, earliest) && earliest > Arrival.Of(file)
            ? Encode(Arrival.Note(file, earliest), value)
            : value;

    /// <summary>Returns the value of a name that becomes an old version.</summary>
    public static ReadOnlyMemory<byte> OfEnded(PackedRecord name) => VersionReader.StampOf(name).Number.Revision == name.ModifyRevision
        ? name.Value
        : Encode(CurrentPeriods.Add(Decode(name.Value), name.CreateRevision, name.ModifyRevision), name.Value);

    private static StoreFileInfo Decode(ReadOnlyMemory<byte> value) => FileRecordLayout.Decode("", value.Span, "", Revision.None);

    private static byte[] Encode(StoreFileInfo file, ReadOnlyMemory<byte> former) => FileRecordLayout.Encode(file, FileRecordLayout.TailOf(former).Span);
}
