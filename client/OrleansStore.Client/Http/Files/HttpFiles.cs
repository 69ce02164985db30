using System.Collections.Immutable;
using System.Net;
using OrleansStore.Client.Http.Answers;
using OrleansStore.Client.Http.Requests;
using OrleansStore.Client.Http.Watches;
using OrleansStore.Client.Pipeline;
using OrleansStore.Client.Retries;
using OrleansStore.Contract;

namespace OrleansStore.Client.Http.Files;

/// <summary>Translates the file requests of one keyspace to calls of the HTTP API.</summary>
internal sealed class HttpFiles(CallEnvironment environment) : IFileTransport
{
    // The server does not report the progress of a copy, so the client waits as long as the copy would take at this rate.
    private const double SlowestCopyBytesPerSecond = 4 << 20;

    // Transfers hold their connections for a long time, as watches do, and must not take those of other requests.
    private readonly Lazy<CallEnvironment> _transfers = new(() => environment with
    {
        Invoker = environment.Watches.Value,
        Retries = environment.Retries with { Options = new TransferRetryOptions(environment.Options) },
    });

    public RetryLoop Retries => environment.Retries;

    public bool KeepsContext => false;

    public ValueTask<StoreFileInfo?> GetInfoAsync(string path, ReadOptions options, CancellationToken cancellationToken)
    {
        var target = FileTarget.Of(path).Add("info", "true").Add("version", options.Revision?.Value).AddConsistency(options);
        var call = new JsonCall<StoreFileInfo?>(Get("file-info", target), static (_, body) => ContractJson.Read<FileEntry>(body).ToInfo())
        {
            ExpectedError = (ErrorCode.NotFound, static _ => null),
        };
        return environment.RunAsync(call, options, cancellationToken);
    }

    public ValueTask<IFileDownload?> OpenAsync(string path, long offset, ReadOptions options, CancellationToken cancellationToken) =>
        _transfers.Value.RunAsync(new DownloadCall(_transfers.Value, path, offset, options), options, cancellationToken);

    public ValueTask<FilePage> ListAsync(string prefix, FileListOptions list, string? cursor, ReadOptions options, CancellationToken cancellationToken)
    {
        var target = new FileTarget("/v1/files").Add("prefix", prefix).Add("delimiter", list.Delimiter).Add("limit", (ulong)list.PageSize)
            .AddFlag("deleted", list.ListsDeleted).AddFlag("versions", list.ListsVersions).Add("cursor", cursor).AddConsistency(options);
        return environment.RunAsync(new JsonCall<FilePage>(Get("file-list", target), ReadPage), options, cancellationToken);
    }

    /// <summary>Lists the blocks of one version of a file, with the disks of their copies.</summary>
    public IAsyncEnumerable<BlockEntry> ListBlocksAsync(string path, Revision version, CancellationToken cancellationToken) =>
        Pages.ReadAsync<string, BlockEntry>(
            async (cursor, end) =>
            {
                var target = FileTarget.Of(path).Add("blocks", "true").Add("version", version.Value).Add("cursor", cursor);
                var call = new JsonCall<FileBlocksAnswer>(Get("file-blocks", target), static (_, body) => ContractJson.Read<FileBlocksAnswer>(body));
                var page = await environment.RunAsync(call, timeout: null, end).ConfigureAwait(false);
                return (page.Blocks, page.Next);
            },
            keepsContext: false, cancellationToken);

    public ValueTask<FileWriteResult> PutAsync(string path, FileBytes bytes, FileWriteOptions options, CancellationToken cancellationToken) =>
        SendBytesAsync("file-put", HttpMethod.Put, FileTarget.Of(path), bytes, options, cancellationToken);

    public ValueTask<FileWriteResult> AppendAsync(string path, FileBytes bytes, FileAppendOptions options, CancellationToken cancellationToken) =>
        SendBytesAsync(
            "file-append", HttpMethod.Post, FileTarget.Of(path).Add("append", "true").Add("offset", (ulong?)options.Offset), bytes, options, cancellationToken);

    public ValueTask<FileWriteResult> MoveAsync(string source, string target, FileMoveOptions options, CancellationToken cancellationToken)
    {
        var move = FileTarget.Of(target).Add("move-from", source).Add("source-revision", options.SourceRevision?.Value);
        return environment.RunAsync(new FileChangeCall<FileWriteResult>(Post("file-move", move, options), options, ReadResult), options, cancellationToken);
    }

    public async ValueTask<FileWriteResult> CopyAsync(string source, string target, FileCopyOptions options, CancellationToken cancellationToken)
    {
        var file = await GetInfoAsync(source, new ReadOptions { Timeout = options.Timeout }, cancellationToken).ConfigureAwait(false);
        var copy = FileTarget.Of(target).Add("copy-from", source).Add("source-revision", options.SourceRevision?.Value)
            .AddLifetime(options.TimeToLive, options.Lease);
        var call = new FileChangeCall<FileWriteResult>(Post("file-copy", copy, options), options, ReadResult)
        {
            WorkTime = TimeSpan.FromSeconds((file?.Size ?? 0) / SlowestCopyBytesPerSecond),
        };
        return await _transfers.Value.RunAsync(call, options, cancellationToken).ConfigureAwait(false);
    }

    public async ValueTask<FileWriteResult> UndeleteAsync(string path, FileUndeleteOptions options, CancellationToken cancellationToken)
    {
        var request = Post("file-undelete", FileTarget.Of(path).Add("undelete", "true").Add("version", options.Revision?.Value), options);
        var bytes = options.Revision is null ? 0 : await FindCopiedBytesAsync(path, options, cancellationToken).ConfigureAwait(false);
        var call = new FileChangeCall<FileWriteResult>(request, options, ReadResult) { WorkTime = TimeSpan.FromSeconds(bytes / SlowestCopyBytesPerSecond) };
        return await (bytes > 0 ? _transfers.Value : environment).RunAsync(call, options, cancellationToken).ConfigureAwait(false);
    }

    public async ValueTask<bool> DeleteAsync(string path, FileChangeOptions options, CancellationToken cancellationToken)
    {
        var request = new JsonRequest("file-delete", HttpMethod.Delete, FileTarget.Of(path).AddLocks(options).ToString());
        try
        {
            return await environment.RunAsync(new FileChangeCall<bool>(request, options, static (_, _) => true), options, cancellationToken)
                .ConfigureAwait(false);
        }
        catch (StoreException e) when (e.Code == ErrorCode.NotFound)
        {
            return false;
        }
    }

    public ValueTask<PrefixDeletionResult> DeletePrefixAsync(PrefixDeletion step, CallOptions options, CancellationToken cancellationToken) =>
        environment.RunAsync(RecordCalls.DeletePrefix(step, "file-delete-prefix", "/v1/files"), options, cancellationToken);

    public ValueTask<DirectoryVersioning> GetVersioningAsync(string directory, CancellationToken cancellationToken) => environment.RunAsync(
        new JsonCall<DirectoryVersioning>(Get("get-versioning", FileTarget.Of(directory, "file-versioning")), ReadSettings) { NewFeature = "file versions" },
        timeout: null, cancellationToken);

    public ValueTask<DirectoryVersioning> SetVersioningAsync(
        string directory, DirectoryVersioning settings, FileChangeOptions options, CancellationToken cancellationToken)
    {
        var target = FileTarget.Of(directory, "file-versioning").ToString();
        var request = new JsonRequest("set-versioning", HttpMethod.Put, target, ContractJson.Write(settings.ToBody()));
        var call = new FileChangeCall<DirectoryVersioning>(request, options, ReadSettings) { NewFeature = "file versions" };
        return environment.RunAsync(call, options, cancellationToken);
    }

    public ValueTask<StoreFileInfo> ProtectAsync(string path, FileProtection protection, FileChangeOptions options, CancellationToken cancellationToken)
    {
        var target = VersionOf(path, protection.Revision, protection.BypassesGovernance);
        var body = ContractJson.Write(new ProtectionBody(protection.Mode?.ToText(), protection.End, protection.HasLegalHold));
        var call = new FileChangeCall<StoreFileInfo>(
            Post("file-protect", target, options) with { Body = body }, options, static (_, answer) => ContractJson.Read<FileEntry>(answer).ToInfo());
        return environment.RunAsync(call, options, cancellationToken);
    }

    public async ValueTask DeleteVersionAsync(string path, FileVersionDeletion deletion, FileChangeOptions options, CancellationToken cancellationToken)
    {
        var target = VersionOf(path, deletion.Revision, deletion.BypassesGovernance).AddFlag("marker", deletion.IsDeleteMarker);
        var call = new FileChangeCall<bool>(new("file-delete-version", HttpMethod.Delete, target.ToString()), options, static (_, _) => true);
        await environment.RunAsync(call, options, cancellationToken).ConfigureAwait(false);
    }

    public ValueTask<FileUploadInfo> BeginUploadAsync(string path, FileWriteOptions options, CancellationToken cancellationToken)
    {
        var upload = new UploadBody(FileText.Encode(path), options.ContentType, options.Metadata.Count > 0 ? options.Metadata : null);
        var request = new JsonRequest("upload-begin", HttpMethod.Post, "/v1/uploads", ContractJson.Write(upload)) { Statuses = [HttpStatusCode.Created] };
        return environment.RunAsync(
            new JsonCall<FileUploadInfo>(request, static (_, body) => ContractJson.Read<UploadAnswer>(body).ToInfo()), options.Timeout, cancellationToken);
    }

    public ValueTask<(FileUploadInfo Upload, ImmutableArray<FilePartInfo> Parts)?> FindUploadAsync(
        string id, TimeSpan? timeout, CancellationToken cancellationToken)
    {
        var call = new JsonCall<(FileUploadInfo Upload, ImmutableArray<FilePartInfo> Parts)?>(Get("upload-get", FileTarget.OfUpload(id)), ReadUpload)
        {
            ExpectedError = (ErrorCode.UploadNotFound, static _ => null),
        };
        return environment.RunAsync(call, timeout, cancellationToken);
    }

    public ValueTask<(IReadOnlyList<FileUploadInfo> Items, string? Next)> ListUploadsAsync(string prefix, string? cursor, CancellationToken cancellationToken)
    {
        var target = new FileTarget("/v1/uploads").Add("prefix", prefix).Add("limit", FileLimits.MaxPageItems).Add("cursor", cursor);
        var call = new JsonCall<(IReadOnlyList<FileUploadInfo> Items, string? Next)>(
            Get("upload-list", target), static (_, body) => ContractJson.Read<PageAnswer<UploadAnswer>>(body).Select(static upload => upload.ToInfo()));
        return environment.RunAsync(call, timeout: null, cancellationToken);
    }

    public ValueTask<FilePartInfo> PutPartAsync(string id, int number, FileBytes bytes, TimeSpan? timeout, CancellationToken cancellationToken)
    {
        var target = FileTarget.OfUpload(id, FormattableString.Invariant($"/parts/{number}")).AddChecksum(bytes.Crc32C);
        var request = new JsonRequest("upload-part", HttpMethod.Put, target.ToString()) { FileContent = (bytes.Memory, "") };
        return _transfers.Value.RunAsync(
            new JsonCall<FilePartInfo>(request, static (_, body) => ContractJson.Read<PartAnswer>(body).ToInfo()), timeout, cancellationToken);
    }

    public ValueTask<FileWriteResult> CommitUploadAsync(UploadCommit commit, FileWriteOptions options, CancellationToken cancellationToken)
    {
        var target = FileTarget.OfUpload(commit.Id, "/commit").AddChecksum(commit.Crc32C).AddLifetime(options.TimeToLive, options.Lease);
        var parts = commit.Parts.IsDefault ? null : commit.Parts.Select(static part => new PartBody(part.Number, FileText.FormatChecksum(part.Crc32C)));
        var request = Post("upload-commit", target, options) with { Body = ContractJson.Write(new CommitUploadBody(parts?.ToList())) };
        return _transfers.Value.RunAsync(new FileChangeCall<FileWriteResult>(request, options, ReadResult), options, cancellationToken);
    }

    public ValueTask<bool> AbortUploadAsync(string id, TimeSpan? timeout, CancellationToken cancellationToken)
    {
        var request = new JsonRequest("upload-abort", HttpMethod.Delete, FileTarget.OfUpload(id).ToString()) { Statuses = [HttpStatusCode.NoContent] };
        var call = new JsonCall<bool>(request, static (_, _) => true) { ExpectedError = (ErrorCode.UploadNotFound, static _ => false) };
        return environment.RunAsync(call, timeout, cancellationToken);
    }

    public IAsyncEnumerable<WatchEvent> WatchAsync(WatchRequest request, CancellationToken cancellationToken) =>
        new WatchRun(environment, request).RunAsync(cancellationToken);

    private static FileTarget VersionOf(string path, Revision? version, bool bypassesGovernance) =>
        FileTarget.Of(path, "file-versions").Add("version", version?.Value).AddFlag("bypass-governance", bypassesGovernance);

    private static JsonRequest Get(string operation, FileTarget target) => new(operation, HttpMethod.Get, target.ToString());

    private static JsonRequest Post(string operation, FileTarget target, FileChangeOptions options) =>
        new(operation, HttpMethod.Post, target.AddLocks(options).ToString());

    private static FileWriteResult ReadResult(HttpStatusCode status, ReadOnlySpan<byte> body)
    {
        var answer = ContractJson.Read<FileWriteAnswer>(body);
        return new FileWriteResult(answer.ToInfo(), Created: status == HttpStatusCode.Created, answer.Durability);
    }

    private static FilePage ReadPage(HttpStatusCode status, ReadOnlySpan<byte> body)
    {
        var page = ContractJson.Read<FileListAnswer>(body);
        return new FilePage([.. page.Items.Select(static file => file.ToInfo())], [.. page.Prefixes.Select(FileText.ParsePath)], page.Next);
    }

    private static (FileUploadInfo Upload, ImmutableArray<FilePartInfo> Parts)? ReadUpload(HttpStatusCode status, ReadOnlySpan<byte> body)
    {
        var upload = ContractJson.Read<UploadAnswer>(body);
        return (upload.ToInfo(), [.. (upload.Parts ?? []).Select(static part => part.ToInfo())]);
    }

    private static DirectoryVersioning ReadSettings(HttpStatusCode status, ReadOnlySpan<byte> body) => ContractJson.Read<VersioningBody>(body).ToSettings();

    /// <summary>Returns the size of a version that its directory keeps. Such a version is undeleted by copying it.</summary>
    private async ValueTask<long> FindCopiedBytesAsync(string path, FileUndeleteOptions options, CancellationToken cancellationToken)
    {
        try
        {
            var old = await GetInfoAsync(path, new() { Revision = options.Revision, Timeout = options.Timeout }, cancellationToken).ConfigureAwait(false);
            return old is { Versioning: not null } ? old.Size : 0;
        }
        catch (StoreException refusal) when (refusal.Code is ErrorCode.Forbidden or ErrorCode.Compacted)
        {
            // The undeletion needs no right to read, and may be the repetition of one that has succeeded.
            return 0;
        }
    }

    private ValueTask<FileWriteResult> SendBytesAsync(
        string operation, HttpMethod method, FileTarget target, FileBytes bytes, FileWriteOptions options, CancellationToken cancellationToken)
    {
        target.AddChecksum(bytes.Crc32C).AddMetadata(options).AddLifetime(options.TimeToLive, options.Lease).AddLocks(options);
        var request = new JsonRequest(operation, method, target.ToString()) { FileContent = (bytes.Memory, options.ContentType ?? "") };
        return _transfers.Value.RunAsync(new FileChangeCall<FileWriteResult>(request, options, ReadResult), options, cancellationToken);
    }
}
