using System.Net;
using System.Text.Json;
using OrleansStore.Client.Http;

namespace OrleansStore.Verification.Nemesis;

/// <summary>Asks datacenters whether they are ready, and whether all of their replicas are alive: one that has stopped by itself does not end its process, and others serve in its place.</summary>
internal sealed class ReadinessProbe(IReadOnlyList<Uri> endpoints, NemesisClock clock) : IDisposable
{
    private const int MaxReasonLength = 500;
    private const string OkToStop = "/health/ok-to-stop";

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(1);

    private readonly HttpMessageInvoker _http = new(new SocketsHttpHandler { AllowAutoRedirect = false, UseProxy = false, ConnectTimeout = Patience });

    /// <summary>Waits until every datacenter is ready.</summary>
    /// <param name="bound">How long, at most.</param>
    /// <param name="cancellationToken">Ends the waiting.</param>
    /// <returns>The datacenters that were not when the bound was reached, each with the reason it gave; empty if all are.</returns>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    public async Task<IReadOnlyList<string>> AwaitAllAsync(TimeSpan bound, CancellationToken cancellationToken)
    {
        var deadline = clock.Now + bound;
        while (true)
        {
            var reasons = await Task.WhenAll(endpoints.Select(endpoint => FindReasonAsync(endpoint, cancellationToken))).ConfigureAwait(false);
            var missing = endpoints.Zip(reasons).Where(pair => pair.Second is not null).Select(pair => $"{pair.First.Authority} was not ready ({pair.Second})").ToList();
            if (missing.Count == 0 || clock.Now >= deadline)
            {
                return missing;
            }

            await Task.Delay(Interval, clock.Provider, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Waits until a datacenter that was started says that it is ready, and another one that it may be stopped.</summary>
    /// <param name="started">The place of the one that was started.</param>
    /// <param name="next">The place of the one that is to be stopped next.</param>
    /// <param name="bound">How long, at most.</param>
    /// <param name="cancellationToken">Ends the waiting.</param>
    /// <returns>Null when both said so; else who did not, with the reason it gave.</returns>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    public async Task<string?> AwaitNextStopAsync(int started, int next, TimeSpan bound, CancellationToken cancellationToken)
    {
        var deadline = clock.Now + bound;
        while (true)
        {
            var reason = await AskAsync(endpoints[started], "/health/ready", cancellationToken).ConfigureAwait(false) is { } notReady ? $"{endpoints[started].Authority} was not ready ({notReady})"
                : await AskAsync(endpoints[next], OkToStop, cancellationToken).ConfigureAwait(false) is { } needed ? $"{endpoints[next].Authority} could not be stopped ({needed})"
                : null;
            if (reason is null || clock.Now >= deadline)
            {
                return reason;
            }

            await Task.Delay(Interval, clock.Provider, cancellationToken).ConfigureAwait(false);
        }
    }

    public void Dispose() => _http.Dispose();

    // Null where it is ready, and all of its replicas are alive.
    private async Task<string?> FindReasonAsync(Uri endpoint, CancellationToken cancellationToken) =>
        await AskAsync(endpoint, "/health/ready", cancellationToken).ConfigureAwait(false) ?? await TryAsync(token => FindStoppedAsync(endpoint, token), cancellationToken).ConfigureAwait(false);

    // Null where the answer is yes.
    private Task<string?> AskAsync(Uri endpoint, string path, CancellationToken cancellationToken) => TryAsync(
        async token =>
        {
            using var request = new HttpRequestMessage(HttpMethod.Get, new Uri(endpoint, path));
            using var response = await _http.SendAsync(request, token).ConfigureAwait(false);

            // Releases before the one that tells whether a datacenter may be stopped do not know the question.
            return response.IsSuccessStatusCode || (response.StatusCode == HttpStatusCode.NotFound && path == OkToStop) ? null : Shorten(await response.Content.ReadAsStringAsync(token).ConfigureAwait(false));
        },
        cancellationToken);

    private async Task<string?> TryAsync(Func<CancellationToken, Task<string?>> ask, CancellationToken cancellationToken)
    {
        using var patience = new CancellationTokenSource(Patience, clock.Provider);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(patience.Token, cancellationToken);
        try
        {
            return await ask(either.Token).ConfigureAwait(false);
        }
        catch (Exception e) when (TransportFailure.Is(e))
        {
            return e.Message;
        }
        catch (Exception e) when (e is JsonException or KeyNotFoundException or InvalidOperationException)
        {
            return $"its status cannot be read: {e.Message}";
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return $"no answer within {Patience.TotalSeconds:0} s";
        }
    }

    private async Task<string?> FindStoppedAsync(Uri endpoint, CancellationToken cancellationToken)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, new Uri(endpoint, "/v1/status"));
        using var response = await _http.SendAsync(request, cancellationToken).ConfigureAwait(false);
        var content = await response.Content.ReadAsStreamAsync(cancellationToken).ConfigureAwait(false);
        using var status = await JsonDocument.ParseAsync(content, cancellationToken: cancellationToken).ConfigureAwait(false);
        var stopped = status.RootElement.GetProperty("buckets"u8).EnumerateArray().Where(static bucket => bucket.GetProperty("state"u8).ValueEquals("failed"u8))
            .Select(static bucket => bucket.GetProperty("id"u8).ToString()).ToList();
        return stopped.Count == 0 ? null : Shorten($"its replicas of these buckets have stopped by themselves: {string.Join(", ", stopped)}");
    }

    private static string Shorten(string text) => text.Length <= MaxReasonLength ? text : text[..MaxReasonLength];
}
