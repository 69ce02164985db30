namespace OrleansStore.Cli.Explain;

/// <summary>Asks the server to explain each attempt of a request, and collects the hops. Attempts follow one another.</summary>
internal sealed class HopRecorder(HttpMessageHandler inner, TimeProvider time) : DelegatingHandler(inner)
{
    private const int Decimals = 3;

    private readonly List<Hop> _hops = [];
    private readonly HashSet<string> _connected = [];
    private long? _started;

    public IReadOnlyList<Hop> Hops => _hops;

    /// <summary>Whether the last response had no hops.</summary>
    public bool LacksServerHops { get; private set; }

    private double NowMs => Math.Round(time.GetElapsedTime(_started ??= time.GetTimestamp()).TotalMilliseconds, Decimals);

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var address = request.RequestUri!;
        if (!address.AbsolutePath.StartsWith("/v1/", StringComparison.Ordinal))
        {
            // The client probes failed endpoints in the background.
            return await base.SendAsync(request, cancellationToken);
        }

        // Connect with a request of its own. The handshakes and the start of this tool would otherwise hide the time that a running client sees.
        var origin = address.GetLeftPart(UriPartial.Authority);
        if (!_connected.Contains(origin))
        {
            using var probe = new HttpRequestMessage(HttpMethod.Get, new Uri(address, "/health/live"));
            using var alive = await RecordAsync("connect", origin, probe, cancellationToken);
            await alive.Content.LoadIntoBufferAsync(maxBufferSize: 64 * 1024, cancellationToken);
            _connected.Add(origin);
        }

        request.Headers.Add("OrleansStore-Explain", "1");
        var response = await RecordAsync("request", $"{request.Method} {origin}", request, cancellationToken);
        List<Hop> server = response.Headers.NonValidated.TryGetValues("Server-Timing", out var header) ? [.. header.SelectMany(Hop.Parse)] : [];
        LacksServerHops = server.Count == 0;

        // The server has another clock, so the request and the response are assumed to have travelled equally long.
        var offset = _hops[^1].StartMs + Math.Max(0, (_hops[^1].DurationMs - (server.FirstOrDefault()?.DurationMs ?? 0)) / 2);
        _hops.AddRange(server.Select(hop => hop with { Depth = hop.Depth + 1, StartMs = Math.Round(hop.StartMs + offset, Decimals) }));
        return response;
    }

    private async Task<HttpResponseMessage> RecordAsync(string name, string detail, HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var (start, status) = (NowMs, ": no response");
        try
        {
            var response = await base.SendAsync(request, cancellationToken);
            status = name == "request" ? $": {(int)response.StatusCode}" : "";
            return response;
        }
        finally
        {
            _hops.Add(new Hop(name, Depth: 0, start, Math.Round(NowMs - start, Decimals), detail + status));
        }
    }
}
