using System.Text;

namespace OrleansStore.Files.Records;

/// <summary>
/// The record that the commit of an upload leaves. It answers a repeated commit, and tells the keeper to drop the part records and the blocks of the parts that
/// the layout does not list. Its value is that of the name, with the path in the place of the inline bytes.
/// </summary>
internal static class Leftover
{
    public static Operation Put(StoreFileInfo file) => Operation.Put(
        ContentKeys.Of(ContentKind.Leftover, file.Content), FileRecordLayout.Encode(file, Encoding.UTF8.GetBytes(file.Path)), file.ContentType);

    /// <summary>Returns the file as the commit left it. Its <see cref="StoreFileInfo.Modified"/> is the time of the commit.</summary>
    public static StoreFileInfo FileOf(StoreRecord leftover) => FileRecordLayout.Decode(
        Encoding.UTF8.GetString(FileRecordLayout.TailOf(leftover.Value).Span), leftover.Value.Span, leftover.ContentType, leftover.CreateRevision);
}
