using System.Text;
using OrleansStore.Embedded.Testing;
using OrleansStore.Embedded.Tests.Harness;
using OrleansStore.Placement.Hashing;
using OrleansStore.Service;
using OrleansStore.Service.Pipeline;
using OrleansStore.Service.Requests;
using OrleansStore.Service.Routing.Access;

namespace OrleansStore.Embedded.Tests.FileRecords;

/// <summary>Uses the records of files as the file system does, with the store's own principal.</summary>
internal static class FileEngine
{
    public static byte[] Bytes(string text) => Encoding.UTF8.GetBytes(text);

    public static StoreKey Name(string path) => new(NamespaceId.Files, Bytes(path));

    public static ContentId ContentOf(string path) => new(new UInt128((ulong)FileHash.BitsOf(Bytes(path)) << 48, 1));

    public static Operation PutInline(string path, int size = 0) => Operation.Put(Name(path), Encode(ContentId.None, size, size));

    public static Operation PutName(string path, long size = 100, LeaseId? lease = null) =>
        Operation.Put(Name(path), Encode(ContentOf(path), size, 0), owner: lease?.Owner);

    public static T Execute<T>(this VirtualCluster store, StoreRequest<T> request, int through = 1, string keyspace = "default") => KeyspaceCalls.In(
        store, through, keyspace, (own, context) => own.ExecuteAsync(request, context with { Principal = InternalPrincipal.Store }, default));

    public static WriteResult Commit(this VirtualCluster store, params Operation[] steps) => store.Commit(new Transaction([], [.. steps]));

    public static WriteResult Commit(this VirtualCluster store, Transaction transaction, string keyspace = "default") =>
        store.Execute(new CommitRequest(transaction, default), keyspace: keyspace).Result;

    public static ScanReply Scan(this VirtualCluster store, ScanRequest request)
    {
        var page = store.Execute(new ScanPageRequest(request));
        Assert.Equal(ReadStatus.Found, page.Status);
        return page;
    }

    public static string[] ListTrash(this VirtualCluster store) =>
    [
        .. store.Scan(new ScanRequest(NamespaceId.Contents, new[] { (byte)ContentKind.Trash })).Records
            .Select(static record => TrashEntry.Decode(record.Value).ToFile().Path).Order(StringComparer.Ordinal),
    ];

    private static byte[] Encode(ContentId content, long size, int inlineBytes) => FileRecordLayout.Encode(
        new StoreFileInfo { Path = "unused", Size = size, Content = content, Modified = DateTimeOffset.UnixEpoch }, new byte[inlineBytes]);
}
