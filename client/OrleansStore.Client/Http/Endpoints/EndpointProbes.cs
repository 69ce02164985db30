using OrleansStore.Client.Http.Answers;
using OrleansStore.Contract;

namespace OrleansStore.Client.Http.Endpoints;

/// <summary>The background requests that measure and discover endpoints. They report a failure as no result, because regular calls report it anyway.</summary>
internal sealed class EndpointProbes(HttpMessageInvoker invoker)
{
    private const int MaxListBytes = 64 * 1024;

    /// <summary>Calls the liveness route of an endpoint, which responds without doing any work.</summary>
    public async ValueTask<bool> IsAliveAsync(Endpoint endpoint, CancellationToken cancellationToken)
    {
        try
        {
            using var request = new HttpRequestMessage(HttpMethod.Get, endpoint.Address("/health/live"));
            using var response = await invoker.SendAsync(request, cancellationToken).ConfigureAwait(false);
            return response.IsSuccessStatusCode;
        }
        catch (Exception e) when (TransportFailure.Is(e) || e is OperationCanceledException or ObjectDisposedException or StoreException)
        {
            return false;
        }
    }

    /// <summary>Calls the liveness route, and returns the silo that responds; null if it is unreachable or is not a datacenter.</summary>
    public async ValueTask<ProbedSilo?> IdentifyAsync(Endpoint endpoint, CancellationToken cancellationToken)
    {
        try
        {
            using var request = new HttpRequestMessage(HttpMethod.Get, endpoint.Address("/health/live"));
            request.Headers.TryAddWithoutValidation(HintHeaders.Request, "1");
            using var response = await invoker.SendAsync(request, cancellationToken).ConfigureAwait(false);
            return ProbedSilo.Read(response.Headers);
        }
        catch (Exception e) when (TransportFailure.Is(e) || e is OperationCanceledException or ObjectDisposedException or StoreException)
        {
            return null;
        }
    }

    /// <summary>Requests the addresses of the other datacenters from one datacenter.</summary>
    /// <returns>Null if the address is unreachable or is not a datacenter.</returns>
    public async ValueTask<EndpointsAnswer?> ListAsync(Uri address, CancellationToken cancellationToken)
    {
        try
        {
            using var request = new HttpRequestMessage(HttpMethod.Get, new Uri(address, "/v1/endpoints"));
            using var response = await invoker.SendAsync(request, cancellationToken).ConfigureAwait(false);
            return response.IsSuccessStatusCode
                ? ContractJson.TryRead<EndpointsAnswer>(
                    await AnswerBody.ReadOwnedAsync(response.Content, MaxListBytes, cancellationToken).ConfigureAwait(false))
                : null;
        }
        catch (Exception e)
            when (TransportFailure.Is(e) || e is OperationCanceledException or ObjectDisposedException or AnswerTooLongException or StoreException)
        {
            return null;
        }
    }
}
