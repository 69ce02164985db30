using System.Collections.Concurrent;
using System.Net;
using System.Text.Json;
using OrleansStore.Cli.Endpoints;
using OrleansStore.Client.Http;
using OrleansStore.Client.Http.Answers;
using OrleansStore.Contract;

namespace OrleansStore.Cli.Status;

/// <summary>Queries several datacenters directly, without retries or failover. The requests wake no bucket.</summary>
internal sealed class StatusClient(IReadOnlyList<Uri> endpoints, TimeSpan timeout, TimeProvider time, ConnectionSecurity security, string? keyspace = null)
    : IDisposable
{
    // The answer costs the server several requests to each target, so --watch does not repeat it with every refresh.
    private static readonly TimeSpan BackupsLifetime = TimeSpan.FromSeconds(5);

    private readonly ConcurrentDictionary<Uri, (long Timestamp, IReadOnlyList<BackupStatusEntry> Targets)> _backups = new();
    private readonly HttpClient _client = new(security.CreateHandler(time)) { Timeout = System.Threading.Timeout.InfiniteTimeSpan };

    /// <summary>The reason of an endpoint that refused access in the last round of requests, or null if none did.</summary>
    public StoreException? Refusal { get; private set; }

    /// <summary>Requests the status from all endpoints concurrently.</summary>
    /// <returns>The results, in the order of the endpoints.</returns>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    public async Task<IReadOnlyList<EndpointStatus>> AskAllAsync(CancellationToken cancellationToken)
    {
        var replies = await GetAllAsync<StatusAnswer>(
            keyspace is null ? "/v1/status" : $"/v1/keyspaces/{keyspace}/status", isProbe: false, cancellationToken);
        return [.. replies.Select(static reply => new EndpointStatus(reply.Endpoint, reply.Answer, reply.Problem))];
    }

    /// <summary>As <see cref="AskAllAsync"/>, and adds the reports of all processes and the backup targets from each endpoint that has answered.</summary>
    public async Task<IReadOnlyList<EndpointStatus>> AskWithSilosAsync(CancellationToken cancellationToken)
    {
        var found = await AskAllAsync(cancellationToken);
        using var deadline = new CancellationTokenSource(timeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(deadline.Token, cancellationToken);
        var completed = await Task.WhenAll(found.Select(async each => each.Status is null ? each : await CompleteAsync(each)));
        cancellationToken.ThrowIfCancellationRequested();
        return completed;

        async Task<EndpointStatus> CompleteAsync(EndpointStatus endpoint)
        {
            var backups = GetBackupsAsync(endpoint.Address, either.Token);
            var silos = await GetAsync<SilosAnswer>(endpoint.Address, "/v1/silos", isProbe: false, either.Token);
            return endpoint with { Silos = silos.Answer?.Silos ?? [], Backups = await backups };
        }
    }

    /// <summary>Gets a resource from all endpoints concurrently.</summary>
    /// <param name="path">The path of the resource.</param>
    /// <param name="isProbe">Whether the resource is a probe. A probe also has an answer with status 503.</param>
    /// <param name="cancellationToken">Ends the waiting with <see cref="OperationCanceledException"/>.</param>
    /// <returns>For each endpoint, its answer or the reason why it has none.</returns>
    public async Task<(Uri Endpoint, T? Answer, string? Problem)[]> GetAllAsync<T>(string path, bool isProbe, CancellationToken cancellationToken)
        where T : class
    {
        Refusal = null;
        using var deadline = new CancellationTokenSource(timeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(deadline.Token, cancellationToken);
        var replies = await Task.WhenAll(endpoints.Select(endpoint => GetAsync<T>(endpoint, path, isProbe, either.Token)));
        cancellationToken.ThrowIfCancellationRequested();
        return replies;
    }

    public void Dispose() => _client.Dispose();

    private async Task<IReadOnlyList<BackupStatusEntry>> GetBackupsAsync(Uri endpoint, CancellationToken cancellationToken)
    {
        if (!_backups.TryGetValue(endpoint, out var known) || time.GetElapsedTime(known.Timestamp) >= BackupsLifetime)
        {
            var reply = await GetAsync<BackupStatusAnswer>(endpoint, "/v1/backups/status", isProbe: false, cancellationToken);
            _backups[endpoint] = known = (time.GetTimestamp(), reply.Answer?.Targets ?? []);
        }

        return known.Targets;
    }

    private async Task<(Uri Endpoint, T? Answer, string? Problem)> GetAsync<T>(Uri endpoint, string path, bool isProbe, CancellationToken cancellationToken)
        where T : class
    {
        try
        {
            using var request = new HttpRequestMessage(HttpMethod.Get, new Uri(endpoint, path));
            using var response = await _client.SendAsync(request, cancellationToken);
            if (await RefusalAnswer.TryReadAsync(response, cancellationToken) is { } refusal)
            {
                Refusal = refusal;
                return (endpoint, null, $"refuses access: {refusal.Message.TrimEnd('.')}");
            }

            return (response.StatusCode, isProbe) switch
            {
                (HttpStatusCode.OK, _) or (HttpStatusCode.ServiceUnavailable, true) =>
                    (endpoint, ContractJson.Read<T>(await response.Content.ReadAsByteArrayAsync(cancellationToken)), null),
                (HttpStatusCode.ServiceUnavailable, _) when Problem.TryRead(await response.Content.ReadAsByteArrayAsync(cancellationToken)) is { } problem =>
                    (endpoint, null, $"is unavailable: {problem.Detail.TrimEnd('.')}"),
                _ => (endpoint, null, $"answers {(int)response.StatusCode}, so it does not seem to be a store"),
            };
        }
        catch (JsonException)
        {
            return (endpoint, null, "answers in an unknown format, so it does not seem to be a store");
        }
        catch (Exception e) when (TransportFailure.Is(e) || e is OperationCanceledException or StoreException)
        {
            return (endpoint, null, EndpointProbe.ReasonOf(e));
        }
    }
}
