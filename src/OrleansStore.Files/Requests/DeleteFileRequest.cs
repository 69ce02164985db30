using OrleansStore.Files.Contents;
using OrleansStore.Files.Names;

namespace OrleansStore.Files.Requests;

/// <summary>Deletes a file, or fails with <see cref="ErrorCode.NotFound"/>. Of the file in its result, only the path and the revision are set.</summary>
internal sealed class DeleteFileRequest(string path, FileTerms terms) : NameRequest(terms)
{
    public override string OperationName => "file-delete";

    /// <summary>Whether the answer waits until no datacenter can take the file for one of the <see cref="RecentMarkers"/>.</summary>
    public bool AwaitsRecentMarkers { get; init; }

    protected override ValueTask<string> ResolveAsync(FileScope scope, CancellationToken cancellationToken) => new(path);

    protected override async ValueTask<FileWriteResult> RunAsync(FileScope scope, CancellationToken cancellationToken)
    {
        try
        {
            var result = await new NameCommit(scope, Name, Terms).RunAsync("delete", plan => new(Plan(plan, scope)), cancellationToken);
            await (AwaitsRecentMarkers ? RecentMarkers.AwaitExpiryAsync(scope, cancellationToken) : Task.CompletedTask);
            return result;
        }
        catch (StoreException missing) when (AwaitsRecentMarkers && missing.Code == ErrorCode.NotFound)
        {
            // An earlier attempt of the caller may have deleted it just now.
            await RecentMarkers.AwaitExpiryAsync(scope, cancellationToken);
            throw;
        }
    }

    private NameChange Plan(FilePlan plan, FileScope scope)
    {
        if (Terms is { IdempotencyKey: not null, MustExist: false, RevisionIn: null })
        {
            // Otherwise the receipt would record a success.
            plan.Require(Guard.Exists(Name), NameCommit.NotFound);
        }

        return new NameChange(Operation.Delete(Name), new StoreFileInfo { Path = path, Size = 0, Modified = scope.Now });
    }
}
