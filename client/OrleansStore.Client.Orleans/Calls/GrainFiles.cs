using System.Collections.Immutable;
using OrleansStore.Client.Pipeline;
using OrleansStore.Client.Retries;
using OrleansStore.Grains.Abstractions;
using OrleansStore.Grains.Abstractions.Files;

namespace OrleansStore.Client.Orleans.Calls;

/// <summary>Translates the file requests of one keyspace to messages for a router.</summary>
internal sealed class GrainFiles(RouterClient client) : IFileTransport
{
    // The time for the retries of a write grows with its length, as if it were sent at this rate.
    private const double SlowestBytesPerSecond = 4 << 20;

    private const int UploadIdLength = 2 * ContentId.Bytes;

    private readonly RetryLoop _transfers = client.Retries with { Options = new TransferRetryOptions(client.Retries.Options) };

    public RetryLoop Retries => client.Retries;

    public bool KeepsContext => true;

    public async ValueTask<StoreFileInfo?> GetInfoAsync(string path, ReadOptions options, CancellationToken cancellationToken) =>
        (await RunAsync(Retries, new ReadFile(path, Offset: null, options.Revision, TermsOf(options)), options, cancellationToken)).File?.ToInfo();

    public async ValueTask<IFileDownload?> OpenAsync(string path, long offset, ReadOptions options, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        var opening = OpenAsync();
        try
        {
            return await opening.WaitAsync(cancellationToken);
        }
        catch (OperationCanceledException)
        {
            // In this silo, a file that is opened after the caller has gone would stay open for ever.
            _ = opening.ContinueWith(static opened => (opened.Exception is null ? opened.Result : null)?.Dispose(), TaskScheduler.Default);
            throw;
        }

        async Task<GrainDownload?> OpenAsync()
        {
            var read = new ReadFile(path, offset, options.Revision, TermsOf(options)) { KeepsOpen = true, AcceptsPacked = true };
            return await RunAsync(_transfers, read, options, CancellationToken.None) is { File: not null } content ? new GrainDownload(content) : null;
        }
    }

    public async ValueTask<FilePage> ListAsync(string prefix, FileListOptions list, string? cursor, ReadOptions options, CancellationToken cancellationToken)
    {
        var request = new ListFiles(prefix, list.Delimiter ?? "", cursor ?? "", list.PageSize, list.ListsDeleted, TermsOf(options))
        {
            HasVersions = list.ListsVersions,
        };
        var page = await RunAsync(Retries, request, options, cancellationToken);
        return new FilePage([.. page.Items.Select(static file => file.ToInfo())], [.. page.Prefixes], page.Next);
    }

    public async ValueTask<FileWriteResult> PutAsync(string path, FileBytes bytes, FileWriteOptions options, CancellationToken cancellationToken)
    {
        var body = BodyOf(bytes);
        return await ChangeAsync(_transfers, new PutFile(path, body, DescriptionOf(options), TermsOf(options)), options, cancellationToken);
    }

    public async ValueTask<FileWriteResult> AppendAsync(string path, FileBytes bytes, FileAppendOptions options, CancellationToken cancellationToken)
    {
        var body = BodyOf(bytes);
        return await ChangeAsync(_transfers, new AppendFile(path, body, options.Offset, DescriptionOf(options), TermsOf(options)), options, cancellationToken);
    }

    public ValueTask<FileWriteResult> MoveAsync(string source, string target, FileMoveOptions options, CancellationToken cancellationToken) =>
        ChangeAsync(Retries, new MoveFile(source, target, options.SourceRevision, TermsOf(options)), options, cancellationToken);

    public ValueTask<FileWriteResult> CopyAsync(string source, string target, FileCopyOptions options, CancellationToken cancellationToken) =>
        ChangeAsync(_transfers, new CopyFile(source, target, options.SourceRevision, TermsOf(options)), options, cancellationToken);

    public ValueTask<FileWriteResult> UndeleteAsync(string path, FileUndeleteOptions options, CancellationToken cancellationToken) =>
        ChangeAsync(options.Revision is null ? Retries : _transfers, new UndeleteFile(path, options.Revision, TermsOf(options)), options, cancellationToken);

    public async ValueTask<bool> DeleteAsync(string path, FileChangeOptions options, CancellationToken cancellationToken) =>
        await UnlessAsync(ErrorCode.NotFound, ChangeAsync(Retries, new DeleteFile(path, TermsOf(options)), options, cancellationToken)) is not null;

    public ValueTask<PrefixDeletionResult> DeletePrefixAsync(PrefixDeletion step, CallOptions options, CancellationToken cancellationToken) => client.RunAsync(
        new DeleteFiles(step), static (router, request, time) => router.ExecuteAsync(request, time), static (_, result) => Verdicts.OfDeletion(result),
        options.Timeout, options.Seen, cancellationToken: cancellationToken);

    public async ValueTask<DirectoryVersioning> GetVersioningAsync(string directory, CancellationToken cancellationToken) =>
        (await RunAsync(Retries, new GetVersioning(directory), timeout: null, cancellationToken)).ToSettings();

    public async ValueTask<DirectoryVersioning> SetVersioningAsync(
        string directory, DirectoryVersioning settings, FileChangeOptions options, CancellationToken cancellationToken)
    {
        var attempts = AttemptsOf(new SetVersioning(directory, VersioningMessage.Of(settings)), options.Seen) with { Change = options };
        return (await SendAsync(Retries, attempts, options.Timeout, cancellationToken)).ToSettings();
    }

    public async ValueTask<StoreFileInfo> ProtectAsync(string path, FileProtection protection, FileChangeOptions options, CancellationToken cancellationToken)
    {
        var request = new ProtectVersion(
            path, protection.Revision, (byte?)protection.Mode, protection.End, protection.HasLegalHold, protection.BypassesGovernance);
        return (await ChangeAsync(Retries, request, options, cancellationToken)).File;
    }

    public async ValueTask DeleteVersionAsync(string path, FileVersionDeletion deletion, FileChangeOptions options, CancellationToken cancellationToken) =>
        await ChangeAsync(
            Retries, new DeleteVersion(path, deletion.Revision, deletion.IsDeleteMarker, deletion.BypassesGovernance), options, cancellationToken);

    public async ValueTask<FileUploadInfo> BeginUploadAsync(string path, FileWriteOptions options, CancellationToken cancellationToken) =>
        (await RunAsync(Retries, new BeginUpload(path, DescriptionOf(options)), options.Timeout, cancellationToken)).ToInfo();

    public async ValueTask<(FileUploadInfo Upload, ImmutableArray<FilePartInfo> Parts)?> FindUploadAsync(
        string id, TimeSpan? timeout, CancellationToken cancellationToken) =>
        await UnlessAsync(ErrorCode.UploadNotFound, RunAsync(Retries, new GetUpload(id), timeout, cancellationToken)) is { } found
            ? (found.Upload.ToInfo(), found.Parts.Select(static part => part.ToInfo()).ToImmutableArray())
            : null;

    // A cursor is the id of the last upload, followed by its path.
    public async ValueTask<(IReadOnlyList<FileUploadInfo> Items, string? Next)> ListUploadsAsync(
        string prefix, string? cursor, CancellationToken cancellationToken)
    {
        var request = new ListUploads(prefix, cursor?[UploadIdLength..] ?? "", cursor?[..UploadIdLength] ?? "");
        var page = await RunAsync(Retries, request, timeout: null, cancellationToken);
        return ([.. page.Items.Select(static upload => upload.ToInfo())], page.HasMore ? page.Items[^1].Id + page.Items[^1].Path : null);
    }

    public async ValueTask<FilePartInfo> PutPartAsync(string id, int number, FileBytes bytes, TimeSpan? timeout, CancellationToken cancellationToken)
    {
        var body = BodyOf(bytes);
        return (await RunAsync(_transfers, new PutPart(id, number, body), timeout, cancellationToken)).Part!.ToInfo();
    }

    public ValueTask<FileWriteResult> CommitUploadAsync(UploadCommit commit, FileWriteOptions options, CancellationToken cancellationToken)
    {
        PartMessage[]? parts = commit.Parts.IsDefault ? null : [.. commit.Parts.Select(PartMessage.Of)];
        return ChangeAsync(_transfers, new CommitUpload(commit.Id, parts, commit.Crc32C, TermsOf(options)), options, cancellationToken);
    }

    public async ValueTask<bool> AbortUploadAsync(string id, TimeSpan? timeout, CancellationToken cancellationToken) =>
        await UnlessAsync(ErrorCode.UploadNotFound, RunAsync(Retries, new AbortUpload(id), timeout, cancellationToken)) is not null;

    public IAsyncEnumerable<WatchEvent> WatchAsync(WatchRequest request, CancellationToken cancellationToken) =>
        new GrainWatch(client.Routers, Retries, request).RunAsync(cancellationToken).Select(Describe);

    private static WatchEvent Describe(WatchEvent received) => received.Changes is not { } changes ? received : received with
    {
        Changes = changes with
        {
            Changes = [.. changes.Changes.Select(static change => change with { File = change.Record is { } name ? FileRecordLayout.Decode(name) : null })],
        },
    };

    // Only a client with a window sends messages, and a short body is not worth a probe.
    private BodyMessage BodyOf(FileBytes bytes) =>
        new(bytes.Memory.Length, bytes.Crc32C, [bytes.Memory]) { MayPack = client.Window is not null && bytes.Memory.Length >= WriteWindow.MinCountedBytes };

    private static DescriptionMessage DescriptionOf(FileWriteOptions options) => DescriptionMessage.Of(options.ContentType, options.Metadata);

    private static ReadTerms TermsOf(ReadOptions options) =>
        RouterClient.TermsOf(options.Consistency, options.MaxStaleness, options.Seen) ?? new ReadTerms { Consistency = options.Consistency };

    private static TermsMessage TermsOf(FileChangeOptions options)
    {
        var (timeToLive, lease) = options switch
        {
            FileWriteOptions write => (write.TimeToLive, write.Lease),
            FileCopyOptions copy => (copy.TimeToLive, copy.Lease),
            _ => default,
        };
        return new TermsMessage(
            options.Condition.IsGiven ? options.Condition.Kind : null, options.Condition.Revision,
            options.Locks.IsEmpty ? null : string.Join(',', options.Locks), timeToLive, lease?.Value, options.IdempotencyKey);
    }

    /// <summary>Returns the result of a call, or null if it was refused with a code.</summary>
    private static async ValueTask<T?> UnlessAsync<T>(ErrorCode code, ValueTask<T> call)
        where T : class
    {
        try
        {
            return await call;
        }
        catch (StoreException refusal) when (refusal.Code == code)
        {
            return null;
        }
    }

    private async ValueTask<FileWriteResult> ChangeAsync(
        RetryLoop retries, RouterRequest<FileOutcome> request, FileChangeOptions options, CancellationToken cancellationToken)
    {
        var outcome = await SendAsync(retries, AttemptsOf(request, options.Seen) with { Change = options }, options.Timeout, cancellationToken);
        return new FileWriteResult(outcome.File!.ToInfo(), outcome.Created, outcome.Durability);
    }

    private ValueTask<T> RunAsync<T>(RetryLoop retries, RouterRequest<T> request, CallOptions options, CancellationToken cancellationToken)
        where T : class => SendAsync(retries, AttemptsOf(request, options.Seen), options.Timeout, cancellationToken);

    private ValueTask<T> RunAsync<T>(RetryLoop retries, RouterRequest<T> request, TimeSpan? timeout, CancellationToken cancellationToken)
        where T : class => SendAsync(retries, AttemptsOf(request, seen: null), timeout, cancellationToken);

    private GrainAttempts<RouterRequest<T>, T, T> AttemptsOf<T>(RouterRequest<T> request, StorePosition? seen)
        where T : class => new(
            client.Routers, request, static (router, message, time) => router.ExecuteAsync(message, time), static (_, result) => Attempt<T>.Answered(result),
            seen, Ticket: null);

    private ValueTask<T> SendAsync<T>(
        RetryLoop retries, GrainAttempts<RouterRequest<T>, T, T> attempts, TimeSpan? timeout, CancellationToken cancellationToken)
        where T : class
    {
        var length = (attempts.State as IHasBody)?.Body.Length ?? 0;
        timeout = (timeout ?? retries.Options.Timeout) + TimeSpan.FromSeconds(length / SlowestBytesPerSecond);

        // A long body has only one batch in flight at a time.
        return client.Window is { } window && length >= WriteWindow.MinCountedBytes
            ? window.RunAsync((int)Math.Min(length, FileBatches.BatchBytes), timeout, Send, cancellationToken)
            : Send(timeout);

        ValueTask<T> Send(TimeSpan? left) => retries.RunAsync<GrainAttempts<RouterRequest<T>, T, T>, T>(attempts, left, timeToLive: null, cancellationToken);
    }
}
