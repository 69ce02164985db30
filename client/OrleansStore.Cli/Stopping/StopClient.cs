using System.Net;
using System.Net.Http.Json;
using System.Text.Json;
using OrleansStore.Cli.Endpoints;
using OrleansStore.Client.Http;

namespace OrleansStore.Cli.Stopping;

/// <summary>Asks datacenters whether they may be stopped.</summary>
internal static class StopClient
{
    /// <summary>Queries all endpoints concurrently.</summary>
    /// <param name="endpoints">Their addresses.</param>
    /// <param name="timeout">How long to wait.</param>
    /// <param name="time">The clock.</param>
    /// <param name="proxy">The headers and certificates for a proxy in front of them.</param>
    /// <param name="cancellationToken">Ends the waiting with <see cref="OperationCanceledException"/>.</param>
    /// <returns>For each endpoint its answer, or why there is none.</returns>
    public static async Task<IReadOnlyList<(Uri Endpoint, StopAnswer? Answer, string? Problem)>> AskAllAsync(
        IReadOnlyList<Uri> endpoints, TimeSpan timeout, TimeProvider time, ProxyAccess proxy, CancellationToken cancellationToken)
    {
        using var client = new HttpClient(EndpointProbe.CreateHandler(proxy)) { Timeout = Timeout.InfiniteTimeSpan };
        proxy.AddTo(client.DefaultRequestHeaders);
        using var patience = new CancellationTokenSource(timeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(patience.Token, cancellationToken);
        var answers = await Task.WhenAll(endpoints.Select(endpoint => AskAsync(client, endpoint, either.Token)));
        cancellationToken.ThrowIfCancellationRequested();
        return answers;
    }

    private static async Task<(Uri Endpoint, StopAnswer? Answer, string? Problem)> AskAsync(
        HttpClient client, Uri endpoint, CancellationToken cancellationToken)
    {
        try
        {
            using var response = await client.GetAsync(new Uri(endpoint, "/health/ok-to-stop"), cancellationToken);
            return response.StatusCode is HttpStatusCode.OK or HttpStatusCode.ServiceUnavailable
                && await response.Content.ReadFromJsonAsync(StopJson.Default.StopAnswer, cancellationToken) is { } answer
                ? (endpoint, answer, null)
                : (endpoint, null, response.StatusCode == HttpStatusCode.NotFound
                    ? "runs an older release, which does not tell"
                    : $"answers {(int)response.StatusCode}, as no store does");
        }
        catch (JsonException)
        {
            return (endpoint, null, "answers something that is no word of a store");
        }
        catch (Exception e) when (TransportFailure.Is(e) || e is OperationCanceledException)
        {
            return (endpoint, null, EndpointProbe.ReasonOf(e));
        }
    }
}
