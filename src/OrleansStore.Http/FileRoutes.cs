using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using OrleansStore.Contract;
using OrleansStore.Http.Deletions;
using OrleansStore.Http.Files;
using OrleansStore.Http.OpenApi;
using OrleansStore.Http.Routing;
using static OrleansStore.Http.OpenApi.ApiParameter;
using static OrleansStore.Http.OpenApi.ApiParameters;
using static OrleansStore.Http.Problems.ProblemTypes;

namespace OrleansStore.Http;

/// <summary>The operations of files and uploads, with the metadata of the OpenAPI document.</summary>
internal static class FileRoutes
{
    private const string OneFile = Route.FilePrefix + "{**path}";
    private const string OneUpload = Route.UploadPrefix + "{id}";
    private const string ChecksumSchema = "'type':'string','pattern':'^[0-9a-fA-F]{8}$'";

    private static readonly ApiParameter FilePath = new(
        "path", "1 to 1,024 bytes of UTF-8, which may include slashes. It is percent-encoded, `%2F` equals `/`, and nothing is normalised.", ApiLocation.Path);

    private static readonly ApiParameter UploadId = new("id", "The id of the upload.", ApiLocation.Path) { Problems = [UploadNotFound] };
    private static readonly ApiParameter Checksum = new("crc32c", "The CRC-32C that the bytes must have.", Schema: ChecksumSchema);
    private static readonly ApiParameter Metadata = new(FileQuery.MetadataParameters, "Stores the value as metadata under `NAME`. Use one for each name.");
    private static readonly ApiParameter PathPrefix = Prefix with { Description = "Only paths that start with this text." };
    private static readonly ApiParameter[] DeleteOptions = [HeldLocks, .. Preconditions, Idempotency[0], BucketHeader, PositionHeader];

    private static readonly ApiParameter[] WriteOptions =
    [
        .. DeleteOptions, ETag,
        TimeToLive with { Description = "How long the file lives, such as `30s`, or `never`. The default is that of the keyspace." },
        AttachedLease with { Description = "Attaches the file to a lease." },
    ];

    private static readonly ApiParameter[] FileHeaders =
    [
        ETag, BucketHeader, PositionHeader, .. RecordHeaders.Where(static header => header.Name != HeaderNames.Flags),
        new(FileText.ChecksumHeader, "The CRC-32C of the whole file.", ApiLocation.ResponseHeader, ChecksumSchema),
        new(FileText.ModifiedHeader, "When the file was last written.", ApiLocation.ResponseHeader, "'type':'string','format':'date-time'"),
        new(FileText.MetadataHeader, "The metadata as `name=value&name=value`, percent-encoded.", ApiLocation.ResponseHeader),
        new("Content-Range", "With status 206: the range, and the size of the file.", ApiLocation.ResponseHeader),
    ];

    public static void Map(RouteGroup api)
    {
        MapOneFile(api);
        MapManyFiles(api);
        MapVersions(api);
        MapUploads(api);
    }

    private static void MapOneFile(RouteGroup api)
    {
        var version = Number("version", "Reads this version, also if it was replaced or deleted recently, or if its directory keeps versions.", 1);
        api.Get("/v1/file-info/{**path}", "getFileInfo", FileReadHandler.DescribeAsync, "Describes a file.")
            .With([FilePath, version, .. ReadLevels, ETag, BucketHeader, PositionHeader]).Returns<FileEntry>().Fails(NotFound, Compacted);
        api.Get("/v1/file-blocks/{**path}", "listFileBlocks", FileReadHandler.ListBlocksAsync, "Lists the blocks of a file, with the disks of their copies.")
            .With([FilePath, version, Cursor, .. ReadLevels, ETag, BucketHeader, PositionHeader]).Returns<FileBlocksAnswer>().Fails(NotFound, Compacted);
        api.Get(OneFile, "getFile", FileReadHandler.HandleAsync, "Reads a file, or a range of it.")
            .WithDescription("If a block cannot be read after the response has begun, the server cuts the connection.")
            .With([FilePath, version, .. ReadLevels, .. Preconditions])
            .With(new ApiParameter("Range", "One range of bytes (RFC 9110).", ApiLocation.Header) { Problems = [RangeNotSatisfiable] })
            .With([new("If-Range", "The entity tag that the file must have. Otherwise the whole file is sent.", ApiLocation.Header), .. FileHeaders])
            .Returns(200, "The bytes, with the content type of the file.", Texts.DefaultContentType).Returns(206, "The range.", Texts.DefaultContentType)
            .Returns(304, "The caller already has this version.").Fails(NotFound, Compacted, FileDamaged);
        api.Put(OneFile, "putFile", FileWriteHandler.PutAsync, "Creates or replaces a file.")
            .WithDescription("The body is streamed, and the deadline counts from its last progress. An upload that breaks off changes nothing.")
            .With(FilePath, Checksum, Metadata)
            .With(Flag("keep", "Keeps the content type, metadata, expiry and lease of a present file unless they are given, and its S3 headers and tags."))
            .With(WriteOptions).Body(json: null, isRequired: false).ReturnsFile();
        api.Post(OneFile, "changeFile", FileWriteHandler.PostAsync, "Appends to a file, or moves, copies or undeletes one.")
            .WithDescription("Give exactly one of `append`, `move-from`, `copy-from` and `undelete`. Conditions apply to the path in the URL.")
            .With(FilePath, Flag("append", "Adds the body, of at most 8 MiB, to the end. A missing file is created."), Checksum, Metadata)
            .With(Number("offset", "With `append`: the size that the file must have.", 0))
            .With(new("move-from", "Moves the file with this path here."), new("copy-from", "Copies the file with this path here."))
            .With(Number("source-revision", "With `move-from` or `copy-from`: the revision that the source must have.", 1))
            .With(Flag("undelete", "Brings back a deleted file."), Number("version", "With `undelete`: the version, which may replace a present file.", 1))
            .With(WriteOptions).Body(json: null, isRequired: false).ReturnsFile().Fails(NotFound, Compacted, FileChanged, FileDamaged);
        api.Delete(OneFile, "deleteFile", FileWriteHandler.DeleteAsync, "Deletes a file.")
            .With([FilePath, .. DeleteOptions]).Returns(204, "Deleted.").Fails(NotFound);
    }

    private static void MapManyFiles(RouteGroup api)
    {
        api.Get("/v1/files", "listFiles", FileListHandler.HandleAsync, "Lists files in the byte order of their paths.")
            .With(PathPrefix, new("delimiter", "Ends the name of a directory, usually `/`. Directories are listed as `prefixes`."), Limit, Cursor)
            .With(Flag("versions", "Also lists the old versions and delete markers of versioned directories. The newest version of a path comes first."))
            .With([Flag("deleted", "Lists the files that were deleted recently."), .. ReadLevels, PositionHeader]).Returns<FileListAnswer>();
        api.Delete("/v1/files", "deleteFiles", PrefixDeletionHandler.HandleFilesAsync, "Deletes all files whose paths start with `prefix`.")
            .WithDescription("This is not atomic. Repeat the request with `cursor` until `next` is null.")
            .With(PathPrefix with { IsRequired = true }, Flag("dry-run", "Only counts the files."), Cursor, HeldLocks, Idempotency[0], PositionHeader)
            .With(Number("expect", "Deletes nothing unless there are this many files.", 0)).Returns<PrefixDeletionAnswer>().Fails(CountDiffers);
    }

    private static void MapVersions(RouteGroup api)
    {
        const string Settings = "/v1/file-versioning/{**path}";
        const string OneVersion = "/v1/file-versions/{**path}";
        var directory = FilePath with { Description = "A top-level directory, with or without its slash." };
        var bypass = Flag("bypass-governance", "Overrides a retention in the mode `governance`. This needs the right `operate`.");
        api.Get(Settings, "getVersioning", VersionHandler.GetSettingsAsync, "Shows the versioning and the object lock of a directory.")
            .With(directory).Returns<VersioningBody>();
        api.Put(Settings, "putVersioning", VersionHandler.PutSettingsAsync, "Enables, suspends or locks the versioning of a directory.")
            .WithDescription("Suspending and locking need the right `operate`. A locked directory stays locked. The answer has the settings in force.")
            .With(directory).Body(typeof(VersioningBody)).Returns<VersioningBody>().Fails(PreconditionFailed, OutcomeUnknown);
        api.Post(OneVersion, "protectVersion", VersionHandler.ProtectAsync, "Changes the retention or the legal hold of a version.")
            .WithDescription("The directory must be locked. Lifting a hold needs the right `operate`.")
            .With(FilePath, Number("version", "The version. The default is the current file.", 1), bypass)
            .Body(typeof(ProtectionBody)).Returns<FileEntry>().Fails(NotFound, PreconditionFailed, FileChanged, QuotaExceeded, OutcomeUnknown);
        api.Delete(OneVersion, "deleteVersion", VersionHandler.DeleteAsync, "Deletes one version or delete marker permanently.")
            .With(FilePath, Number("version", "The version.", 1) with { IsRequired = true }, Flag("marker", "The version is a delete marker."), bypass)
            .Returns(204, "Deleted.").Fails(NotFound, FileChanged, OutcomeUnknown);
    }

    private static void MapUploads(RouteGroup api)
    {
        api.Get("/v1/uploads", "listUploads", UploadHandler.ListAsync, "Lists the open uploads in the order of their paths.")
            .With(PathPrefix, Limit, Cursor).Returns<PageAnswer<UploadAnswer>>();
        api.Post("/v1/uploads", "beginUpload", UploadHandler.BeginAsync, "Begins an upload in parts.")
            .Body(typeof(UploadBody)).Returns<UploadAnswer>(201, "Created.").Fails(QuotaExceeded, OutcomeUnknown);
        api.Get(OneUpload, "showUpload", UploadHandler.ShowAsync, "Shows an upload with its parts.").With(UploadId).Returns<UploadAnswer>();
        api.Delete(OneUpload, "abortUpload", UploadHandler.AbortAsync, "Ends an upload without a file, and frees its space.")
            .With(UploadId).Returns(204, "Aborted.").Fails(OutcomeUnknown);
        api.Put(OneUpload + "/parts/{number}", "putPart", UploadHandler.PutPartAsync, "Stores a part, or replaces it.")
            .With(UploadId, new("number", "The number of the part.", ApiLocation.Path, "'type':'integer','minimum':1,'maximum':10000"), Checksum)
            .Body(json: null, isRequired: false).Returns<PartAnswer>().Fails(QuotaExceeded, OutcomeUnknown);
        api.Post(OneUpload + "/commit", "commitUpload", UploadHandler.CommitAsync, "Makes a file of the parts of an upload.")
            .WithDescription("A repeated commit returns the same file, for as long as the history of the keyspace reaches.")
            .With([UploadId, Checksum, .. WriteOptions]).Body(typeof(CommitUploadBody), isRequired: false).ReturnsFile();
    }

    private static IEndpointConventionBuilder ReturnsFile(this IEndpointConventionBuilder endpoint) =>
        endpoint.Returns<FileWriteAnswer>(200, "The path had a file before.").Returns<FileWriteAnswer>(201, "Created.").Fails(QuotaExceeded);
}
