using OrleansStore.Files.Contents;
using OrleansStore.Service;
using OrleansStore.Service.Routing.Access;

namespace OrleansStore.Files.Requests;

/// <summary>Deletes or counts the files with a prefix, as <see cref="Service.Requests.DeletePrefixRequest"/> does for records.</summary>
/// <param name="deletion">A deletion in <see cref="NamespaceId.Files"/>.</param>
internal sealed class DeleteFilesRequest(PrefixDeletion deletion) : FileRequest<PrefixDeletionResult>
{
    private readonly RecordAccess _locks = RecordAccess.Of(deletion.Locks);

    public override string OperationName => "file-delete-prefix";

    public override void RequireEntry(AccessCheck access)
    {
        base.RequireEntry(access);
        _locks.RequireEntry(access);
    }

    public override void RequireAccess(AccessCheck access)
    {
        if (deletion.Id is not null || deletion.From is not null)
        {
            access.OwnId();
        }

        access.Files(StoreAction.DeleteRange, deletion.Prefix);
        _locks.RequireAccess(access);
    }

    public override string StatusOf(PrefixDeletionResult result) => result.Status.ToString();

    protected override ValueTask ValidateAsync(FileScope scope, CancellationToken cancellationToken) => deletion.Namespace == NamespaceId.Files
        ? _locks.ValidateAsync(scope, cancellationToken)
        : throw new ArgumentException("The deletion must be in the namespace of files.");

    protected override ValueTask<PrefixDeletionResult> RunAsync(FileScope scope, CancellationToken cancellationToken) =>
        scope.Router.Service.DeletePrefixAsync(deletion, scope.Records.Context, cancellationToken);
}
