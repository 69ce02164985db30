using OrleansStore.Files.Contents;
using OrleansStore.Files.Names;
using OrleansStore.Service.Routing.Access;

namespace OrleansStore.Files.Requests;

/// <summary>A request that changes one name under the caller's terms. It needs the right write on the path.</summary>
internal abstract class NameRequest(FileTerms terms) : FileRequest<FileWriteResult>
{
    private readonly RecordAccess _locks = RecordAccess.Of(terms.Locks);

    protected FileTerms Terms => terms;

    /// <summary>The name that the request changes. It is set by the validation.</summary>
    public StoreKey Name { get; private set; }

    /// <summary>The bucket of the name. It is set by the validation.</summary>
    public BucketId Bucket { get; private set; }

    public sealed override void RequireEntry(AccessCheck access)
    {
        base.RequireEntry(access);
        _locks.RequireEntry(access);
    }

    public override void RequireAccess(AccessCheck access)
    {
        access.File(StoreAction.Write, Name);
        _locks.RequireAccess(access);
        if (terms.Lease is { } lease)
        {
            access.Attach(lease);
        }

        if (terms.IdempotencyKey is not null)
        {
            access.OwnId();
        }
    }

    protected sealed override async ValueTask ValidateAsync(FileScope scope, CancellationToken cancellationToken)
    {
        terms.Validate();
        Name = FileLimits.KeyOf(await ResolveAsync(scope, cancellationToken));
        Bucket = scope.Router.BucketOf(Name);
        await _locks.ValidateAsync(scope, cancellationToken);
    }

    /// <summary>Checks the other arguments, and returns the path that the request changes.</summary>
    protected abstract ValueTask<string> ResolveAsync(FileScope scope, CancellationToken cancellationToken);
}
