using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Grpc.Core;
using Grpc.Health.V1;
using Grpc.Net.Client;
using OrleansStore.Discovery.Model;

namespace OrleansStore.Discovery.Checks;

/// <summary>Runs single HTTP, TCP and gRPC probes. Safe for concurrent use.</summary>
internal sealed class Prober(AllowedNetworks networks, TimeProvider time) : IDisposable
{
    private const int MaxConcurrentProbes = 512;
    private const int MaxRedirects = 10;

    private static readonly TimeSpan DefaultTimeout = TimeSpan.FromSeconds(10);

    private readonly SemaphoreSlim _slots = new(MaxConcurrentProbes);

    /// <summary>Returns the result of one probe. A failure is a result, and only cancellation throws.</summary>
    public async Task<(CheckStatus Status, string Output)> ProbeAsync(HealthCheck check, CancellationToken cancellationToken)
    {
        var target = RegistrationRules.TargetOf(check);
        var limit = check.Timeout > TimeSpan.Zero ? check.Timeout : DefaultTimeout;

        // The output can be read by more callers than the definition, so it omits the credentials and the query of a URL.
        var subject = check.Kind == CheckKind.Tcp ? $"TCP connect {check.Target}"
            : check.Kind == CheckKind.Grpc ? $"gRPC check {check.Target}"
            : $"HTTP {MethodOf(check)} {target.GetComponents(UriComponents.SchemeAndServer | UriComponents.Path, UriFormat.UriEscaped)}";
        await _slots.WaitAsync(cancellationToken);
        using var timeout = new CancellationTokenSource(limit, time);
        using var end = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            var (status, detail) = await (check.Kind switch
            {
                CheckKind.Tcp => ConnectAsync(check, target, end.Token),
                CheckKind.Grpc => CallAsync(check, target, end.Token),
                _ => RequestAsync(check, target, end.Token),
            });
            return (status, RegistrationRules.Shorten($"{subject}: {detail}"));
        }
        catch (Exception failure) when (!cancellationToken.IsCancellationRequested)
        {
            // The other side chooses the response and the redirects, and with them the type of the exception.
            var detail = timeout.IsCancellationRequested ? $"no answer within {limit.TotalMilliseconds:F0} ms" : failure.GetBaseException().Message;
            return (CheckStatus.Critical, RegistrationRules.Shorten($"{subject}: {detail}"));
        }
        finally
        {
            _slots.Release();
        }
    }

    public void Dispose() => _slots.Dispose();

    private static HttpMethod MethodOf(HealthCheck check) => check.Method.Length == 0 ? HttpMethod.Get : HttpMethod.Parse(check.Method);

    private static HttpRequestMessage CreateRequest(HealthCheck check, Uri url)
    {
        var request = new HttpRequestMessage(MethodOf(check), url);
        request.Content = check.Body.Length == 0 ? null : new ByteArrayContent(Encoding.UTF8.GetBytes(check.Body));
        request.Headers.ConnectionClose = true;
        foreach (var (name, values) in check.Headers)
        {
            _ = request.Headers.TryAddWithoutValidation(name, values) || request.Content?.Headers.TryAddWithoutValidation(name, values) == true;
        }

        if (!request.Headers.Contains("User-Agent"))
        {
            request.Headers.TryAddWithoutValidation("User-Agent", "OrleansStore Health Check");
        }

        if (url.UserInfo.Length > 0 && !request.Headers.Contains("Authorization"))
        {
            request.Headers.Authorization = new("Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes(Uri.UnescapeDataString(url.UserInfo))));
        }

        return request;
    }

    /// <summary>Reads the start of a body. The status decides the result, so a body that breaks off or never ends is no failure.</summary>
    private static async Task<string> ReadStartAsync(HttpContent content, CancellationToken cancellationToken)
    {
        try
        {
            await using var stream = await content.ReadAsStreamAsync(cancellationToken);
            var body = new byte[RegistryLimits.MaxOutputLength];
            return Encoding.UTF8.GetString(body, 0, await stream.ReadAtLeastAsync(body, body.Length, throwOnEndOfStream: false, cancellationToken));
        }
        catch (Exception failure) when (failure is IOException or OperationCanceledException)
        {
            return "(incomplete)";
        }
    }

    private static SslClientAuthenticationOptions CreateTlsOptions(HealthCheck check, string? serverName) => new()
    {
        TargetHost = serverName,
        ApplicationProtocols = check.Kind == CheckKind.Grpc ? [SslApplicationProtocol.Http2] : null,

        // A certificate names URLs for its issuers and revocation lists. Fetching them would call addresses outside the allowed networks.
        CertificateChainPolicy = new() { DisableCertificateDownloads = true, RevocationMode = X509RevocationMode.NoCheck },
#pragma warning disable CA5359 // The check asks for this, because services often have certificates without their IP address.
        RemoteCertificateValidationCallback = check.SkipTlsVerification ? static (_, _, _, _) => true : null,
#pragma warning restore CA5359
    };

    private async Task<(CheckStatus, string)> ConnectAsync(HealthCheck check, Uri target, CancellationToken cancellationToken)
    {
        var serverName = check.UsesTls ? check.TlsServerName ?? target.IdnHost : null;
        await using var stream = await OpenAsync(check, new(target.IdnHost, target.Port), serverName, cancellationToken);
        return (CheckStatus.Passing, "Success");
    }

    private async Task<(CheckStatus, string)> CallAsync(HealthCheck check, Uri target, CancellationToken cancellationToken)
    {
        // Given a client instead of a handler, the channel opens no sockets of its own.
        using var client = new HttpClient(CreateHandler(check, cancellationToken));
        using var channel = GrpcChannel.ForAddress(
            $"{(check.UsesTls ? "https" : "http")}://{target.Authority}",
            new() { HttpClient = client, MaxReceiveMessageSize = RegistryLimits.MaxOutputLength, CompressionProviders = [] });
        try
        {
            var request = new HealthCheckRequest { Service = check.Target.Split('/', 2) is [_, var service] ? service : "" };
            var status = (await new Health.HealthClient(channel).CheckAsync(request, cancellationToken: cancellationToken)).Status;
            return (status == HealthCheckResponse.Types.ServingStatus.Serving ? CheckStatus.Passing : CheckStatus.Critical, status.ToString());
        }
        catch (RpcException failure)
        {
            cancellationToken.ThrowIfCancellationRequested();
            return (CheckStatus.Critical, $"{failure.StatusCode}. {failure.Status.DebugException?.GetBaseException().Message ?? failure.Status.Detail}");
        }
    }

    private async Task<(CheckStatus, string)> RequestAsync(HealthCheck check, Uri url, CancellationToken cancellationToken)
    {
        using var client = new HttpMessageInvoker(CreateHandler(check, cancellationToken));
        using var request = CreateRequest(check, url);
        using var response = await client.SendAsync(request, cancellationToken);
        var status = response.IsSuccessStatusCode ? CheckStatus.Passing
            : response.StatusCode == HttpStatusCode.TooManyRequests ? CheckStatus.Warning
            : CheckStatus.Critical;
        return (status, $"{(int)response.StatusCode} {response.ReasonPhrase} Output: {await ReadStartAsync(response.Content, cancellationToken)}");
    }

    /// <summary>Creates the handler of one probe. Each probe opens a new connection, as a new client of the service would.</summary>
    private SocketsHttpHandler CreateHandler(HealthCheck check, CancellationToken probe) => new()
    {
        UseProxy = false,
        UseCookies = false,
        AllowAutoRedirect = check is { Kind: CheckKind.Http, DisableRedirects: false },
        MaxAutomaticRedirections = MaxRedirects,
        MaxResponseDrainSize = 0,
        ActivityHeadersPropagator = null,
        SslOptions = CreateTlsOptions(check, serverName: null),

        // The handler always takes the server name from the Host header, but it skips its handshake if the stream already has TLS.
        // Its own token would let an attempt go on after the probe has timed out.
        ConnectCallback = (context, _) =>
            OpenAsync(check, context.DnsEndPoint, context.InitialRequestMessage.RequestUri!.Scheme == Uri.UriSchemeHttps ? check.TlsServerName : null, probe),
    };

    /// <summary>Opens a connection, and performs a TLS handshake if a server name is given.</summary>
    private async ValueTask<Stream> OpenAsync(HealthCheck check, DnsEndPoint endpoint, string? serverName, CancellationToken cancellationToken)
    {
        var stream = new NetworkStream(await networks.ConnectAsync(endpoint.Host, endpoint.Port, cancellationToken), ownsSocket: true);
        if (serverName is null)
        {
            return stream;
        }

        var tls = new SslStream(stream);
        try
        {
            await tls.AuthenticateAsClientAsync(CreateTlsOptions(check, serverName), cancellationToken);
            return tls;
        }
        catch
        {
            await tls.DisposeAsync();
            throw;
        }
    }
}
