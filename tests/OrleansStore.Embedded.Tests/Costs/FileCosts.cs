using System.Xml.Linq;
using OrleansStore.Embedded.Testing;
using OrleansStore.Files.Contents;
using OrleansStore.Files.Names;
using OrleansStore.Files.Requests;
using OrleansStore.Files.Uploads;

namespace OrleansStore.Embedded.Tests.Costs;

/// <summary>The rows for files and S3.</summary>
internal static class FileCosts
{
    private const string Part = "part";
    private const string PartTag = "f4c9385f1902f7334b00b9b4ecd164de";

    public static CostRow[] Files =>
    [
        new("put of 1 KiB", "PutFile", 1, 1, c => c.MeasureAsync(ClusterCalls.PutOf(c.Name, new byte[1 << 10]))),
        new("put of 200 KiB", "PutFile", 2, 2, c => c.MeasureAsync(ClusterCalls.PutOf(c.Name, new byte[200 << 10]))),
        new("open", "OpenFile", 1, 1, async c => (await c.MeasureAsync(new OpenFileRequest(await PutAsync(c))))!.Dispose()),
        new("append to a small file", "AppendFile", 2, 2, async c => await c.MeasureAsync(AppendOf(await PutAsync(c), [1]))),
        new("append to one shared file of 200 KiB", "AppendFile", 3, 9, c => c.MeasureAsync(AppendOf("log", [1])))
        {
            Prepare = c => c.ExecuteAsync(ClusterCalls.PutOf("log", new byte[200 << 10])),
        },
        new("copy of a small file", "CopyFile", 2, 2, async c =>
            await c.MeasureAsync(new CopyFileRequest(await PutAsync(c), c.Name, null, null, FileTerms.None))),
        new("move", "MoveFile", 4, 4, async c => await c.MeasureAsync(new MoveFileRequest(await PutAsync(c), c.Name, null, FileTerms.None))),
        new("change of metadata", "UpdateFile", 2, 2, async c =>
            await c.MeasureAsync(new UpdateFileRequest(await PutAsync(c), FileDescription.Of, FileTerms.None))),
        new("delete", "DeleteFile", 1, 1, async c => await c.MeasureAsync(new DeleteFileRequest(await PutAsync(c), FileTerms.None))),
        new("undelete", "UndeleteFile", 4, 4, async c =>
        {
            var deleted = await c.ExecuteAsync(new DeleteFileRequest(await PutAsync(c), FileTerms.None));
            await c.MeasureAsync(new UndeleteFileRequest(deleted.File.Path, null, FileTerms.None));
        }),
        new("deletion of a directory", "DeleteFiles", 1, 1, async c =>
        {
            await PutAsync(c);
            Assert.Equal(1, (await c.MeasureAsync(new DeleteFilesRequest(new PrefixDeletion(NamespaceId.Files, c.Prefix)))).Count);
        }),
        new("transaction of 2 moves", "FileTransaction", 2, 2, c => MoveAsync(c, 2)),
        new("transaction of 64 moves", "FileTransaction", 2, 2, c => MoveAsync(c, 64)) { IsHeavy = true },
        new("list of 100 files", "ListFiles", 1, 1, c => c.MeasureAsync(new ListFilesRequest("") { Limit = 100 })),
        new("list of 100 directories and files", "ListFiles", 1, 1, c => c.MeasureAsync(new ListFilesRequest("") { Delimiter = "/", Limit = 100 })),
        new("show an upload", "GetUpload", 2, 2, async c => await c.MeasureAsync(new GetUploadRequest(await BeginAsync(c)))),
        new("list of uploads", "ListUploads", 1, 1, c => c.MeasureAsync(new ListUploadsRequest(""))),
        new("abort an upload", "AbortUpload", 1, 1, async c => await c.MeasureAsync(new AbortUploadRequest(await BeginAsync(c)))),
    ];

    public static CostRow[] S3 =>
    [
        new("PutObject", "PutFile DirectoryExists", 1, 1, c => MeasureAsync(c, "PUT", $"/plain/{c.Name}", "value")) { Prepare = CreateBucketsAsync },
        new("GetObject", "OpenFile", 1, 1, c => MeasureAsync(c, "GET", "/plain/source")),
        new("HeadObject of a missing key", "OpenFile", 1, 1, c => MeasureAsync(c, "HEAD", $"/plain/{c.Name}", status: 404)),
        new("HeadObject of a missing key, with versions", "GetVersionRule", 2, 2, c => MeasureAsync(c, "HEAD", $"/versions/{c.Name}", status: 404)),
        new("CopyObject", "PutFile", 2, 2, c => MeasureAsync(c, "PUT", $"/plain/{c.Name}", copySource: "/plain/source")),
        new("ListObjectsV2 without results", "ListFiles", 1, 1, c => MeasureAsync(c, "GET", "/plain?list-type=2&prefix=none")),
        new("CreateMultipartUpload", "CreateUpload", 1, 1, c => MeasureAsync(c, "POST", $"/plain/{c.Name}?uploads=")),
        new("UploadPart", "PutPart", 2, 2, async c => await MeasureAsync(c, "PUT", $"/plain/{c.Name}?partNumber=1&uploadId={(await BeginAsync(c)).Id}", Part)),
        new("CompleteMultipartUpload", "CommitUpload", 2, 2, CompleteAsync),
        new("DeleteObject of a version", "DeleteVersion", 2, 2, async c =>
        {
            var file = (await c.ExecuteAsync(ClusterCalls.PutOf($"versions/{c.Name}", [1]))).File;
            await MeasureAsync(c, "DELETE", $"/{file.Path}?versionId={VersionId.OfFile(file.Revision)}", status: 204);
        }),
        new("DeleteObjects of 10", "DeleteFile", 1, 1, c => DeleteManyAsync(c, "plain", 10)),
        new("DeleteObjects of 1,000", "DeleteNames", 1, 1, c => DeleteManyAsync(c, "plain", 1000)) { IsHeavy = true },
        new("DeleteObjects of 1,000, with versions", "DeleteNames", 1, 1, c => DeleteManyAsync(c, "versions", 1000)) { IsHeavy = true },
    ];

    public static AppendFileRequest AppendOf(string path, byte[] bytes) =>
        new(path, new FileBody(new MemoryStream(bytes)) { Length = bytes.Length }, offset: null, FileDescription.None, FileTerms.None);

    public static async Task CreateBucketsAsync(Caller caller)
    {
        await caller.Fronts.SendS3Async("PUT", "/versions");
        await caller.Fronts.SendS3Async("PUT", "/versions?versioning=", "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>");
        await caller.Fronts.SendS3Async("PUT", "/plain");
        await caller.Fronts.SendS3Async("PUT", "/plain/source", "value");
    }

    public static string DeletionOf(IEnumerable<string> keys) =>
        new XElement("Delete", keys.Select(static key => new XElement("Object", new XElement("Key", key)))).ToString();

    private static async Task<string> PutAsync(Caller caller, int number = 0) =>
        (await caller.ExecuteAsync(ClusterCalls.PutOf($"{caller.Name}/{number}", [1]))).File.Path;

    private static async Task<UploadName> BeginAsync(Caller caller) =>
        new((await caller.ExecuteAsync(new CreateUploadRequest($"plain/{caller.Name}", FileDescription.None))).Id);

    private static async Task MoveAsync(Caller caller, int count)
    {
        var paths = await Task.WhenAll(Enumerable.Range(0, count).Select(i => PutAsync(caller, i)));
        var moves = paths.Select(static path => new FileStep.Move(path, $"{path}-moved"));
        await caller.MeasureAsync(new FileTransactionRequest([], [.. moves], otherwise: default, identity: default, StoreLimits.MaxValueBytes));
    }

    // The first request makes the bucket one that is in use, whose marker the nearest replica can confirm.
    private static async Task<string> MeasureAsync(Caller caller, string method, string target, string body = "", int status = 200, string? copySource = null)
    {
        await caller.Fronts.SendS3Async("HEAD", $"/{target.Split('/', '?')[1]}/missing", status: 404);
        await caller.StartAsync();
        return await caller.Fronts.SendS3Async(method, target, body, status, copySource);
    }

    private static async Task CompleteAsync(Caller caller)
    {
        var id = (await BeginAsync(caller)).Id;
        await caller.Fronts.SendS3Async("PUT", $"/plain/{caller.Name}?partNumber=1&uploadId={id}", Part);
        var parts = $"<CompleteMultipartUpload><Part><PartNumber>1</PartNumber><ETag>{PartTag}</ETag></Part></CompleteMultipartUpload>";
        await MeasureAsync(caller, "POST", $"/plain/{caller.Name}?uploadId={id}", parts);
    }

    // A missing object costs the same write as an existing one, so only a few are put.
    private static async Task DeleteManyAsync(Caller caller, string bucket, int count)
    {
        var keys = Enumerable.Range(0, count).Select(i => $"{caller.Name}/{i}").ToList();
        await Task.WhenAll(keys.Take(10).Select(key => caller.ExecuteAsync(ClusterCalls.PutOf($"{bucket}/{key}", [1]))));
        Assert.Equal(count, (await MeasureAsync(caller, "POST", $"/{bucket}?delete=", DeletionOf(keys))).AsSpan().Count("<Deleted>"));
    }
}
