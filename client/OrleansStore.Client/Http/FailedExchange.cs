using OrleansStore.Client.Http.Endpoints;
using OrleansStore.Client.Http.Requests;
using OrleansStore.Client.Retries;

namespace OrleansStore.Client.Http;

/// <summary>Classifies an attempt that got no response.</summary>
internal static class FailedExchange<TResult>
{
    /// <summary>Classifies a transport exception. It must not be a cancellation by the caller.</summary>
    /// <param name="exception">The exception.</param>
    /// <param name="body">The body of the attempt; null if it has none.</param>
    /// <param name="endpoint">The endpoint of the attempt.</param>
    public static Attempt<TResult> Classify(Exception exception, RequestBody? body, Endpoint endpoint)
    {
        if (IsUnconnected(exception))
        {
            return Attempt<TResult>.NotServed(Blame.Broken, Fault(TransportFailure.DescribeUnreachable(endpoint.Origin, exception), exception));
        }

        if (body is { HasLeft: false })
        {
            return Attempt<TResult>.NotServed(Blame.Slow, Fault($"Connecting to {endpoint.Origin} timed out.", exception));
        }

        return exception is OperationCanceledException
            ? Attempt<TResult>.Lost(Blame.Slow, Fault($"{endpoint.Origin} did not answer in time.", exception))
            : Attempt<TResult>.Lost(Blame.Broken, Fault($"The connection to {endpoint.Origin} broke.", exception));
    }

    // Without a connection, the request provably was not sent.
    private static bool IsUnconnected(Exception exception) => exception switch
    {
        HttpRequestException
        {
            HttpRequestError: HttpRequestError.ConnectionError or HttpRequestError.NameResolutionError or HttpRequestError.SecureConnectionError
        } => true,

        // The handler reports a connection that took longer than its ConnectTimeout like this; an attempt that took too long has no such cause.
        OperationCanceledException { InnerException: TimeoutException } => true,
        _ => false,
    };

    private static StoreException Fault(string message, Exception cause) => new(ErrorCode.Unavailable, message, isTransient: true, cause);
}
