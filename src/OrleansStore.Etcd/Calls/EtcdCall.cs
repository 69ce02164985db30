using Grpc.Core;
using Microsoft.AspNetCore.Http;
using OrleansStore.Etcd.Protocol;
using OrleansStore.Service;
using OrleansStore.Service.Access;
using OrleansStore.Service.Fronts;
using OrleansStore.Service.Pipeline;
using OrleansStore.Service.Requests;

namespace OrleansStore.Etcd.Calls;

/// <summary>One call over gRPC or JSON, after its caller has been admitted to the keyspace. Safe for concurrent use.</summary>
/// <param name="front">The state that all calls share.</param>
/// <param name="http">The request.</param>
/// <param name="store">The opened keyspace.</param>
/// <param name="context">The caller, and the timeout of each request to the store.</param>
/// <param name="ended">Is set when the caller has left. For a call that may wait long, it is also set when the server stops.</param>
internal sealed class EtcdCall(FrontState front, HttpContext http, IStoreService store, RequestContext context, CancellationToken ended)
{
    // Patroni leaves a member whose term is below one that it has seen. The datacenters learn a new term at different times, so all report the same one.
    private const ulong HeaderTerm = 1;

    public FrontState Front => front;

    public HttpContext Http => http;

    public IStoreService Store => store;

    public RequestContext Context => context;

    public CancellationToken Ended => ended;

    public ValueTask<T> ExecuteAsync<T>(StoreRequest<T> request) => store.ExecuteAsync(request, context, ended);

    /// <summary>Returns the same call for a step that must be made even if the caller has left.</summary>
    public EtcdCall Detach() => new(front, http, store, context with { Timeout = front.Options.Timeout }, CancellationToken.None);

    public ResponseHeader Header(Revision revision) =>
        new() { ClusterId = front.ClusterId, MemberId = front.MemberId, Revision = Translation.NumberOf(revision), RaftTerm = HeaderTerm };

    /// <summary>Reads the current revision.</summary>
    /// <returns><see cref="Revision.None"/> if the read was not served.</returns>
    public ValueTask<Revision> ReadRevisionAsync(ReadConsistency consistency) => FrontKeyspace.ReadRevisionAsync(store, consistency, context, ended);

    /// <inheritdoc cref="EtcdErrors.Of(StoreException, bool)"/>
    public RpcException ErrorOf(StoreException refusal) => EtcdErrors.Of(refusal, context.Principal is not Caller { Kind: CallerKind.Anonymous });

    /// <summary>Returns the error that ends a stream which cannot be served now.</summary>
    /// <remarks>Go's client gives up after the text "no leader", which it requests with <c>hasleader</c>. After any other text it resumes.</remarks>
    public RpcException Interruption() =>
        front.Stopping.IsCancellationRequested ? EtcdErrors.Stopping()
        : http.Request.Headers["hasleader"] == "true" || http.Request.Headers["Grpc-Metadata-hasleader"] == "true" ? EtcdErrors.NoLeader()
        : EtcdErrors.Of(StatusCode.Unavailable, "etcdserver: this member cannot reach a majority");
}
