using System.Collections.Immutable;
using OrleansStore.Files.Contents;
using OrleansStore.Files.Names;
using OrleansStore.Service.Requests;
using OrleansStore.Service.Routing.Access;
using OrleansStore.Service.Routing.Calls;

namespace OrleansStore.Files.Requests;

/// <summary>Deletes files of one bucket in one write, each as with <see cref="DeleteFileRequest.AlwaysMarks"/>. A missing file's result is null.</summary>
/// <param name="paths">Up to <see cref="StoreLimits.MaxOperations"/> different paths. If a split has divided them, nothing changes.</param>
internal sealed class DeleteNamesRequest(ImmutableArray<string> paths) : FileRequest<StoreFileInfo?[]>
{
    private StoreKey[] _names = [];

    public override string OperationName => "file-delete";

    public override void RequireAccess(AccessCheck access)
    {
        foreach (var name in _names)
        {
            access.File(StoreAction.Write, name);
        }
    }

    protected override ValueTask ValidateAsync(FileScope scope, CancellationToken cancellationToken)
    {
        _names = [.. paths.Select(FileLimits.KeyOf)];
        return default;
    }

    protected override async ValueTask<StoreFileInfo?[]> RunAsync(FileScope scope, CancellationToken cancellationToken)
    {
        foreach (var name in _names)
        {
            await LockRemoval.CancelAsync(scope, name, cancellationToken);
        }

        var changes = Array.ConvertAll(_names, name => NameChange.Delete(scope, name, alwaysMarks: true));
        var write = new CommitRequest(new Transaction([], [.. changes.Select(static change => change.Step)]), default) { NeedsOneBucket = true };
        var result = (await scope.Router.Service.ExecuteAsync(write, scope.Records.Context, cancellationToken)).Result;
        return result.Status is WriteStatus.Applied or WriteStatus.NotFound
            ? [.. changes.Zip(result.Operations, (change, outcome) =>
                outcome == OperationOutcome.Missing && change.File.Stamp is null ? null : change.File with { Revision = result.Revision })]
            : throw RecordFailures.Of(result.Status);
    }
}
