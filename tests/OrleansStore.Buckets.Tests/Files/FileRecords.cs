using System.Text;
using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.StateMachine;
using OrleansStore.Placement.Hashing;

namespace OrleansStore.Buckets.Tests.Files;

/// <summary>Builds the records of files for tests.</summary>
internal static class FileRecords
{
    public static StoreKey Name(string path) => new(NamespaceId.Files, Encoding.UTF8.GetBytes(path));

    public static ContentId Content(ulong number) => new(new UInt128(0x1234UL << 48, number));

    public static byte[] ValueOf(ContentId content, long size = 100, int inlineBytes = 0) => FileRecordLayout.Encode(
        new StoreFileInfo { Path = "unused", Size = size, Content = content, Modified = DateTimeOffset.UnixEpoch }, new byte[inlineBytes]);

    public static Operation PutName(string path, ulong content, Expiry expiry = default, RecordOwner? owner = null) =>
        Operation.Put(Name(path), ValueOf(Content(content)), "text/plain", expiry, owner);

    public static Operation PutInline(string path, int size) => Operation.Put(Name(path), ValueOf(ContentId.None, size, size));

    public static StoreKey TrashKey(string path, Revision revision, ulong content) =>
        ContentKeys.TrashOfName(FileHash.BitsOf(Name(path).Bytes.Span), Name(path).Bytes.Span, revision, Content(content));

    public static BucketState CreateState()
    {
        var state = BucketState.Create(BucketLimits.Default);
        state.Apply(new RaiseFeatureLevelCommand(Make.At(0), FeatureLevels.Restore));
        return state;
    }
}
