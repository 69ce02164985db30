using OrleansStore.Backup.Hosting;
using OrleansStore.Backup.Operations;
using OrleansStore.Service;

namespace OrleansStore.Backup.Requests;

/// <summary>Lists the operations of this process, newest first.</summary>
internal sealed class ListOperationsRequest : BackupRequest<IReadOnlyList<OperationStatus>>
{
    public override string OperationName => "list-operations";

    protected override Task<IReadOnlyList<OperationStatus>> RunAsync(BackupService service, RequestContext context, CancellationToken cancellationToken) =>
        Task.FromResult(service.Operations.List());
}

/// <summary>Returns an operation when it has ended, or after <paramref name="wait"/> or half of the request's timeout.</summary>
internal sealed class GetOperationRequest(string id, TimeSpan wait) : BackupRequest<OperationStatus>
{
    public override string OperationName => "get-operation";

    protected override Task<OperationStatus> RunAsync(BackupService service, RequestContext context, CancellationToken cancellationToken) =>
        service.Operations.WaitAsync(id, context.Timeout > TimeSpan.Zero && context.Timeout / 2 < wait ? context.Timeout / 2 : wait, cancellationToken);
}

/// <summary>Cancels an operation, and returns it when it has ended or after a second.</summary>
internal sealed class CancelOperationRequest(string id) : BackupRequest<OperationStatus>
{
    public override string OperationName => "cancel-operation";

    public override string ChangeDescription => $"cancellation of operation {(id.Length == 16 && id.All(char.IsAsciiHexDigit) ? id : "with an invalid id")}";

    protected override Task<OperationStatus> RunAsync(BackupService service, RequestContext context, CancellationToken cancellationToken)
    {
        service.Operations.Cancel(id);
        return service.Operations.WaitAsync(id, TimeSpan.FromSeconds(1), cancellationToken);
    }
}
