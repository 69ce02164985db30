using OrleansStore.Service.Routing.Keyspaces;

namespace OrleansStore.Service.Pipeline;

/// <summary>One call of an operation of the store. An instance is executed once.</summary>
/// <remarks>The methods are in the order in which <see cref="RequestPipeline"/> calls them. A front only creates a request and executes it.</remarks>
/// <typeparam name="TResult">The result. Expected outcomes are part of it; a refusal is a <see cref="StoreException"/>.</typeparam>
internal abstract class StoreRequest<TResult> : GuardedRequest
{
    /// <summary>The value of the label <c>operation</c> in metrics; null if the steps of the request are counted instead.</summary>
    public abstract string? OperationName { get; }

    public override string AuditName => OperationName!;

    /// <summary>Describes an administrative change for the audit log, without values or secrets; null for other requests. Read when it has ended.</summary>
    public virtual string? ChangeDescription => null;

    /// <summary>Whether the request uses the records, files, locks or leases of its keyspace. Callers cannot do that during a restore.</summary>
    public virtual bool UsesRecords => false;

    /// <summary>Whether the work goes on, and keeps its slot, after the caller has stopped waiting.</summary>
    public virtual bool OutlivesCaller => false;

    /// <summary>Whether the request may wait beyond its timeout. It is then cancelled if its caller loses the right to it.</summary>
    public virtual bool MayWaitLong => false;

    /// <summary>Whether the request may wait for a lock, and so counts against the limit of watches.</summary>
    public virtual bool IsLockWaiter => false;

    /// <summary>Checks the arguments, and resolves what they refer to. It changes nothing in the store.</summary>
    public virtual ValueTask ValidateAsync(KeyspaceRouter router, RequestContext context, CancellationToken cancellationToken) => default;

    /// <summary>Refuses a request that <see cref="UsesRecords"/> if one of its keyspaces is being restored.</summary>
    public virtual void RequireOpen(KeyspaceRouter router) => router.RequireOpen();

    /// <summary>Performs the request.</summary>
    public abstract ValueTask<TResult> RouteAsync(KeyspaceRouter router, RequestContext context, CancellationToken cancellationToken);

    /// <summary>Returns a result without the parts that the caller may not see, if that is known only from the result.</summary>
    public virtual TResult Mask(TResult result, KeyspaceRouter router, in RequestContext context) => result;

    /// <summary>Returns the value of the label <c>status</c> in metrics.</summary>
    public virtual string StatusOf(TResult result) => "Completed";

    /// <summary>Returns the size of the value that a read of one key has found.</summary>
    public virtual int ReadBytesOf(TResult result) => 0;

    /// <summary>Returns the error for the audit log if the result says that an administrative change was not made.</summary>
    public virtual ErrorCode? ErrorOf(TResult result) => null;
}
