using OrleansStore.Service.Routing.Access;

namespace OrleansStore.Files.Requests;

/// <summary>A read that a front can make for a caller without rights.</summary>
internal abstract class PublishableRequest<TResult> : FileRequest<TResult>
{
    /// <summary>Whether no right is needed. A front sets it only for files that an operator lets it publish, or if it keeps the result to itself.</summary>
    public bool IsPublic { get; init; }

    public sealed override void RequireEntry(AccessCheck access)
    {
        if (!IsPublic)
        {
            base.RequireEntry(access);
        }
    }

    public sealed override void RequireAccess(AccessCheck access)
    {
        if (!IsPublic)
        {
            RequireRead(access);
        }
    }

    protected abstract void RequireRead(AccessCheck access);
}
