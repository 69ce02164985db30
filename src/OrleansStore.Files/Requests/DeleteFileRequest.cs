using OrleansStore.Files.Contents;
using OrleansStore.Files.Names;

namespace OrleansStore.Files.Requests;

/// <summary>Deletes a file, or fails with <see cref="ErrorCode.NotFound"/>. Of the file in its result, only the path and the revision are set.</summary>
internal sealed class DeleteFileRequest(string path, FileTerms terms) : NameRequest(terms)
{
    public override string OperationName => "file-delete";

    protected override ValueTask<string> ResolveAsync(FileScope scope, CancellationToken cancellationToken) => new(path);

    protected override ValueTask<FileWriteResult> RunAsync(FileScope scope, CancellationToken cancellationToken) =>
        new NameCommit(scope, Name, Terms).RunAsync("delete", plan => new(Plan(plan, scope)), cancellationToken);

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
