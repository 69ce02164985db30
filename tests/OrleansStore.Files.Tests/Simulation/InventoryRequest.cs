using OrleansStore.Files.Contents;
using OrleansStore.Files.Requests;
using OrleansStore.Service.Routing.Access;

namespace OrleansStore.Files.Tests.Simulation;

/// <summary>Returns all records of files in a namespace.</summary>
internal sealed class InventoryRequest(NamespaceId space) : FileRequest<List<StoreRecord>>
{
    public override string OperationName => "inventory";

    public override void RequireAccess(AccessCheck access) => access.Operate();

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
