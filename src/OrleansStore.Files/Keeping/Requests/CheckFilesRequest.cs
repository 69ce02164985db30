using OrleansStore.Files.Keeping.Checks;
using OrleansStore.Files.Keeping.Hosting;
using OrleansStore.Service;
using OrleansStore.Service.Pipeline;
using OrleansStore.Service.Routing.Access;
using OrleansStore.Service.Routing.Keyspaces;

namespace OrleansStore.Files.Keeping.Requests;

/// <summary>Checks all files of a keyspace. After two seconds at most it returns the findings so far, and the check goes on.</summary>
/// <param name="readsCopies">Whether the disks read every copy.</param>
/// <param name="id">The id from an earlier report, to go on waiting for that check; null for a new one.</param>
internal sealed class CheckFilesRequest(bool readsCopies, ulong? id) : StoreRequest<FileCheckReport>
{
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(2);

    public override string OperationName => "file-check";

    public override void RequireEntry(AccessCheck access) => access.Client();

    // The findings name paths.
    public override void RequireAccess(AccessCheck access)
    {
        access.Monitor();
        access.Files(StoreAction.Scan, prefix: default);
    }

    public override ValueTask<FileCheckReport> RouteAsync(KeyspaceRouter router, RequestContext context, CancellationToken cancellationToken) =>
        new(KeepingService.Of(router).Checks.WaitAsync(
            router, readsCopies, id, context.Timeout < 2 * MaxWait ? context.Timeout / 2 : MaxWait, cancellationToken));
}
