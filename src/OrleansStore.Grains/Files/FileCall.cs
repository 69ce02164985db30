using System.Collections.Immutable;
using OrleansStore.Files.Contents;
using OrleansStore.Files.Names;
using OrleansStore.Files.Requests;
using OrleansStore.Files.Uploads;
using OrleansStore.Grains.Abstractions;
using OrleansStore.Grains.Abstractions.Files;
using OrleansStore.Grains.Access;
using OrleansStore.Service;
using OrleansStore.Service.Pipeline;
using RequestContext = OrleansStore.Service.RequestContext;

namespace OrleansStore.Grains.Files;

/// <summary>Translates one message about files into a request to this silo's pipeline.</summary>
/// <param name="enterAsync">Authenticates the caller for an operation, opens the keyspace, and applies the terms of a read.</param>
/// <param name="memory">Limits the bytes of files that are being read.</param>
internal sealed class FileCall(Func<string, ReadTerms, ValueTask<(IStoreService Store, RequestContext Context)>> enterAsync, CallMemory memory)
{
    private static readonly ReadTerms Linearizable = new();

    /// <summary>Returns the <see cref="RouterAnswer{T}"/> of the message's result type; null if the message is not about files.</summary>
    /// <exception cref="ArgumentException">The message is invalid.</exception>
    public async ValueTask<object?> TranslateAsync(object message) => message switch
    {
        ReadFile read => await AnswerAsync(
            () => new OpenFileRequest(read.Path, read.Terms.Consistency, read.Version), file => ContentOfAsync(file, read), read.Terms),
        ListFiles list => await AnswerAsync<FilePage, FileListPage>(
            () => new ListFilesRequest(list.PathPrefix)
            {
                Delimiter = list.Delimiter,
                After = list.After,
                Limit = list.Limit,
                Consistency = list.IsDeleted ? ReadConsistency.Linearizable : list.Terms.Consistency,
                IsDeleted = list.IsDeleted,
                HasVersions = list.HasVersions,
            },
            static page => new(new FileListPage([.. page.Items.Select(FileMessage.Of)], [.. page.Prefixes], page.Next)),
            list.Terms),
        PutFile put => await ChangeAsync(new PutFileRequest(put.Path, BodyOf(put.Body), DescriptionOf(put.Description), TermsOf(put.Terms))),
        AppendFile append => await ChangeAsync(
            new AppendFileRequest(append.Path, BodyOf(append.Body), append.Offset, DescriptionOf(append.Description), TermsOf(append.Terms))),
        MoveFile move => await ChangeAsync(new MoveFileRequest(move.Source, move.Path, move.SourceRevision, TermsOf(move.Terms))),
        CopyFile copy => await ChangeAsync(new CopyFileRequest(copy.Source, copy.Path, copy.SourceRevision, description: null, TermsOf(copy.Terms))),
        UndeleteFile undelete => await ChangeAsync(new UndeleteFileRequest(undelete.Path, undelete.Version, TermsOf(undelete.Terms))),
        DeleteFile delete => await ChangeAsync(new DeleteFileRequest(delete.Path, TermsOf(delete.Terms))),
        DeleteFiles delete => await AnswerAsync(new DeleteFilesRequest(OfFiles(delete.Deletion)), static result => result),
        CommitFiles commit => await AnswerAsync<StoreReply<WriteResult>, WriteResult>(
            () => TransactionRequests.Of(ValueSizes.Checked(commit.Transaction), commit.Identity),
            static reply => ValueTask.FromResult(reply.Result),
            Linearizable),
        _ => await TranslateUploadAsync(message) ?? await TranslateVersionsAsync(message),
    };

    private static FileBody BodyOf(BodyMessage body)
    {
        var pieces = body.Pieces.ToAsyncEnumerable().Concat(body.Rest ?? AsyncEnumerable.Empty<ReadOnlyMemory<byte>>());
        ArgumentOutOfRangeException.ThrowIfNegative(body.Length);

        // The pieces hold nothing but memory, so the stream needs no disposal.
        return new FileBody(new PieceStream(pieces.Where(static piece => !piece.IsEmpty).GetAsyncEnumerator())) { Length = body.Length, Crc32C = body.Crc32C };
    }

    private static FileDescription DescriptionOf(DescriptionMessage description) =>
        new() { ContentType = description.ContentType, Metadata = description.Metadata };

    // No file has revision 0, so it stands for a missing file, as it does over HTTP.
    private static FileTerms TermsOf(TermsMessage terms) => new()
    {
        MustExist = terms.Condition == GuardKind.Exists,
        MustNotExist = terms.Condition == GuardKind.NotExists || (terms.Condition == GuardKind.RevisionIn && terms.Revision == Revision.None),
        RevisionIn = terms.Condition switch
        {
            GuardKind.RevisionIn when terms.Revision != Revision.None => ImmutableArray.Create(terms.Revision),
            null or GuardKind.Exists or GuardKind.NotExists or GuardKind.RevisionIn => null,
            _ => throw new ArgumentException($"This silo does not support the condition {terms.Condition} on a file.", nameof(terms)),
        },
        Locks = terms.Locks is null ? []
            : LockToken.TryParseList(terms.Locks, out var locks) ? locks
            : throw new ArgumentException("A lock token is invalid, or there are too many.", nameof(terms)),
        Expiry = terms.TimeToLive is { } timeToLive ? Expiry.After(timeToLive) : Expiry.Never,
        Lease = terms.Lease is { } lease ? new LeaseId(lease) : null,
        IdempotencyKey = terms.IdempotencyKey,
    };

    private static PrefixDeletion OfFiles(PrefixDeletion step) =>
        new(NamespaceId.Files, step.Prefix) { Id = step.Id, IsDryRun = step.IsDryRun, Expected = step.Expected, Locks = step.Locks, From = step.From };

    private async ValueTask<FileContent> ContentOfAsync(OpenedFile? file, ReadFile read)
    {
        if (file is null)
        {
            return new FileContent(File: null, []);
        }

        var (size, content) = (file.Info.Size, new FileContent(FileMessage.Of(file.Info), []));
        if (read.Offset is not { } offset || offset < 0 || offset >= size || (!read.KeepsOpen && size - offset > FileBatches.BatchBytes))
        {
            file.Dispose();
            return content;
        }

        if (read.KeepsOpen)
        {
            return content with { Rest = new OpenedPieces(file, offset) };
        }

        await using var pieces = new OpenedPieces(file, offset);
        return content.Carrying(await memory.ReadBatchAsync(pieces, size - offset), read);
    }

    private async ValueTask<object?> TranslateUploadAsync(object message) => message switch
    {
        BeginUpload begin => await AnswerAsync(new CreateUploadRequest(begin.Path, DescriptionOf(begin.Description)), UploadMessage.Of),
        GetUpload get => await AnswerAsync(
            new GetUploadRequest(new UploadName(get.Upload)),
            static found => new UploadState(UploadMessage.Of(found.Upload), [.. found.Parts.Select(PartMessage.Of)])),
        ListUploads list => await AnswerAsync(
            new ListUploadsRequest(list.PathPrefix) { After = (list.AfterPath, list.AfterId) },
            static page => new UploadPage([.. page.Uploads.Select(UploadMessage.Of)], page.HasMore)),
        PutPart put => await AnswerAsync(
            new PutPartRequest(new UploadName(put.Upload), put.Number, BodyOf(put.Body)), static part => new FileOutcome(Part: PartMessage.Of(part))),
        CommitUpload commit => await ChangeAsync(new CommitUploadRequest(
            new UploadCommit(new UploadName(commit.Upload))
            {
                Parts = commit.Parts?.Select(static part => (part.Number, (uint?)part.Crc32C)).ToImmutableArray(),
                Crc32C = commit.Crc32C,
            },
            TermsOf(commit.Terms))),
        AbortUpload abort => await AnswerAsync(new AbortUploadRequest(new UploadName(abort.Upload)), static _ => new FileOutcome()),
        _ => null,
    };

    private async ValueTask<object?> TranslateVersionsAsync(object message) => message switch
    {
        GetVersioning get => await AnswerRuleAsync(() => new GetVersionRuleRequest(get.Directory)),
        SetVersioning set => await AnswerRuleAsync(() => new SetVersionRuleRequest(set.Directory, set.Settings.ToSettings().ToRule()) { CreatesMarker = true }),
        ProtectVersion(var path, var version, var mode, var until, var hold, var bypasses) =>
            await ChangeAsync(new ProtectionChange((RetentionMode?)mode, until, hold, bypasses).ToRequest(path, version)),
        DeleteVersion delete => await ChangeAsync(DeleteVersionRequest.Of(delete.Path, delete.Version, delete.IsMarker, delete.BypassesGovernance)),
        _ => null,
    };

    private ValueTask<RouterAnswer<VersioningMessage>> AnswerRuleAsync(Func<StoreRequest<VersionRule?>> create) =>
        AnswerAsync(create, static rule => ValueTask.FromResult(VersioningMessage.Of(DirectoryVersioning.Of(rule))), Linearizable);

    private ValueTask<RouterAnswer<FileOutcome>> ChangeAsync(NameRequest request) =>
        AnswerAsync(request, static result => new FileOutcome(FileMessage.Of(result.File), result.Created, result.Durability));

    private ValueTask<RouterAnswer<T>> AnswerAsync<TReply, T>(StoreRequest<TReply> request, Func<TReply, T> translate)
        where T : class => AnswerAsync<TReply, T>(() => request, reply => new(translate(reply)), Linearizable);

    private async ValueTask<RouterAnswer<T>> AnswerAsync<TReply, T>(Func<StoreRequest<TReply>> create, Func<TReply, ValueTask<T>> translate, ReadTerms terms)
        where T : class
    {
        try
        {
            var request = create();
            var (store, context) = await enterAsync(request.OperationName!, terms);
            var result = await translate(await store.ExecuteAsync(request, context, CancellationToken.None));
            return new RouterAnswer<T> { Result = result, Position = context.Seen?.ToString() };
        }
        catch (StoreException failure)
        {
            return FileAnswers.Of<T>(failure);
        }
    }
}
