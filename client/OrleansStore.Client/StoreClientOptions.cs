using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using OrleansStore.Client.Connections;
using OrleansStore.Client.Credentials;
using OrleansStore.Client.Retries;

namespace OrleansStore.Client;

/// <summary>The endpoints and settings of the HTTP client. They are validated together by <see cref="FindErrors"/> before use.</summary>
public sealed class StoreClientOptions : IRetryOptions
{
    /// <summary>
    /// The HTTP addresses of the datacenters, the nearest first. Unless <see cref="Selection"/> is changed, the client uses the first healthy address. At least
    /// one is required. Each must be a distinct <c>http</c> or <c>https</c> address without path, query or user.
    /// </summary>
    public IList<Uri> Endpoints { get; init; } = [];

    /// <summary>
    /// Whether the client discovers the other datacenters and keeps their addresses up to date. The default is true. One address is then enough, provided that
    /// its datacenter is up when the client starts.
    /// </summary>
    /// <remarks>
    /// While there are requests, the client fetches the datacenters' addresses from the store once a minute, and within seconds after a failure. It uses an
    /// address only if the expected datacenter responds there, and ranks it after <see cref="Endpoints"/>.
    /// Set this to false if requests must go to the configured addresses only.
    /// </remarks>
    public bool LearnsEndpoints { get; set; } = true;

    /// <summary>Which endpoint a request goes to first. Default <see cref="EndpointSelection.Ordered"/>.</summary>
    public EndpointSelection Selection { get; set; } = EndpointSelection.Ordered;

    /// <summary>
    /// Whether a write or linearizable read goes straight to the datacenter that leads its bucket, if that is not farther than the endpoint which
    /// <see cref="Selection"/> prefers. Default true. It applies to <see cref="EndpointSelection.Ordered"/> and <see cref="EndpointSelection.Nearest"/>.
    /// </summary>
    public bool PrefersLeaders { get; set; } = true;

    /// <summary>
    /// Whether reads and writes of single keys and transactions share one connection per endpoint, on which they are sent in batches. Default true.
    /// </summary>
    /// <remarks>The client uses plain HTTP if the server or a proxy does not support this, and always if <see cref="ConfigureHandler"/> is set.</remarks>
    public bool Multiplexes { get; set; } = true;

    /// <summary>
    /// The timeout of a call including all retries, in [1 ms, 60 s]. Default 5 s. If it is shorter than a failover of the store (about 2 s), writes during a
    /// failover return an unknown outcome.
    /// </summary>
    public TimeSpan Timeout { get; set; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// How long to wait for one endpoint before the request goes to another, in [1 ms, 60 s]. Default 2 s. A short value moves requests away from a slow
    /// endpoint, but causes needless retries if the store itself is slow. The timeout doubles after every endpoint has exceeded it, so that large or distant
    /// requests eventually complete. A change of users, roles or credentials waits at least half of <see cref="Timeout"/>, because it has no request id.
    /// </summary>
    public TimeSpan AttemptTimeout { get; set; } = TimeSpan.FromSeconds(2);

    /// <summary>
    /// The timeout for opening a TCP connection to one address, in [1 ms, 60 s]. Default 1 s. An endpoint that drops packets delays each call that tries it
    /// by this long. Together with its name lookup and TLS handshake, a connection may take 10 s if that is longer. A call waits for it only within
    /// <see cref="AttemptTimeout"/>.
    /// </summary>
    public TimeSpan ConnectTimeout { get; set; } = TimeSpan.FromSeconds(1);

    /// <summary>
    /// The first delay between two attempts, from 1 ms to <see cref="MaxBackoff"/>. It doubles with each retry, and half of each delay is random. Default 20
    /// ms.
    /// </summary>
    public TimeSpan InitialBackoff { get; set; } = TimeSpan.FromMilliseconds(20);

    /// <summary>
    /// The longest delay between two attempts, in [1 ms, 60 s]. Default 500 ms. A server's <c>Retry-After</c> is honored even if it is longer.
    /// </summary>
    public TimeSpan MaxBackoff { get; set; } = TimeSpan.FromMilliseconds(500);

    /// <summary>
    /// How long a failed endpoint is skipped at first, from 1 ms to <see cref="MaxEndpointRest"/>. It doubles with each failed probe. Default 200 ms.
    /// </summary>
    public TimeSpan EndpointRest { get; set; } = TimeSpan.FromMilliseconds(200);

    /// <summary>
    /// The longest time that a failing endpoint is skipped, in [1 ms, 1 h]. Default 10 s. The nearest endpoint is used again within this time after it
    /// recovers.
    /// </summary>
    public TimeSpan MaxEndpointRest { get; set; } = TimeSpan.FromSeconds(10);

    /// <summary>
    /// The number of consecutive timeouts or "unavailable" responses after which an endpoint is skipped, in [1, 1,000]. A refused or broken connection has this
    /// effect at once. Default 5.
    /// </summary>
    public int FailuresBeforeRest { get; set; } = 5;

    /// <summary>
    /// The maximum number of plain connections per endpoint, in [1, 65,535]. Default 256. Each carries one request at a time. The multiplexed connection
    /// carries this many requests at a time, but at most 1,024. Further calls wait.
    /// </summary>
    public int MaxConnectionsPerEndpoint { get; set; } = 256;

    /// <summary>How long a connection is used, at least 1 s. Default 10 minutes, so a change of an address in DNS takes effect within that time.</summary>
    public TimeSpan ConnectionLifetime { get; set; } = TimeSpan.FromMinutes(10);

    /// <summary>
    /// The maximum size of a buffered response, in [64 KiB, 1 GiB]. Default 32 MiB; a page of a scan stays below 16 MiB. A read with a longer response fails
    /// with <see cref="ErrorCode.ValueTooLarge"/>.
    /// </summary>
    public int MaxAnswerBytes { get; set; } = 32 * 1024 * 1024;

    /// <summary>The access token or OpenID token that identifies the caller, of up to 16,384 ASCII characters. Default: none.</summary>
    /// <remarks>Beyond loopback it needs <c>https</c> addresses, or <see cref="AllowInsecureHttp"/>.</remarks>
    public string? Token { get; set; }

    /// <summary>Supplies tokens that expire or rotate, instead of <see cref="Token"/>. Default: none.</summary>
    /// <remarks>
    /// <para>The client calls it before its first request, and again when the store refuses the current token. It then repeats the refused request once.
    /// Concurrent requests share one call, which is cancelled after 30 s. If it throws, those requests fail with a transient
    /// <see cref="ErrorCode.Unauthenticated"/>.</para>
    /// <para>All its tokens must belong to the same user, because request ids, leases and cached reads are tied to the user.</para>
    /// </remarks>
    public Func<CancellationToken, ValueTask<string>>? TokenProvider { get; set; }

    /// <summary>How often a client that is in use calls <see cref="TokenProvider"/> in the background: at least 1 s, or null for never.</summary>
    /// <remarks>The default is null.</remarks>
    public TimeSpan? TokenRefreshInterval { get; set; }

    /// <summary>Whether a token, or a header with a login or a cookie, may go to an <c>http</c> address on another machine. Default false.</summary>
    public bool AllowInsecureHttp { get; set; }

    /// <summary>The authorities that sign the servers' certificates. If it is empty, as by default, the authorities of the system are trusted.</summary>
    public X509Certificate2Collection TrustedAuthorities { get; init; } = [];

    /// <summary>A certificate with its private key that identifies the caller over <c>https</c>. The client does not dispose of it. Default: none.</summary>
    public X509Certificate2? ClientCertificate { get; set; }

    /// <summary>The intermediate certificates that are sent with <see cref="ClientCertificate"/>. Empty by default.</summary>
    public X509Certificate2Collection ClientCertificateChain { get; init; } = [];

    /// <summary>Supplies a certificate that is renewed, with its private key and followed by its intermediate certificates. Default: none.</summary>
    /// <remarks>
    /// The client calls it for each new connection, possibly on several threads, and does not dispose of the result. If it throws, that attempt fails and is
    /// retried. All its certificates must belong to one user. It cannot be combined with <see cref="ClientCertificate"/> or <see cref="ConfigureHandler"/>.
    /// </remarks>
    public Func<X509Certificate2Collection>? ClientCertificateProvider { get; set; }

    /// <summary>Changes the handler before it is used, for example to set a proxy. It must not turn on redirects or retries. Null for no change.</summary>
    public Action<SocketsHttpHandler>? ConfigureHandler { get; set; }

    /// <summary>
    /// Headers that are sent with every request, such as <c>Authorization</c> for a proxy in front of the store. The store's own headers cannot be replaced.
    /// Empty by default.
    /// </summary>
    public IDictionary<string, string> Headers { get; init; } = new Dictionary<string, string>(StringComparer.OrdinalIgnoreCase);

    /// <summary>The options of <c>AsJson</c> and <c>PutJson</c> in all views of this client, unless a call has its own. Default: none.</summary>
    public JsonSerializerOptions? JsonOptions { get; set; }

    /// <summary>The clock of timeouts, retries and keep-alives. The default is the system clock, even if the container has another.</summary>
    public TimeProvider Clock { get; set => field = Arguments.NotNull(value); } = TimeProvider.System;

    /// <summary>Returns the TLS options for a new connection, or null while the certificates and authorities above are current.</summary>
    internal Func<SslClientAuthenticationOptions?>? FindRenewedTls { get; set; }

    /// <summary>Lets several clients share their name lookups; null if this client has its own.</summary>
    internal HostDialer? Dialer { get; set; }

    // A program that configures the handler may rely on it to see or to change every request.
    internal bool IsMultiplexed => Multiplexes && ConfigureHandler is null;

    /// <summary>Options with these endpoints, and defaults for the rest.</summary>
    /// <param name="endpoints">The addresses, the nearest first. <see cref="FindErrors"/> reports invalid ones.</param>
    public static StoreClientOptions For(params IEnumerable<string> endpoints) =>
        new() { Endpoints = [.. endpoints.Select(text => new Uri(text, UriKind.RelativeOrAbsolute))] };

    /// <summary>Validates all options.</summary>
    /// <returns>One sentence per error, with the invalid value; empty if the options are valid.</returns>
    public IReadOnlyList<string> FindErrors()
    {
        List<string> errors = [];
        FindEndpointErrors(errors);
        FindCredentialErrors(errors);
        if (!Enum.IsDefined(Selection))
        {
            errors.Add($"{nameof(Selection)} is {Selection}; it must be one of {string.Join(", ", Enum.GetNames<EndpointSelection>())}.");
        }

        errors.CheckRetries(this);
        errors.CheckTime(nameof(ConnectTimeout), ConnectTimeout, CallOptions.MaxTimeout);
        errors.CheckTimes(nameof(EndpointRest), EndpointRest, nameof(MaxEndpointRest), MaxEndpointRest, TimeSpan.FromHours(1));
        errors.CheckRange(nameof(FailuresBeforeRest), FailuresBeforeRest, 1, 1000);
        errors.CheckRange(nameof(MaxConnectionsPerEndpoint), MaxConnectionsPerEndpoint, 1, ushort.MaxValue);
        errors.CheckRange(nameof(MaxAnswerBytes), MaxAnswerBytes, 64 * 1024, 1024 * 1024 * 1024);
        if (ConnectionLifetime < TimeSpan.FromSeconds(1))
        {
            errors.Add($"{nameof(ConnectionLifetime)} is {ConnectionLifetime}; it must be at least 1 s.");
        }

        return errors;
    }

    /// <summary>Returns an endpoint to which a credential would travel unencrypted without permission; null if there is none.</summary>
    internal Uri? FindInsecureEndpoint() => !AllowInsecureHttp && (Token is not null || TokenProvider is not null || Headers.Keys.Any(IsCredential))
        ? Endpoints.FirstOrDefault(static endpoint => endpoint is { IsAbsoluteUri: true, Scheme: "http", IsLoopback: false })
        : null;

    private static bool IsCredential(string header) =>
        header.EndsWith("Authorization", StringComparison.OrdinalIgnoreCase) || header.Equals("Cookie", StringComparison.OrdinalIgnoreCase);

    private void FindCredentialErrors(List<string> errors)
    {
        if (FindInsecureEndpoint() is { } insecure)
        {
            errors.Add($"The credential would go to {Describe(insecure)} unencrypted; use https, or set {nameof(AllowInsecureHttp)} if the network is safe.");
        }

        TokenSource.Check(errors, Token, TokenProvider, TokenRefreshInterval);
        if ((Token is not null || TokenProvider is not null) && Headers.Keys.Contains("Authorization", StringComparer.OrdinalIgnoreCase))
        {
            errors.Add($"{nameof(Headers)} has Authorization, which also carries the token; set only one of them.");
        }

        // With a provider the client performs the handshake itself, which would bypass the certificate checks that a program sets on the handler.
        if (ClientCertificateProvider is not null && (ClientCertificate is not null || ConfigureHandler is not null))
        {
            errors.Add($"{nameof(ClientCertificateProvider)} cannot be combined with {nameof(ClientCertificate)} or {nameof(ConfigureHandler)}.");
        }

        if (ClientCertificate is { HasPrivateKey: false })
        {
            errors.Add($"{nameof(ClientCertificate)} is {ClientCertificate.Subject} without its private key; load both, for example with CreateFromPemFile.");
        }
    }

    private void FindEndpointErrors(List<string> errors)
    {
        if (Endpoints.Count == 0)
        {
            errors.Add($"{nameof(Endpoints)} is empty; the address of at least one datacenter is needed.");
        }

        for (var i = 0; i < Endpoints.Count; i++)
        {
            var endpoint = Endpoints[i];
            if (endpoint is not { IsAbsoluteUri: true } || endpoint.Scheme is not ("http" or "https"))
            {
                errors.Add($"{nameof(Endpoints)}[{i}] is {Describe(endpoint)}; it must be an absolute http or https address.");
            }
            else if (endpoint.PathAndQuery != "/" || endpoint.Fragment.Length > 0 || endpoint.UserInfo.Length > 0)
            {
                errors.Add($"{nameof(Endpoints)}[{i}] is {Describe(endpoint)} with path, query or user; it must have none.");
            }
            else if (Endpoints.Take(i).Any(other => other is { IsAbsoluteUri: true } && Describe(other) == Describe(endpoint)))
            {
                errors.Add($"{nameof(Endpoints)}[{i}] is {Describe(endpoint)}, which is there twice.");
            }
        }
    }

    // Without the user: passwords do not belong in messages. Scheme and host are in lower case already.
    private static string Describe(Uri? endpoint) =>
        endpoint is null ? "null" : endpoint.IsAbsoluteUri ? $"{endpoint.Scheme}://{endpoint.Authority}" : endpoint.OriginalString;
}
