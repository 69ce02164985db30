using System.Security.Claims;
using OrleansStore.Service.Access;
using OrleansStore.Service.Admission;
using OrleansStore.Service.Work;

namespace OrleansStore.Service.Pipeline;

/// <summary>The entrance of a keyspace for all fronts.</summary>
internal interface IRequestExecutor
{
    /// <summary>Whether writes will soon be refused unless memory is freed.</summary>
    bool IsMemoryScarce => false;

    /// <summary>The access control of this process, with which fronts authenticate their callers; null if the executor has none.</summary>
    AccessControl? Access => null;

    /// <summary>Makes the checks that fronts need besides those of their requests; null if the executor has no access control.</summary>
    AccessGate? Gate => null;

    /// <summary>The admission control of this process; null if the executor has no router.</summary>
    FairGate? Admission => null;

    /// <summary>Runs the steps of wide requests in this process.</summary>
    FanOut FanOut => FanOut.Narrow;

    /// <summary>Returns what the router knows of a bucket, without any IO; null if the executor has no router.</summary>
    RouteHint? FindRoute(BucketId bucket) => null;

    /// <summary>Waits until <see cref="FindRoute"/> knows every bucket count that another datacenter may have told a client.</summary>
    ValueTask RefreshRoutesAsync(CancellationToken cancellationToken) => default;

    /// <summary>Executes a request.</summary>
    /// <exception cref="ArgumentException">An argument of the request or the context is invalid.</exception>
    /// <exception cref="StoreException">The request was refused, for example with <see cref="ErrorCode.Forbidden"/>.</exception>
    ValueTask<TResult> ExecuteAsync<TResult>(StoreRequest<TResult> request, RequestContext context, CancellationToken cancellationToken);

    /// <summary>Opens a watch, as described at <see cref="IStoreService.WatchAsync"/>.</summary>
    IAsyncEnumerable<WatchEvent> StreamAsync(WatchRequest request, ClaimsPrincipal principal, CancellationToken cancellationToken);

    /// <summary>Opens a watch for a caller whose address is known. The timeout of the context only limits the wait for a newer table.</summary>
    IAsyncEnumerable<WatchEvent> StreamAsync(WatchRequest request, RequestContext context, CancellationToken cancellationToken) =>
        StreamAsync(request, context.Principal, cancellationToken);
}
