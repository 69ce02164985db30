using OrleansStore.Service.Pipeline;
using OrleansStore.Service.Routing.Access;
using OrleansStore.Service.Routing.Keyspaces;
using OrleansStore.Service.Status;

namespace OrleansStore.Service.Requests;

/// <summary>Returns the state of this datacenter's encryption at rest.</summary>
internal sealed class EncryptionStatusRequest : StoreRequest<EncryptionStatus>
{
    public override string OperationName => "encryption-status";

    public override void RequireAccess(AccessCheck access) => access.Monitor();

    public override ValueTask<EncryptionStatus> RouteAsync(KeyspaceRouter router, RequestContext context, CancellationToken cancellationToken) =>
        router.Status.Encryption.GetStatusAsync(cancellationToken);
}

/// <summary>Adds a data key in this datacenter, and starts to rewrite the data of the older ones.</summary>
internal sealed class RotateDataKeyRequest : StoreRequest<EncryptionStatus>
{
    public override string OperationName => "rotate-data-key";

    public override string ChangeDescription => "a new data key for this datacenter";

    public override void RequireAccess(AccessCheck access) => access.Operate();

    public override ValueTask<EncryptionStatus> RouteAsync(KeyspaceRouter router, RequestContext context, CancellationToken cancellationToken) =>
        router.Status.Encryption.RotateAsync(cancellationToken);
}
