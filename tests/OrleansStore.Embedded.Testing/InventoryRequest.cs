using OrleansStore.Files.Contents;
using OrleansStore.Files.Requests;
using OrleansStore.Service.Routing.Access;

namespace OrleansStore.Embedded.Testing;

/// <summary>Returns all records of a namespace, which may be an internal one.</summary>
internal sealed class InventoryRequest(NamespaceId space) : FileRequest<List<StoreRecord>>
{
    public override string OperationName => "inventory";

    public override void RequireAccess(AccessCheck access) => access.Identify();

    protected override ValueTask ValidateAsync(FileScope scope, CancellationToken cancellationToken) => default;

    protected override async ValueTask<List<StoreRecord>> RunAsync(FileScope scope, CancellationToken cancellationToken)
    {
        List<StoreRecord> records = [];
        await foreach (var record in scope.Records.ScanAsync(new ScanRequest(space, default, limit: ScanRequest.MaxLimit), cancellationToken))
        {
            records.Add(record);
        }

        return records;
    }
}
