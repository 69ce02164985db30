using System.Text;
using OrleansStore.Buckets.Records;
using OrleansStore.Placement.Hashing;

namespace OrleansStore.Buckets.Files;

/// <summary>Gives a content a trash entry as its owner when its name, old version or upload ends, so that it always has exactly one owner.</summary>
internal static class TrashRule
{
    /// <summary>Returns the key of the trash entry that the end of a record causes, which is in the same bucket; the default value for none.</summary>
    /// <param name="ended">The record that is removed or replaced.</param>
    /// <param name="step">The step that does so; null for an expiry, a lease or a range.</param>
    public static StoreKey KeyOf(PackedRecord ended, Operation? step)
    {
        var content = step is { HandsOver: true } ? ContentId.None : ContentOf(ended.Namespace, ended.Key.Span, ended.Value.Span);

        // A record that is put again with its content still owns it.
        if (content == ContentId.None || (step is { Kind: OperationKind.Put } && ContentOf(ended.Namespace, ended.Key.Span, step.Value.Span) == content))
        {
            return default;
        }

        var path = VersionKeys.PathOf(ended.Key.Span);
        return ended.Namespace.HoldsFiles
            ? ContentKeys.TrashOfName(FileHash.BitsOf(path), path, RevisionOf(ended), content)
            : ContentKeys.TrashOfUpload(content);
    }

    /// <summary>Returns the put of the trash entry that the end of a record causes; null for none.</summary>
    public static Operation? EntryOf(PackedRecord ended, Operation? step, WallTime now)
    {
        if (KeyOf(ended, step) is not { IsDefault: false } key)
        {
            return null;
        }

        var path = ended.Namespace.HoldsFiles ? VersionKeys.PathOf(ended.Key) : default;
        var entry = new TrashEntry(now, path, RevisionOf(ended), Encoding.ASCII.GetString(ended.ContentType), FileRecordLayout.HeaderOf(ended.Value));
        return Operation.Put(key, entry.Encode());
    }

    private static Revision RevisionOf(PackedRecord ended) => VersionReader.StampOf(ended).Number.Revision;

    private static ContentId ContentOf(NamespaceId space, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value) =>
        space.HoldsFiles || (space == NamespaceId.Contents && ContentKeys.KindOf(key) == ContentKind.Upload)
            ? FileRecordLayout.ContentOf(value)
            : ContentId.None;
}
