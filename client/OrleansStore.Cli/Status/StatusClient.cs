using System.Net;
using System.Net.Http.Json;
using System.Text.Json;
using OrleansStore.Cli.Endpoints;
using OrleansStore.Client.Http;

namespace OrleansStore.Cli.Status;

/// <summary>Requests the status of the store from endpoints. The request wakes no bucket.</summary>
internal sealed class StatusClient(IReadOnlyList<Uri> endpoints, TimeSpan timeout, TimeProvider time, ProxyAccess proxy, string? keyspace = null) : IDisposable
{
    private readonly HttpClient _client = new(EndpointProbe.CreateHandler(proxy)) { Timeout = System.Threading.Timeout.InfiniteTimeSpan };

    /// <summary>Queries all endpoints concurrently.</summary>
    /// <returns>The results, in the order of the endpoints.</returns>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    public async Task<IReadOnlyList<EndpointStatus>> AskAllAsync(CancellationToken cancellationToken)
    {
        using var patience = new CancellationTokenSource(timeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(patience.Token, cancellationToken);
        var answers = await Task.WhenAll(endpoints.Select(endpoint => AskAsync(endpoint, either.Token)));
        cancellationToken.ThrowIfCancellationRequested();
        return answers;
    }

    public void Dispose() => _client.Dispose();

    private async Task<EndpointStatus> AskAsync(Uri endpoint, CancellationToken cancellationToken)
    {
        try
        {
            using var request = new HttpRequestMessage(HttpMethod.Get, new Uri(endpoint, keyspace is null ? "/v1/status" : $"/v1/keyspaces/{keyspace}/status"));
            proxy.AddTo(request.Headers);
            using var response = await _client.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, cancellationToken);
            return response.StatusCode == HttpStatusCode.OK
                && await response.Content.ReadFromJsonAsync(StatusJson.Default.DatacenterStatus, cancellationToken) is { } status
                ? new EndpointStatus(endpoint, status, null)
                : new EndpointStatus(endpoint, null, $"answers {(int)response.StatusCode}, as no store does");
        }
        catch (JsonException)
        {
            return new EndpointStatus(endpoint, null, "answers something that is no status of a store");
        }
        catch (Exception e) when (TransportFailure.Is(e) || e is OperationCanceledException)
        {
            return new EndpointStatus(endpoint, null, EndpointProbe.ReasonOf(e));
        }
    }
}
