using System.Net;
using System.Net.Sockets;
using System.Text.Json;
using OrleansStore.Client.Http;

namespace OrleansStore.Cli.Endpoints;

/// <summary>The result of a readiness check of one endpoint.</summary>
/// <param name="Address">The endpoint.</param>
/// <param name="State">The state of the endpoint.</param>
/// <param name="Reason">The reason why the endpoint is not ready, or null if it is ready.</param>
internal sealed record EndpointProbe(Uri Address, EndpointState State, string? Reason)
{
    private const int MaxReasonLength = 200;

    /// <summary>Whether the endpoint accepted the connection, but the TLS handshake failed.</summary>
    public bool IsTlsFailure { get; private init; }

    /// <summary>The scheme and authority, which name the endpoint in messages.</summary>
    public string Origin => Address.GetLeftPart(UriPartial.Authority);

    /// <summary>Describes the endpoint and its state, without a full stop.</summary>
    public string Describe() => State == EndpointState.Ready ? $"{Origin} is ready" : $"{Origin} {Reason}";

    /// <summary>Probes all endpoints concurrently.</summary>
    public static async Task<IReadOnlyList<EndpointProbe>> ProbeAllAsync(
        IReadOnlyList<Uri> endpoints, TimeSpan timeout, TimeProvider time, ConnectionSecurity security)
    {
        using var client = new HttpMessageInvoker(security.CreateHandler(time));
        using var deadline = new CancellationTokenSource(timeout, time);
        return await Task.WhenAll(endpoints.Select(endpoint => ProbeAsync(client, endpoint, deadline.Token)));
    }

    /// <summary>Describes why a request to an endpoint failed.</summary>
    public static string ReasonOf(Exception exception) => exception switch
    {
        StoreException => $"was not asked: {exception.Message.TrimEnd('.')}",
        OperationCanceledException => "does not answer in time",
        _ when Find<SocketException>(exception) is { } socket => socket.SocketErrorCode switch
        {
            SocketError.ConnectionRefused => "refuses connections",
            SocketError.HostNotFound or SocketError.NoData or SocketError.TryAgain => "has a name that cannot be resolved",
            SocketError.TimedOut => "does not answer in time",
            SocketError.ConnectionReset or SocketError.NotConnected => "closed the connection",
            var other => $"cannot be reached ({other})",
        },
        HttpRequestException { HttpRequestError: HttpRequestError.SecureConnectionError } =>
            "cannot be reached securely: " + (exception.InnerException ?? exception).Message.TrimEnd('.'),
        _ => "closed the connection",
    };

    private static async Task<EndpointProbe> ProbeAsync(HttpMessageInvoker client, Uri endpoint, CancellationToken cancellationToken)
    {
        try
        {
            using var request = new HttpRequestMessage(HttpMethod.Get, new Uri(endpoint, "/health/ready"));
            using var response = await client.SendAsync(request, cancellationToken);
            if (response.StatusCode == HttpStatusCode.OK)
            {
                return new EndpointProbe(endpoint, EndpointState.Ready, null);
            }

            var detail = response.StatusCode == HttpStatusCode.ServiceUnavailable
                ? DetailOf(await response.Content.ReadAsStringAsync(cancellationToken))
                : null;
            return detail is null
                ? new EndpointProbe(endpoint, EndpointState.Foreign, $"answers {(int)response.StatusCode}, so it does not seem to be a store")
                : new EndpointProbe(endpoint, EndpointState.NotReady, $"is not ready: {detail.TrimEnd('.')}");
        }
        catch (Exception e) when (TransportFailure.Is(e) || e is OperationCanceledException or StoreException)
        {
            return new EndpointProbe(endpoint, EndpointState.Unreachable, ReasonOf(e))
            {
                IsTlsFailure = e is HttpRequestException { HttpRequestError: HttpRequestError.SecureConnectionError },
            };
        }
    }

    private static string? DetailOf(string body)
    {
        try
        {
            using var json = JsonDocument.Parse(body);
            var detail = json.RootElement.GetProperty("detail").GetString();
            return detail?.Length > MaxReasonLength ? detail[..MaxReasonLength] : detail;
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException or KeyNotFoundException)
        {
            return null;
        }
    }

    private static T? Find<T>(Exception? exception)
        where T : Exception
    {
        while (exception is not null and not T)
        {
            exception = exception.InnerException;
        }

        return exception as T;
    }
}
