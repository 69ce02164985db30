using OrleansStore.Files.Contents;
using OrleansStore.Files.Names;
using OrleansStore.Files.Uploads;

namespace OrleansStore.Files.Requests;

/// <summary>Makes a file of the parts of an upload. For the length of the keyspace's history, a repeated commit returns the same file.</summary>
internal sealed class CommitUploadRequest(UploadCommit commit, FileTerms terms) : NameRequest(terms)
{
    private (StoreFileInfo File, bool IsCommitted) _found;

    public override string OperationName => "upload-commit";

    protected override async ValueTask<string> ResolveAsync(FileScope scope, CancellationToken cancellationToken)
    {
        _found = await commit.Upload.FindNearbyAsync(scope.Records, cancellationToken) is { } upload
            ? (upload, false)
            : await commit.Upload.FindOpenOrCommittedAsync(scope.Records, cancellationToken);
        return _found.File.Path;
    }

    protected override async ValueTask<FileWriteResult> RunAsync(FileScope scope, CancellationToken cancellationToken)
    {
        if (!_found.IsCommitted)
        {
            try
            {
                return await CommitAsync(scope, _found.File, cancellationToken);
            }
            catch (StoreException refusal) when (refusal.Code is ErrorCode.UploadNotFound or ErrorCode.PreconditionFailed)
            {
                // Another attempt of this commit may have been faster.
                _found = await commit.Upload.FindOpenOrCommittedAsync(scope.Records, cancellationToken);
                if (!_found.IsCommitted)
                {
                    throw;
                }
            }
        }

        var name = await scope.Records.GetAsync(Name, cancellationToken);
        return new FileWriteResult(_found.File, name?.CreateRevision == _found.File.Revision, Durability: 0);
    }

    private async ValueTask<FileWriteResult> CommitAsync(FileScope scope, StoreFileInfo upload, CancellationToken cancellationToken)
    {
        // A client that repeats a whole write under its idempotency key sends the same bytes in a new upload. Checksums identify that request, as for a put.
        var content = commit is { Crc32C: { } checksum, Parts: { } parts } ? $"{checksum}|{string.Join(',', parts)}|{upload.ContentType}" : commit.Upload.Id;
        var result = await new NameCommit(scope, Name, Terms)
            .RunAsync($"commit|{content}", plan => commit.PlanAsync(plan, scope, upload, Terms, cancellationToken), cancellationToken);
        if (result.File.Content != upload.Content)
        {
            var abort = Transaction.Of(Operation.Delete(ContentKeys.Of(ContentKind.Upload, upload.Content)));
            scope.Start("abort the upload of a repeated write", async (records, token) => await records.WriteAsync(abort, token));
        }

        return result;
    }
}
