using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using OrleansStore.Discovery.Model;

namespace OrleansStore.Discovery.Checks;

/// <summary>Runs single HTTP and TCP probes. Safe for concurrent use.</summary>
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
        var subject = check.Kind == CheckKind.Tcp
            ? $"TCP connect {check.Target}"
            : $"HTTP {MethodOf(check)} {target.GetComponents(UriComponents.SchemeAndServer | UriComponents.Path, UriFormat.UriEscaped)}";
        await _slots.WaitAsync(cancellationToken);
        using var timeout = new CancellationTokenSource(limit, time);
        using var end = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            var (status, detail) = check.Kind == CheckKind.Tcp ? await ConnectAsync(target, end.Token) : await RequestAsync(check, target, end.Token);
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

    private async Task<(CheckStatus, string)> ConnectAsync(Uri target, CancellationToken cancellationToken)
    {
        using var socket = await networks.ConnectAsync(target.IdnHost, target.Port, cancellationToken);
        return (CheckStatus.Passing, "Success");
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
    private SocketsHttpHandler CreateHandler(HealthCheck check, CancellationToken probe)
    {
        var handler = new SocketsHttpHandler
        {
            UseProxy = false,
            UseCookies = false,
            AllowAutoRedirect = !check.DisableRedirects,
            MaxAutomaticRedirections = MaxRedirects,
            MaxResponseDrainSize = 0,
            ActivityHeadersPropagator = null,

            // The handler's own token would let an attempt go on after the probe has timed out.
            ConnectCallback = async (context, _) =>
                new NetworkStream(await networks.ConnectAsync(context.DnsEndPoint.Host, context.DnsEndPoint.Port, probe), ownsSocket: true),
        };

        // A certificate names URLs for its issuers and revocation lists. Fetching them would call addresses outside the allowed networks.
        handler.SslOptions.CertificateChainPolicy = new() { DisableCertificateDownloads = true, RevocationMode = X509RevocationMode.NoCheck };
        if (check.SkipTlsVerification)
        {
#pragma warning disable CA5359 // The check asks for this, because services often have certificates without their IP address.
            handler.SslOptions.RemoteCertificateValidationCallback = static (_, _, _, _) => true;
#pragma warning restore CA5359
        }

        return handler;
    }
}
