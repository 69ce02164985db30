using OrleansStore.Service.Access;
using OrleansStore.Service.Admission;
using OrleansStore.Service.Availability;
using OrleansStore.Service.Pipeline;
using OrleansStore.Service.Work;

namespace OrleansStore.Service;

/// <summary>The store as one datacenter serves it, and the one entrance for the requests of all fronts. Any datacenter serves any key.</summary>
/// <remarks>An application passes it to the HTTP API, and reads and writes through a client. It cannot implement it. Safe for concurrent use.</remarks>
public interface IStoreService
{
    /// <summary>The name of the datacenter that answers.</summary>
    string Datacenter { get; }

    /// <summary>The reason why the store cannot serve requests; null if it can. Wakes no bucket.</summary>
    string? NotReadyReason { get; }

    /// <summary>Whether this datacenter should receive requests, with all reasons and warnings. Wakes no bucket.</summary>
    Readiness Readiness { get; }

    /// <summary>
    /// Describes the resource that this datacenter lacks for writes, such as disk space; null if there is none. The datacenter still serves requests. Wakes no
    /// bucket.
    /// </summary>
    string? Shortage { get; }

    /// <summary>Whether writes will soon be refused unless memory is freed.</summary>
    internal bool IsMemoryScarce { get; }

    /// <summary>The access control of this process, with which fronts authenticate their callers. Only a test double has none.</summary>
    internal AccessControl? Access { get; }

    /// <summary>Makes the checks that fronts need besides those of their requests. Only a test double has none.</summary>
    internal AccessGate? Gate { get; }

    /// <summary>The admission control of this process. Only a test double has none.</summary>
    internal FairGate? Admission { get; }

    /// <summary>Runs the steps of wide requests in this process.</summary>
    internal FanOut FanOut { get; }

    /// <summary>Executes a request. Expected outcomes are part of its result.</summary>
    /// <param name="request">The operation and its arguments.</param>
    /// <param name="context">The deadline and the caller. A principal that the store did not authenticate is anonymous.</param>
    /// <param name="cancellationToken">Ends the waiting. A write in flight may still be applied.</param>
    /// <exception cref="ArgumentException">An argument of the request or the context is invalid.</exception>
    /// <exception cref="StoreException">The request was refused, for example with <see cref="ErrorCode.Forbidden"/>.</exception>
    internal ValueTask<TResult> ExecuteAsync<TResult>(StoreRequest<TResult> request, RequestContext context, CancellationToken cancellationToken);

    /// <summary>
    /// Watches a key, or a range over all buckets. Changes are read from the history of nearby replicas, so watches add no load to the leaders.
    /// </summary>
    /// <remarks>
    /// <para>The first event is <see cref="WatchEventKind.Open"/>. Every change that is acknowledged after it, through any datacenter, is delivered. The
    /// changes of a bucket arrive in order and exactly once, with one event for each revision. A watch never misses changes silently: it ends with
    /// <see cref="WatchEventKind.Compacted"/> or <see cref="WatchEventKind.Unavailable"/> instead. It can resume from any token through any datacenter.</para>
    /// <para>A token from before a restore, or from a deleted keyspace, gets <see cref="WatchEventKind.Compacted"/>. If the keyspace is deleted during the
    /// watch, the enumeration throws <see cref="StoreException"/> with <see cref="ErrorCode.KeyspaceNotFound"/>.</para>
    /// <para>Before the first event, the enumeration can throw <see cref="StoreException"/> with <see cref="ErrorCode.BadRequest"/> if the token is invalid or
    /// belongs to another store or watch, with <see cref="ErrorCode.Throttled"/> if there are too many watches, and with <see cref="ErrorCode.Unavailable"/> if
    /// this datacenter cannot prove now that it is up to date.</para>
    /// </remarks>
    /// <param name="request">The keys to watch, and the options.</param>
    /// <param name="context">The caller. Its timeout only limits the wait for a newer table of users.</param>
    /// <param name="cancellationToken">Ends the watch.</param>
    internal IAsyncEnumerable<WatchEvent> WatchAsync(WatchRequest request, RequestContext context, CancellationToken cancellationToken);

    /// <summary>Opens a keyspace. Requests through the returned service go to that keyspace. Store-wide operations behave the same in every keyspace.</summary>
    /// <param name="name">The name of the keyspace; <c>default</c> names the default keyspace.</param>
    /// <param name="cancellationToken">Ends the waiting.</param>
    /// <returns>A lightweight service that is valid until the keyspace is deleted. Do not dispose of it.</returns>
    /// <exception cref="StoreException">
    /// <see cref="ErrorCode.KeyspaceNotFound"/>: no datacenter knows it; <see cref="ErrorCode.KeyspaceDeleting"/>; or <see cref="ErrorCode.Unavailable"/>: too
    /// few have answered to know.
    /// </exception>
    internal ValueTask<IStoreService> OpenKeyspaceAsync(string name, CancellationToken cancellationToken);

    /// <summary>Returns what the router knows of a bucket, without any IO. Only a test double returns null.</summary>
    internal RouteHint? FindRoute(BucketId bucket);

    /// <summary>Waits until <see cref="FindRoute"/> knows every bucket count that another datacenter may have told a client.</summary>
    internal ValueTask RefreshRoutesAsync(CancellationToken cancellationToken);

    /// <summary>Publishes the client address of this datacenter. Does nothing if the store already has it.</summary>
    /// <param name="address">Scheme, host and port.</param>
    /// <param name="cancellationToken">Ends the waiting.</param>
    /// <returns>False if the address could not be stored now.</returns>
    ValueTask<bool> AnnounceAsync(Uri address, CancellationToken cancellationToken);

    /// <summary>
    /// Marks this datacenter as about to stop, so that no other datacenter is advised that it may stop too. It keeps serving requests until it stops.
    /// </summary>
    void PrepareToStop();
}
