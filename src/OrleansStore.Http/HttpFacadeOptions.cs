using System.Net;
using OrleansStore.Discovery;
using OrleansStore.Http.Fronts;

namespace OrleansStore.Http;

/// <summary>The limits of the REST facade. Immutable. The defaults need no adjustment.</summary>
public sealed record HttpFacadeOptions
{
    /// <summary>The upper limit of <see cref="MaxTimeout"/>, as the API documents it for callers.</summary>
    public static readonly TimeSpan LongestTimeout = TimeSpan.FromSeconds(60);

    private const int Mebibyte = 1024 * 1024;

    /// <summary>The engine name in the status: <c>orleans</c> or <c>embedded</c>. Null if the program does not set it.</summary>
    public string? Engine { get; init; }

    /// <summary>
    /// The maximum length of a value in bytes, in [1, <see cref="StoreLimits.MaxValueBytes"/>]. A longer value gets status 413. Default 1 MiB.
    /// </summary>
    public int MaxValueBytes { get; init; } = StoreLimits.DefaultMaxValueBytes;

    /// <summary>
    /// The maximum length of a JSON body in bytes, in [64 KiB, 64 MiB]. It must fit one value of <see cref="MaxValueBytes"/> in base64. Default 16 MiB, which
    /// fits the largest transaction.
    /// </summary>
    public int MaxJsonBodyBytes { get; init; } = 16 * Mebibyte;

    /// <summary>
    /// The maximum memory for the bodies of all requests, in bytes. Memory is reserved as bytes arrive. At the limit, the slowest incomplete body is refused as
    /// <c>throttled</c>, or else the body that needs more memory. Must fit the longest single body. Default 256 MiB.
    /// </summary>
    public long MaxBufferedBodyBytes { get; init; } = 256 * Mebibyte;

    /// <summary>
    /// The maximum memory for values and pages that clients have not read yet, in bytes, over all requests. At the limit, pages get shorter, and then requests
    /// are <c>throttled</c>. At least <see cref="MaxValueBytes"/> and 192 KiB. Default 256 MiB.
    /// </summary>
    /// <remarks>Values of up to 32 KiB are not counted, because they fit in the server's output buffer of 64 KiB per connection.</remarks>
    public long MaxBufferedAnswerBytes { get; init; } = 256 * Mebibyte;

    /// <summary>
    /// How long a client may stop reading its response before the connection is aborted. A download of a file may stop for twice as long.
    /// It is also the longest pause in the body of a file, unless the request specifies a timeout. In [1 s, 1 h]. Default 60 s.
    /// </summary>
    public TimeSpan StalledAnswerTimeout { get; init; } = TimeSpan.FromSeconds(60);

    /// <summary>
    /// The maximum number of concurrent requests to the store for keys, transactions and outcomes. Further requests are <c>throttled</c>. In [1, 1,000,000].
    /// Default 8,192.
    /// </summary>
    /// <remarks>
    /// Health, metrics, status and the OpenAPI document are exempt. A request does not count while its body or its response is being transferred.
    /// Beyond this limit and those of memory, a further quarter is divided among keyspaces and users, so that one of them cannot shut out the others.
    /// </remarks>
    public int MaxConcurrentRequests { get; init; } = 8192;

    /// <summary>The timeout of a request that specifies none. In [1 ms, <see cref="MaxTimeout"/>]. Default 5 s.</summary>
    public TimeSpan DefaultTimeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>The longest timeout that a request may specify. A longer one gets status 400. In [1 ms, <see cref="LongestTimeout"/>]. Default 60 s.</summary>
    public TimeSpan MaxTimeout { get; init; } = LongestTimeout;

    /// <summary>
    /// How many bytes of a body are discarded after a 413 in order to keep the connection, in [0, 64 MiB]. If more remain, the connection is closed. Default 2
    /// MiB.
    /// </summary>
    public int DrainLimitBytes { get; init; } = 2 * Mebibyte;

    /// <summary>
    /// How long an unneeded body is read, either to keep the connection or to let the client receive the response before the connection closes. In [0, 1 min].
    /// Default 2 s.
    /// </summary>
    public TimeSpan DrainTimeout { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>The value of <c>Retry-After</c> if the store suggests no delay. It is sent in whole seconds. In [1 s, 1 h]. Default 1 s.</summary>
    public TimeSpan RetryDelay { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>
    /// The maximum number of label combinations per metric. Further ones are counted in one series with the label <c>overflow</c>. In [1, 100,000]. Default
    /// 1,000.
    /// </summary>
    public int MaxSeriesPerMetric { get; init; } = 1000;

    /// <summary>The origins whose pages may read and write from a browser, such as <c>https://app.example.com</c>, or <c>*</c>. Default: none.</summary>
    public IReadOnlyList<string> CorsOrigins { get; init; } = [];

    /// <summary>
    /// The host names under which the store serves plain HTTP while access control is not on, such as <c>store.example.com</c> or <c>*.internal</c>.
    /// It always serves IP addresses and <c>localhost</c>. Any other name could belong to a web page (DNS rebinding). Default: none.
    /// </summary>
    public IReadOnlyList<string> AllowedHosts { get; init; } = [];

    /// <summary>Whether the .NET client may send many requests at a time over one upgraded connection. Default false; the store's own servers set it.</summary>
    /// <remarks>The middleware of your application then sees only the request that opens such a connection. The store still checks each request.</remarks>
    public bool AllowsMultiplexing { get; init; }

    /// <summary>The default OpenID Connect issuer, to which the credentials without an issuer belong. Default: none.</summary>
    public OpenIdOptions? OpenId { get; init; }

    /// <summary>Further issuers, up to 16 in total. Their tokens match only credentials that name them in <see cref="AccessCredential.Issuer"/>.</summary>
    public IReadOnlyList<OpenIdOptions> OpenIdIssuers { get; init; } = [];

    /// <summary>
    /// How many bad credentials a client address may send at once. After that, it may send one per second, and further ones get status 429 in place of 401.
    /// Credentials that the datacenter knows are always served. In [1, 1,000,000]. Default 20.
    /// </summary>
    public int MaxAuthenticationFailures { get; init; } = 20;

    /// <summary>The networks that the HTTP and TCP checks of registered services may call. Default: none, so such checks are refused.</summary>
    public IReadOnlyList<IPNetwork> CheckNetworks { get; init; } = [];

    internal IReadOnlyList<OpenIdOptions> AllOpenIdIssuers => OpenId is null ? OpenIdIssuers : [OpenId, .. OpenIdIssuers];

    /// <summary>The service registry, if the host shares it with other fronts; not owned. If it is null, the facade runs one of its own.</summary>
    internal ServiceRegistry? Registry { get; init; }

    /// <summary>The budgets, if the host shares them between fronts. If it is null, the front has budgets of its own.</summary>
    internal SharedLimits? Shared { get; init; }

    /// <summary>The most requests of one front, including those that wait for their caller or for a change.</summary>
    internal long MaxOpenRequests { get; init; } = long.MaxValue;

    /// <summary>The most memory for one range of etcd or Consul, if that is more than <see cref="MaxBufferedAnswerBytes"/>.</summary>
    internal long LargestAnswerBytes { get; init; }

    /// <summary>Returns the defaults, with less memory for bodies and responses if the process has little memory.</summary>
    /// <param name="memoryBytes">The memory limit of the process, such as <see cref="GCMemoryInfo.TotalAvailableMemoryBytes"/>.</param>
    /// <param name="facades">How many facades share it.</param>
    /// <returns>
    /// Options that limit the bodies of all facades to an eighth of the memory and the responses to a sixth. Each facade gets at least 20 MiB for either.
    /// </returns>
    /// <exception cref="ArgumentOutOfRangeException">A number is below 1.</exception>
    public static HttpFacadeOptions ForMemory(long memoryBytes, int facades)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(memoryBytes, 1);
        ArgumentOutOfRangeException.ThrowIfLessThan(facades, 1);
        var (defaults, memory) = (new HttpFacadeOptions(), new MemoryPlan(memoryBytes).SharedBy(facades));
        return defaults with
        {
            MaxBufferedBodyBytes = Math.Clamp(memory.BodyBytes, 20 * Mebibyte, defaults.MaxBufferedBodyBytes),
            MaxBufferedAnswerBytes = Math.Clamp(memory.ResponseBytes, 20 * Mebibyte, defaults.MaxBufferedAnswerBytes),
        };
    }

    /// <summary>Limits the open requests, and lowers the budgets that still have their defaults. Valid options stay valid.</summary>
    internal HttpFacadeOptions FitTo(MemoryPlan memory)
    {
        var (defaults, fitting) = (new HttpFacadeOptions(), ForMemory(memory.LimitBytes, facades: 1));
        var bodyBytes = Math.Max(fitting.MaxBufferedBodyBytes, MaxJsonBodyBytes);
        return this with
        {
            MaxOpenRequests = memory.Connections,
            MaxBufferedBodyBytes = MaxBufferedBodyBytes == defaults.MaxBufferedBodyBytes ? bodyBytes : MaxBufferedBodyBytes,
            MaxBufferedAnswerBytes = MaxBufferedAnswerBytes == defaults.MaxBufferedAnswerBytes ? fitting.MaxBufferedAnswerBytes : MaxBufferedAnswerBytes,
        };
    }

    /// <summary>Checks all options.</summary>
    /// <returns>One sentence per mistake; empty if there is none.</returns>
    public IReadOnlyList<string> FindErrors()
    {
        List<string> errors = [];
        Check(nameof(MaxValueBytes), MaxValueBytes, 1, StoreLimits.MaxValueBytes);
        Check(nameof(MaxJsonBodyBytes), MaxJsonBodyBytes, 64 * 1024, 64 * Mebibyte);
        Check(nameof(MaxConcurrentRequests), MaxConcurrentRequests, 1, 1_000_000);
        Check(nameof(DrainLimitBytes), DrainLimitBytes, 0, 64 * Mebibyte);
        Check(nameof(MaxSeriesPerMetric), MaxSeriesPerMetric, 1, 100_000);
        Check(nameof(MaxTimeout), MaxTimeout, TimeSpan.FromMilliseconds(1), LongestTimeout);
        Check(nameof(DefaultTimeout), DefaultTimeout, TimeSpan.FromMilliseconds(1), MaxTimeout);
        Check(nameof(DrainTimeout), DrainTimeout, TimeSpan.Zero, TimeSpan.FromMinutes(1));
        Check(nameof(StalledAnswerTimeout), StalledAnswerTimeout, TimeSpan.FromSeconds(1), TimeSpan.FromHours(1));
        Check(nameof(RetryDelay), RetryDelay, TimeSpan.FromSeconds(1), TimeSpan.FromHours(1));
        Check(nameof(MaxAuthenticationFailures), MaxAuthenticationFailures, 1, 1_000_000);
        errors.AddRange(OpenId?.FindErrors(nameof(OpenId)) ?? []);
        errors.AddRange(OpenIdIssuers.SelectMany(static issuer => issuer.FindErrors(nameof(OpenIdIssuers))));
        errors.AddRange(OpenIdOptions.FindConflicts(nameof(OpenIdIssuers), AllOpenIdIssuers));
        errors.AddRange(CorsOrigins.Where(static origin => !CrossOriginPolicy.IsOrigin(origin)).Select(static origin =>
            $"{nameof(CorsOrigins)} has '{origin}'; an origin is * or an http or https address without a path, such as https://app.example.com."));
        errors.AddRange(AllowedHosts.Where(static name => !WebPageGuard.IsHostPattern(name)).Select(static name =>
            $"{nameof(AllowedHosts)} has '{name}'; write a host name in ASCII without a scheme or port, such as store.example.com or *.internal."));

        // A limit that no request can reach because of another limit is a configuration error.
        var smallestJson = (4L * MaxValueBytes / 3) + (16 * 1024);
        Check(nameof(MaxJsonBodyBytes), MaxJsonBodyBytes, smallestJson, long.MaxValue);
        Check(nameof(MaxBufferedBodyBytes), MaxBufferedBodyBytes, Math.Max(MaxValueBytes, MaxJsonBodyBytes), long.MaxValue);
        Check(nameof(MaxBufferedAnswerBytes), MaxBufferedAnswerBytes, Math.Max(MaxValueBytes, 192 * 1024), long.MaxValue);
        return errors;

        void Check<T>(string name, T value, T min, T max)
            where T : IComparable<T>
        {
            if (value.CompareTo(min) < 0 || value.CompareTo(max) > 0)
            {
                errors.Add($"{name} is {value}; it must be in [{min}, {max}].");
            }
        }
    }

    /// <summary>Refuses options that break a rule.</summary>
    /// <exception cref="ArgumentException">The message names all mistakes.</exception>
    public void Validate()
    {
        var errors = FindErrors();
        if (errors.Count > 0)
        {
            throw new ArgumentException(string.Join(' ', errors));
        }
    }
}
