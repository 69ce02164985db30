using System.Net;
using System.Security.Authentication;
using System.Text.Json;
using OrleansStore.Client.Http;
using OrleansStore.Client.Http.Answers;

namespace OrleansStore.Verification.Nemesis;

/// <summary>
/// Checks that datacenters are ready, that none of their replicas has failed, and that they have dropped no message as invalid. The last two need their own
/// check, because the process keeps running and stays ready.
/// </summary>
internal sealed class ReadinessProbe(IReadOnlyList<Uri> endpoints, NemesisClock clock, ClusterSecurity security) : IDisposable
{
    private const int MaxReasonLength = 500;
    private const string OkToStop = "/health/ok-to-stop";

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(1);

    // That check collects fresh positions from all datacenters, and waits up to a second for replicas that are behind.
    private static readonly TimeSpan MaxStopCheckWait = TimeSpan.FromSeconds(10);

    private readonly HttpMessageInvoker _http = new(security.CreateHandler(clock.Provider, MaxWait));

    /// <summary>Waits until every datacenter is ready.</summary>
    /// <param name="bound">The maximum time to wait.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <returns>The datacenters that were still not ready at the timeout, each with its reason. Empty if all are ready.</returns>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    public async Task<IReadOnlyList<string>> AwaitAllAsync(TimeSpan bound, CancellationToken cancellationToken)
    {
        var deadline = clock.Now + bound;
        while (true)
        {
            var reasons = await Task.WhenAll(endpoints.Select(endpoint => FindReasonAsync(endpoint, cancellationToken))).ConfigureAwait(false);
            var missing = endpoints.Zip(reasons).Where(pair => pair.Second is not null).Select(pair => $"{pair.First.Authority} was not ready ({pair.Second})")
                .ToList();
            if (missing.Count == 0 || clock.Now >= deadline)
            {
                return missing;
            }

            await Task.Delay(Interval, clock.Provider, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Waits until a restarted datacenter reports ready and the next one reports that it is safe to stop.</summary>
    /// <param name="started">The index of the restarted datacenter.</param>
    /// <param name="next">The index of the datacenter to stop next.</param>
    /// <param name="bound">The maximum time to wait.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <returns>Null on success. Otherwise, the datacenter that failed its check and the reason it gave.</returns>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    public async Task<string?> AwaitNextStopAsync(int started, int next, TimeSpan bound, CancellationToken cancellationToken)
    {
        var deadline = clock.Now + bound;
        while (true)
        {
            var reason = await ProbeAsync(endpoints[started], "/health/ready", cancellationToken).ConfigureAwait(false) is { } notReady
                ? $"{endpoints[started].Authority} was not ready ({notReady})"
                : await ProbeAsync(endpoints[next], OkToStop, cancellationToken).ConfigureAwait(false) is { } needed
                    ? $"{endpoints[next].Authority} could not be stopped ({needed})"
                    : null;
            if (reason is null || clock.Now >= deadline)
            {
                return reason;
            }

            await Task.Delay(Interval, clock.Provider, cancellationToken).ConfigureAwait(false);
        }
    }

    public void Dispose() => _http.Dispose();

    // Returns null if the datacenter is ready and none of its replicas has failed.
    private async Task<string?> FindReasonAsync(Uri endpoint, CancellationToken cancellationToken) =>
        await ProbeAsync(endpoint, "/health/ready", cancellationToken).ConfigureAwait(false)
            ?? await TryAsync(MaxWait, token => FindStoppedAsync(endpoint, token), cancellationToken).ConfigureAwait(false);

    // Returns null if the health check passes.
    private Task<string?> ProbeAsync(Uri endpoint, string path, CancellationToken cancellationToken) => TryAsync(
        path == OkToStop ? MaxStopCheckWait : MaxWait,
        async token =>
        {
            using var request = new HttpRequestMessage(HttpMethod.Get, new Uri(endpoint, path));
            using var response = await _http.SendAsync(request, token).ConfigureAwait(false);

            // Older releases do not have the ok-to-stop endpoint.
            return response.IsSuccessStatusCode || (response.StatusCode == HttpStatusCode.NotFound && path == OkToStop)
                ? null
                : Shorten(await response.Content.ReadAsStringAsync(token).ConfigureAwait(false));
        },
        cancellationToken);

    private async Task<string?> TryAsync(TimeSpan wait, Func<CancellationToken, Task<string?>> ask, CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(wait, clock.Provider);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            return await ask(either.Token).ConfigureAwait(false);
        }
        catch (Exception e) when (TransportFailure.Is(e) || e is StoreException)
        {
            return e.InnerException is AuthenticationException tls ? tls.Message : e.Message;
        }
        catch (Exception e) when (e is JsonException or KeyNotFoundException or InvalidOperationException)
        {
            return $"its status cannot be read: {e.Message}";
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return $"no answer within {wait.TotalSeconds:0} s";
        }
    }

    private async Task<string?> FindStoppedAsync(Uri endpoint, CancellationToken cancellationToken)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, new Uri(endpoint, "/v1/status"));
        using var response = await _http.SendAsync(request, cancellationToken).ConfigureAwait(false);
        if (await RefusalAnswer.TryReadAsync(response, cancellationToken).ConfigureAwait(false) is { } refusal)
        {
            return refusal.Message;
        }

        var content = await response.Content.ReadAsStreamAsync(cancellationToken).ConfigureAwait(false);
        using var status = await JsonDocument.ParseAsync(content, cancellationToken: cancellationToken).ConfigureAwait(false);
        var stopped = status.RootElement.GetProperty("buckets"u8).EnumerateArray().Where(static bucket => bucket.GetProperty("state"u8).ValueEquals("failed"u8))
            .Select(static bucket => bucket.GetProperty("id"u8).ToString()).ToList();
        return stopped.Count == 0
            ? FindDroppedPayloads(status.RootElement)
            : Shorten($"its replicas of these buckets have stopped unexpectedly: {string.Join(", ", stopped)}");
    }

    // No fault of a run damages a message, so a silo that drops one has found a bug.
    private static string? FindDroppedPayloads(JsonElement status) => status.TryGetProperty("reasons"u8, out var reasons)
        && reasons.ValueKind == JsonValueKind.Array
            ? reasons.EnumerateArray().Where(static reason => reason.GetProperty("code"u8).ValueEquals("payloads-dropped"u8))
                .Select(static reason => Shorten(reason.GetProperty("detail"u8).ToString())).FirstOrDefault()
            : null;

    private static string Shorten(string text) => text.Length <= MaxReasonLength ? text : text[..MaxReasonLength];
}
