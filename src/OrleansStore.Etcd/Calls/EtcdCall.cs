using Grpc.Core;
using Microsoft.AspNetCore.Http;
using OrleansStore.Etcd.Protocol;
using OrleansStore.Service;
using OrleansStore.Service.Access;
using OrleansStore.Service.Fronts;
using OrleansStore.Service.Pipeline;

namespace OrleansStore.Etcd.Calls;

/// <summary>One call over gRPC or JSON, after its caller has been admitted to the keyspace. Safe for concurrent use.</summary>
/// <param name="front">The state that all calls share.</param>
/// <param name="exchange">The request, with the opened keyspace.</param>
/// <param name="context">The caller, and the timeout of each request to the store.</param>
/// <param name="ended">Is set when the caller has left. For a call that may wait long, it is also set when the server stops.</param>
internal sealed class EtcdCall(FrontState front, EtcdRequest exchange, RequestContext context, CancellationToken ended)
{
    // Patroni leaves a member whose term is below one that it has seen. The datacenters learn a new term at different times, so all report the same one.
    private const ulong HeaderTerm = 1;

    public FrontState Front => front;

    public EtcdRequest Exchange => exchange;

    public HttpContext Http => exchange.Http;

    public IStoreService Store => exchange.Store;

    public RequestContext Context => context;

    public CancellationToken Ended => ended;

    public ValueTask<T> ExecuteAsync<T>(StoreRequest<T> request) => Store.ExecuteAsync(request, context, ended);

    /// <summary>Returns the same call for a step that must be made even if the caller has left.</summary>
    public EtcdCall Detach() => new(front, exchange, context with { Timeout = front.Options.Timeout }, CancellationToken.None);

    public ResponseHeader Header(Revision revision) =>
        new() { ClusterId = front.ClusterId, MemberId = front.MemberId, Revision = Translation.NumberOf(revision), RaftTerm = HeaderTerm };

    /// <summary>Reads the current revision.</summary>
    /// <returns><see cref="Revision.None"/> if the read was not served.</returns>
    public ValueTask<Revision> ReadRevisionAsync(ReadConsistency consistency) => FrontKeyspace.ReadRevisionAsync(Store, consistency, context, ended);

    /// <summary>Returns the reason of a cancelled watch. Go's client recognizes errors by the text that its gRPC library gives them.</summary>
    public string CancelReasonOf(StoreException refusal)
    {
        var error = EtcdErrors.Of(refusal, context.Principal is not Caller { Kind: CallerKind.Anonymous }, namesLimit: true).Status;
        return $"rpc error: code = {error.StatusCode} desc = {error.Detail}";
    }

    /// <summary>Returns the error that ends a stream which cannot be served now.</summary>
    /// <remarks>Go's client gives up after the text "no leader", which it requests with <c>hasleader</c>. After any other text it resumes.</remarks>
    public RpcException Interruption() =>
        front.Stopping.IsCancellationRequested ? EtcdErrors.Stopping()
        : exchange.RequiresLeader ? EtcdErrors.NoLeader()
        : EtcdErrors.Of(StatusCode.Unavailable, "etcdserver: this member cannot reach a majority");
}
