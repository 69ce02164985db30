using OrleansStore.Contract;
using OrleansStore.Http.Bodies;
using OrleansStore.Http.Problems;
using OrleansStore.Http.Targets;
using OrleansStore.Service.Pipeline;

namespace OrleansStore.Http;

/// <summary>The steps that most handlers share: reading the input of a request, and executing it in the store.</summary>
/// <remarks>Invalid input throws <see cref="ProblemException"/> or <see cref="MalformedJsonException"/>, which the facade turns into a response.</remarks>
internal static class ExchangeRequests
{
    /// <summary>Reads the query, which may have only the given parameters.</summary>
    public static QueryParameters ReadQuery(this Exchange exchange, params ReadOnlySpan<string> names) =>
        QueryParameters.TryRead(exchange.Target.Query, names, out var parameters, out var problem) ? parameters : throw new ProblemException(problem);

    /// <summary>Reads the body of a request that takes no query parameters.</summary>
    /// <param name="exchange">The request.</param>
    /// <param name="maxBytes">The longest body allowed.</param>
    /// <param name="hasIdentity">Whether the request may have an id, which is then read into <see cref="Exchange.Identity"/>.</param>
    public static ValueTask<byte[]> ReadBodyAsync(this Exchange exchange, int maxBytes, bool hasIdentity = false)
    {
        exchange.ReadQuery();
        return exchange.ReadContentAsync(maxBytes, hasIdentity);
    }

    /// <summary>Like <see cref="ReadBodyAsync"/>, for a request whose query was read already.</summary>
    public static async ValueTask<byte[]> ReadContentAsync(this Exchange exchange, int maxBytes, bool hasIdentity = false)
    {
        ProblemException.ThrowIfAny(RequestHeaders.RefuseEncodings(exchange) ?? (hasIdentity ? RequestHeaders.ReadIdentity(exchange) : null));
        var body = await BodyReader.ReadAsync(exchange, maxBytes);
        return body.Problem is null ? body.Bytes : throw new ProblemException(body.Problem);
    }

    /// <summary>Takes an admission slot and executes a request in the keyspace of the exchange.</summary>
    public static ValueTask<TResult> ExecuteAsync<TResult>(this Exchange exchange, StoreRequest<TResult> request, bool isWrite)
    {
        exchange.StoreRequest = request;
        return exchange.Store.ExecuteAsync(request, exchange.Enter(isWrite), exchange.Http.RequestAborted);
    }

    /// <summary>Executes an idempotent administrative request. It takes no admission slot, so it works while the store is overloaded.</summary>
    public static ValueTask<TResult> AdministerAsync<TResult>(this Exchange exchange, StoreRequest<TResult> request) =>
        exchange.Store.ExecuteAsync(request, exchange.Context, exchange.Http.RequestAborted);
}
