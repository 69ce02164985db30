using OrleansStore.Http.Problems;
using OrleansStore.Service.Pipeline;
using OrleansStore.Service.Requests;

namespace OrleansStore.Http.Replies;

/// <summary>The steps that the handlers of locks and leases share.</summary>
internal static class CoordinationReplies
{
    /// <summary>Executes a request, and sets the bucket and the request id of the response.</summary>
    public static async ValueTask<CoordinationReply<T>> CoordinateAsync<T>(this Exchange exchange, StoreRequest<CoordinationReply<T>> request, bool isWrite)
    {
        var reply = await exchange.ExecuteAsync(request, isWrite);
        exchange.Identify(reply.Bucket, reply.RequestId);
        return reply;
    }

    /// <summary>Answers a request that did not succeed.</summary>
    /// <param name="exchange">The request.</param>
    /// <param name="reply">The reply of the store.</param>
    /// <param name="refusal">The problem if the store served the request and refused it; null to describe the result of its last step.</param>
    public static Task RefuseAsync<T>(this Exchange exchange, CoordinationReply<T> reply, Problem? refusal = null) => Reply.ProblemAsync(
        exchange,
        reply.Status != CoordinationStatus.Failed && refusal is not null ? refusal
        : reply.Write is { } write ? ProblemDetails.Of(write, exchange.Store.Shortage)
        : ProblemDetails.Of(reply.Read!.Status, reply.Read.RetryAfter));
}
