using System.Net;
using System.Net.Http.Json;
using System.Text.Json;
using OrleansStore.Client.Http;

namespace OrleansStore.Verification.Nemesis.Processes;

/// <summary>Changes the datacenters of a store over HTTP, as an operator does.</summary>
internal sealed class TopologyAdmin(TimeProvider time, ClusterSecurity security) : IDisposable
{
    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(20);

    // Created on first use, because the certificates are made when the first process starts.
    private HttpClient? _client;

    /// <summary>Reads the topology and the progress of the bucket moves.</summary>
    public Task<TopologyAnswer> ReadAsync(IPEndPoint datacenter, CancellationToken cancellationToken) =>
        SendAsync(HttpMethod.Get, $"{security.Scheme}://{datacenter}/v1/topology", cancellationToken);

    /// <summary>Requests a topology change.</summary>
    /// <param name="datacenter">The datacenter to send the request to.</param>
    /// <param name="change">Name and action, with a query: <c>dc4/add?address=…</c>.</param>
    /// <param name="cancellationToken">Cancels the request.</param>
    public Task<TopologyAnswer> ChangeAsync(IPEndPoint datacenter, string change, CancellationToken cancellationToken) =>
        SendAsync(HttpMethod.Post, $"{security.Scheme}://{datacenter}/v1/datacenters/{change}", cancellationToken);

    public void Dispose() => _client?.Dispose();

    /// <returns>The response. <see cref="TopologyAnswer.Detail"/> is set if the request was rejected or failed.</returns>
    private async Task<TopologyAnswer> SendAsync(HttpMethod method, string address, CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(AnswerTimeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            _client ??= new HttpClient(security.CreateHandler(time)) { Timeout = Timeout.InfiniteTimeSpan };
            using var request = new HttpRequestMessage(method, address);
            using var response = await _client.SendAsync(request, either.Token).ConfigureAwait(false);
            var answer = await response.Content.ReadFromJsonAsync<TopologyAnswer>(JsonSerializerOptions.Web, either.Token).ConfigureAwait(false);
            return answer is null || (!response.IsSuccessStatusCode && answer.Detail is null)
                ? new TopologyAnswer { Detail = $"the answer was {response.StatusCode}" }
                : answer;
        }
        catch (Exception reason)
            when (!cancellationToken.IsCancellationRequested && (TransportFailure.Is(reason) || reason is JsonException or OperationCanceledException))
        {
            return new TopologyAnswer { Detail = reason.Message };
        }
    }
}
