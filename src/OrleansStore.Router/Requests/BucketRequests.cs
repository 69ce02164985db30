using OrleansStore.Service.Engine;
using OrleansStore.Service.Pipeline;
using OrleansStore.Service.Routing.Access;
using OrleansStore.Service.Routing.Keyspaces;

namespace OrleansStore.Service.Requests;

/// <summary>Returns the status of this datacenter's replica of a bucket, in the keyspace in which it is executed. It wakes the bucket.</summary>
internal sealed class BucketStatusRequest(ulong number) : StoreRequest<BucketDetails>
{
    public override string OperationName => "bucket-status";

    public override void RequireAccess(AccessCheck access) => access.Monitor();

    public override ValueTask<BucketDetails> RouteAsync(KeyspaceRouter router, RequestContext context, CancellationToken cancellationToken) =>
        new(router.Routes.AdministrationOf(number).GetStatusAsync(context.Timeout, cancellationToken));
}

/// <summary>Takes a snapshot of this datacenter's replica of a bucket.</summary>
internal sealed class BucketSnapshotRequest(ulong number) : StoreRequest<BucketDetails>
{
    public override string OperationName => "bucket-snapshot";

    public override string ChangeDescription => $"bucket {number}: take a snapshot";

    public override void RequireAccess(AccessCheck access) => access.Operate();

    public override ValueTask<BucketDetails> RouteAsync(KeyspaceRouter router, RequestContext context, CancellationToken cancellationToken) =>
        new(router.Routes.AdministrationOf(number).TakeSnapshotAsync(context.Timeout, cancellationToken));
}

/// <summary>Transfers the leadership of a bucket to a datacenter.</summary>
internal sealed class BucketTransferRequest(ulong number, string datacenter) : StoreRequest<BucketDetails>
{
    public override string OperationName => "bucket-transfer";

    public override string ChangeDescription => $"bucket {number}: transfer the leadership to {datacenter}";

    public override void RequireAccess(AccessCheck access) => access.Operate();

    public override ValueTask<BucketDetails> RouteAsync(KeyspaceRouter router, RequestContext context, CancellationToken cancellationToken) =>
        new(router.Routes.AdministrationOf(number).TransferLeadershipAsync(datacenter, context.Timeout, cancellationToken));
}
