using OrleansStore.Service.Pipeline;
using OrleansStore.Service.Routing.Access;
using OrleansStore.Service.Routing.Keyspaces;

namespace OrleansStore.Service.Requests;

/// <summary>Advances the applied time of a key's bucket to the present, and returns it. It uses up no revision.</summary>
/// <remarks>The time is committed: from now on the bucket refuses every <see cref="Guard.Before"/> whose deadline is not later.</remarks>
internal sealed class BucketTimeRequest(StoreKey key) : StoreRequest<WallTime>
{
    public override string OperationName => "bucket-time";

    public override void RequireEntry(AccessCheck access) => access.Client();

    public override ValueTask ValidateAsync(KeyspaceRouter router, RequestContext context, CancellationToken cancellationToken) =>
        key.IsDefault ? throw new ArgumentException("The time of a bucket needs a key.") : default;

    public override void RequireAccess(AccessCheck access) => access.FileRecords();

    /// <exception cref="StoreException">The bucket did not answer in time; transient.</exception>
    public override ValueTask<WallTime> RouteAsync(KeyspaceRouter router, RequestContext context, CancellationToken cancellationToken) =>
        router.ReadBucketTimeAsync(key, cancellationToken);
}
