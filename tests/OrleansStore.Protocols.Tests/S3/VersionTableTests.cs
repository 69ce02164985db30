using System.Security.Claims;
using System.Text;
using OrleansStore.Client;
using OrleansStore.Files.Contents;
using OrleansStore.Files.Names;
using OrleansStore.Files.Requests;
using OrleansStore.Files.Uploads;
using OrleansStore.S3.Tests.Support;
using OrleansStore.Service;
using OrleansStore.Service.Pipeline;
using OrleansStore.Service.Requests;

namespace OrleansStore.S3.Tests;

/// <summary>The effect of each file request on old versions and delete markers, for a user and for a caller without a credential.</summary>
/// <remarks>
/// Each case has a directory in a versioned bucket, with a file that has replaced an old version, and a deleted file. The anonymous user may read and write
/// all of it. An outcome has the result, and then the change in the numbers of versions and of markers.
/// </remarks>
[Trait("Category", "Integration")]
public sealed class VersionTableTests(S3Fixture store) : IClassFixture<S3Fixture>
{
    private const string Top = "table/";
    private const string Refused = "Unauthenticated 0 0";

    private static readonly FileTerms Plain = FileTerms.None;

    private static readonly Row[] Rows =
    [
        Row.Of(static at => new OpenFileRequest(at.Live), "ok 0 0"),
        Row.Of(static at => new OpenFileRequest(at.Live, version: at.Current), "ok 0 0"),
        Row.Of(static at => new OpenFileRequest(at.Deleted), "none 0 0"),
        Row.Of(static at => new OpenFileRequest(at.Live, version: at.Old), "ok 0 0", "Compacted 0 0"),
        Row.Of(static at => new OpenFileRequest(at.Live) { Kept = at.OldId }, "ok 0 0", "none 0 0"),
        Row.Of(static at => new ListFilesRequest(at.Directory), "1 files 0 0"),
        Row.Of(static at => new ListFilesRequest(at.Directory) { HasVersions = true }, "4 files 0 0", Refused),
        Row.Of(static at => new ListFilesRequest(at.Directory) { IsDeleted = true }, "1 files 0 0", Refused),
        Row.Of(static at => new PutFileRequest(at.Live, Body(), FileDescription.None, Plain), "ok 1 0"),
        Row.Of(static at => new CommitUploadRequest(new(new UploadName(at.Upload)), Plain), "ok 1 0"),
        Row.Of(static at => new AppendFileRequest(at.Live, Body(), null, FileDescription.None, Plain), "FileChanged 0 0"),
        Row.Of(static at => new AppendFileRequest(at.Deleted, Body(), null, FileDescription.None, Plain), "ok 1 0"),
        Row.Of(static at => new MoveFileRequest(at.Live, at.Deleted, null, Plain), "FileChanged 0 0"),
        Row.Of(static at => new CopyFileRequest(at.Live, at.Deleted, null, null, Plain), "ok 1 0"),
        Row.Of(static at => new CopyFileRequest(at.Live, at.Deleted, at.Old, null, Plain), "PreconditionFailed 0 0"),
        Row.Of(static at => new UpdateFileRequest(at.Live, FileDescription.Of, Plain), "ok 0 0"),
        Row.Of(static at => new UpdateFileRequest(at.Live, FileDescription.Of, Plain) { Kept = at.OldId }, "ok 0 0", Refused),
        Row.Of(static at => new DeleteFileRequest(at.Live, Plain), "ok 0 1"),
        Row.Of(static at => new DeleteFileRequest(at.Deleted, Plain), "NotFound 0 0"),
        Row.Of(static at => new DeleteNamesRequest([at.Live]), "ok 0 1"),
        Row.Of(static at => new DeleteNamesRequest([at.Deleted]), "ok 0 1"),
        Row.Of(static at => new DeleteFilesRequest(new(NamespaceId.Files, Encoding.UTF8.GetBytes(at.Directory))), "ok 0 1"),
        Row.Of(static at => new FileTransactionRequest([], [new FileStep.Delete(at.Live)], default, default, 1024), "ok 0 1"),
        Row.Of(static at => new DeleteVersionRequest(at.Live, at.OldId), "ok -1 0", Refused),
        Row.Of(static at => new UndeleteFileRequest(at.Deleted, null, Plain), "ok 0 -1", Refused),
        Row.Of(static at => new UndeleteFileRequest(at.Live, at.Old, Plain), "ok 1 0", Refused),
        Row.Of(static at => new GetVersionRuleRequest(at.Directory), "ok 0 0"),
        Row.Of(static _ => new SetVersionRuleRequest(Top, new()), "ok 0 0"),
        Row.Of(static _ => new DirectoryExistsRequest(Top, ""), "ok 0 0"),
        Row.Of(static at => new CreateUploadRequest(at.Live, FileDescription.None), "ok 0 0"),
        Row.Of(static at => new PutPartRequest(new UploadName(at.Upload), 1, Body()), "ok 0 0"),
        Row.Of(static at => new GetUploadRequest(new UploadName(at.Upload)), "ok 0 0"),
        Row.Of(static at => new ListUploadsRequest(at.Directory), "ok 0 0"),
        Row.Of(static at => new AbortUploadRequest(new UploadName(at.Upload)), "ok 0 0"),
    ];

    private StoreFiles Files => store.Administrator.Files;

    [Fact]
    public void EveryFileRequest_HasARow() => Assert.Empty(
        typeof(NameRequest).Assembly.GetTypes().Where(static type => !type.IsAbstract && IsFileRequest(type)).Except(Rows.Select(row => row.Request)));

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task EveryRow_HasItsOutcome(bool isAnonymous)
    {
        await store.ExecuteAsync(new SetVersionRuleRequest(Top, new()));
        await store.Administrator.Access.PutRoleAsync(new("visitors") { Rules = [new("default", Encoding.UTF8.GetBytes(Top), KeyRights.Write)] });
        await store.Administrator.Access.GrantRolesAsync(AccessUser.AnonymousName, ["visitors"]);
        var context = isAnonymous ? new RequestContext(store.RootContext.Timeout, new ClaimsPrincipal()) : store.RootContext;

        foreach (var (number, row) in Rows.Index())
        {
            var scene = await CreateSceneAsync($"{Top}{isAnonymous}-{number}/");
            var result = await row.RunAsync(scene, store.Store, context);

            var versions = await Files.ListAsync(scene.Directory, new() { ListsVersions = true }).ToListAsync();
            var markers = versions.Count(static each => each.File!.Versioning!.IsDeleteMarker);
            Assert.Equal((number, isAnonymous ? row.ForAnonymous : row.ForUser), (number, $"{result} {versions.Count - markers - 3} {markers - 1}"));
        }
    }

    private static bool IsFileRequest(Type? type) => type is not null && (type.Name == typeof(FileRequest<>).Name || IsFileRequest(type.BaseType));

    private static FileBody Body() => new(new MemoryStream([1])) { Length = 1 };

    private async Task<Scene> CreateSceneAsync(string directory)
    {
        var scene = new Scene(directory);
        await WriteAsync(scene.Deleted);
        await Files.DeleteAsync(scene.Deleted);
        var upload = await Files.BeginUploadAsync(scene.Live);
        return scene with { Old = await WriteAsync(scene.Live), Current = await WriteAsync(scene.Live), Upload = upload.Id };

        async Task<Revision> WriteAsync(string path) => (await Files.WriteAsync(path, new byte[1])).File.Revision;
    }

    private sealed record Scene(string Directory, Revision Old = default, Revision Current = default, string Upload = "")
    {
        public string Live => Directory + "live";

        public string Deleted => Directory + "deleted";

        public VersionId OldId => VersionId.OfFile(Old);
    }

    private sealed record Row(Type Request, Func<Scene, IStoreService, RequestContext, Task<string>> RunAsync, string ForUser, string ForAnonymous)
    {
        public static Row Of<T>(Func<Scene, StoreRequest<T>> create, string forUser, string? forAnonymous = null) => new(
            create(new Scene(Top)).GetType(), (scene, service, context) => DescribeAsync(create(scene), service, context), forUser, forAnonymous ?? forUser);

        private static async Task<string> DescribeAsync<T>(StoreRequest<T> request, IStoreService service, RequestContext context)
        {
            try
            {
                var result = await service.ExecuteAsync(request, context, CancellationToken.None);
                (result as IDisposable)?.Dispose();
                return result is FilePage page ? $"{page.Items.Length} files" : result is null ? "none" : "ok";
            }
            catch (StoreException refusal)
            {
                return $"{refusal.Code}";
            }
        }
    }
}
