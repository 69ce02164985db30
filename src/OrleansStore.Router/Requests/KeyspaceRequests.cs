using System.Collections.Immutable;
using OrleansStore.Service.Pipeline;
using OrleansStore.Service.Routing.Access;
using OrleansStore.Service.Routing.Keyspaces;
using OrleansStore.Service.Routing.Writes;
using OrleansStore.Service.Status;

namespace OrleansStore.Service.Requests;

/// <summary>Lists all keyspaces.</summary>
internal sealed class ListKeyspacesRequest : StoreRequest<ImmutableArray<KeyspaceStatus>>
{
    public override string OperationName => "list-keyspaces";

    public override void RequireAccess(AccessCheck access) => access.Monitor();

    public override ValueTask<ImmutableArray<KeyspaceStatus>> RouteAsync(KeyspaceRouter router, RequestContext context, CancellationToken cancellationToken) =>
        router.Directory.ListAsync(cancellationToken);
}

/// <summary>Returns the size of the keyspace in which it is executed.</summary>
internal sealed class KeyspaceUsageRequest : StoreRequest<KeyspaceUsage>
{
    public override string OperationName => "keyspace-usage";

    public override void RequireAccess(AccessCheck access) => access.Monitor();

    public override ValueTask<KeyspaceUsage> RouteAsync(KeyspaceRouter router, RequestContext context, CancellationToken cancellationToken) =>
        router.Statistics.GetUsageAsync(cancellationToken);
}

/// <summary>Creates or changes a keyspace.</summary>
/// <remarks>
/// Nothing was changed after <see cref="ErrorCode.BadRequest"/>, <see cref="ErrorCode.KeyspaceDiffers"/>, <see cref="ErrorCode.KeyspaceDeleting"/> and
/// <see cref="ErrorCode.PreconditionFailed"/>. <see cref="ErrorCode.OutcomeUnknown"/> means that too few datacenters responded.
/// </remarks>
internal sealed class PutKeyspaceRequest(KeyspaceWish spec) : StoreRequest<KeyspaceStatus>
{
    public KeyspaceWish Spec { get; } = spec ?? throw new ArgumentNullException(nameof(spec));

    public override string OperationName => "put-keyspace";

    public override string ChangeDescription => ChangeTexts.Of(Spec);

    public override void RequireAccess(AccessCheck access) => access.Operate();

    public override ValueTask<KeyspaceStatus> RouteAsync(KeyspaceRouter router, RequestContext context, CancellationToken cancellationToken) =>
        router.Status.PutKeyspaceAsync(Spec, cancellationToken);
}

/// <summary>Deletes a keyspace, or abandons it without contacting its buckets. The result is always true.</summary>
internal sealed class DeleteKeyspaceRequest(string name, bool abandons) : StoreRequest<bool>
{
    public string Name { get; } = name ?? throw new ArgumentNullException(nameof(name));

    public bool Abandons => abandons;

    public override string OperationName => "delete-keyspace";

    /// <summary>Whether it may have directories with object lock. That needs the right admin.</summary>
    public bool DestroysLockedFiles { get; init; }

    public override string ChangeDescription => $"keyspace {Name}: {(abandons ? "abandon" : "delete")}{(DestroysLockedFiles ? ", with locked files" : "")}";

    public override void RequireAccess(AccessCheck access)
    {
        access.Operate();
        if (DestroysLockedFiles)
        {
            access.Admin();
        }
    }

    public override async ValueTask<bool> RouteAsync(KeyspaceRouter router, RequestContext context, CancellationToken cancellationToken)
    {
        await (abandons
            ? router.Status.DeleteKeyspaceAsync(Name, DestroysLockedFiles, cancellationToken)
            : router.Directory.DeleteAsync(Name, DestroysLockedFiles, cancellationToken));
        return true;
    }
}

/// <summary>Advances the revisions of a page of buckets of the keyspace in which it is executed.</summary>
internal sealed class AdvanceRevisionsRequest(int firstBucket) : StoreRequest<(Revision Lowest, int? Next)>
{
    public int FirstBucket => firstBucket;

    public override string OperationName => "advance-revisions";

    public override string ChangeDescription => $"advance the revisions from bucket {firstBucket}";

    public override void RequireAccess(AccessCheck access) => access.Operate();

    public override ValueTask<(Revision Lowest, int? Next)> RouteAsync(KeyspaceRouter router, RequestContext context, CancellationToken cancellationToken) =>
        new RevisionAdvancer(router.BucketWriter).AdvanceAsync(router.Routes, firstBucket, cancellationToken);
}
