using OrleansStore.Files.Contents;
using OrleansStore.Files.Names;

namespace OrleansStore.Files.Requests;

/// <summary>Deletes a file, or fails with <see cref="ErrorCode.NotFound"/>. Of the file in its result, only the path and the revision are set.</summary>
internal sealed class DeleteFileRequest(string path, FileTerms terms) : NameRequest(terms)
{
    public override string OperationName => "file-delete";

    /// <summary>Whether the answer waits until no datacenter can take the file for one of the <see cref="RecentMarkers"/>.</summary>
    public bool AwaitsRecentMarkers { get; init; }

    /// <summary>Whether a versioned directory gets a delete marker even if there is no file. The result has a stamp if a marker was added.</summary>
    public bool AlwaysMarks { get; init; }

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
        var rule = scope.RuleOf(Name);
        if (Terms is { MustExist: false, RevisionIn: null } && (Terms.IdempotencyKey is not null || (rule is not null && !AlwaysMarks)))
        {
            // Otherwise the receipt would record a success, and a failed request would add a delete marker.
            plan.Require(Guard.Exists(Name), NameCommit.NotFound);
        }

        return NameChange.Delete(scope, Name, AlwaysMarks);
    }
}
