using System.Globalization;
using System.Net.Security;
using System.Net.Sockets;
using System.Text;
using OrleansStore.Client;
using OrleansStore.Client.Http;

namespace OrleansStore.Verification.Nemesis.Processes;

/// <summary>
/// Slow clients that upload values and read scans at every datacenter, at a few kilobytes per second each. Their results are not checked: the point is that
/// other clients must not be affected.
/// </summary>
internal sealed class SlowClients : IAsyncDisposable
{
    private const int UploadsPerEndpoint = 64;
    private const int ScansPerEndpoint = 32;

    // The scanned data is much larger than the socket buffers.
    private const int Records = 8;
    private const int RecordBytes = 1 << 19;
    private const int UploadBytes = 1 << 20;
    private const string Prefix = "slow-clients/";

    // Hundreds of TLS handshakes at once would use all processor time for seconds, which is another fault than slow clients.
    private const int MaxOpening = 2;

    private const int PieceBytes = 1024;
    private static readonly TimeSpan PieceInterval = TimeSpan.FromMilliseconds(250);

    private readonly TimeProvider _time;
    private readonly StoreClientOptions _options;
    private readonly CancellationTokenSource _stop = new();
    private readonly SemaphoreSlim _opening = new(MaxOpening);
    private Task _work = Task.CompletedTask;

    private SlowClients(TimeProvider time, StoreClientOptions options) => (_time, _options) = (time, options);

    /// <summary>Writes the records to be scanned and starts the clients.</summary>
    /// <param name="endpoints">The HTTP address of each datacenter.</param>
    /// <param name="time">The clock.</param>
    /// <param name="security">The token and certificates.</param>
    /// <param name="cancellationToken">Cancels the preparation.</param>
    /// <exception cref="StoreException">The store did not take the records.</exception>
    public static async Task<SlowClients> StartAsync(
        IReadOnlyList<Uri> endpoints, TimeProvider time, ClusterSecurity security, CancellationToken cancellationToken)
    {
        // The records need no cleanup, because the cluster's folder is deleted after the run.
        var options = security.ForOperator(new StoreClientOptions { Endpoints = [.. endpoints], Timeout = CallOptions.MaxTimeout });
        using var store = new HttpStore(options, time);
        for (var record = 0; record < Records; record++)
        {
            await store.PutAsync(
                StoreKey.FromText(string.Create(CultureInfo.InvariantCulture, $"{Prefix}{record}")),
                new byte[RecordBytes],
                cancellationToken: cancellationToken).ConfigureAwait(false);
        }

        var clients = new SlowClients(time, options);
        clients._work = Task.WhenAll(endpoints.SelectMany(endpoint =>
            Enumerable.Range(0, UploadsPerEndpoint).Select(i => clients.RepeatAsync(endpoint, UploadOf(i), UploadBytes))
                .Concat(Enumerable.Range(0, ScansPerEndpoint).Select(_ => clients.RepeatAsync(endpoint, $"GET /v1/kv?prefix={Prefix}&values=true", 0)))));
        return clients;
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync().ConfigureAwait(false);
        await _work.ConfigureAwait(false);
        _stop.Dispose();
        _opening.Dispose();
    }

    private static string UploadOf(int number) => string.Create(CultureInfo.InvariantCulture, $"PUT /v1/kv/{Prefix}upload-{number}");

    /// <summary>Repeats a request until the clients are stopped.</summary>
    private async Task RepeatAsync(Uri endpoint, string request, int bodyBytes)
    {
        while (!_stop.IsCancellationRequested)
        {
            try
            {
                await RequestAsync(endpoint, request, bodyBytes).ConfigureAwait(false);
            }
            catch (Exception e) when (e is SocketException or IOException or OperationCanceledException)
            {
                // The server may close a connection that is too slow. The client then reconnects.
            }

            await Task.Delay(PieceInterval, _time, _stop.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task RequestAsync(Uri endpoint, string request, int bodyBytes)
    {
        using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { ReceiveBufferSize = PieceBytes, NoDelay = true };
        using var stream = await OpenAsync(socket, endpoint).ConfigureAwait(false);
        var authorization = _options.Token is { } token ? $"Authorization: Bearer {token}\r\n" : "";
        var head = $"{request} HTTP/1.1\r\nHost: {endpoint.Authority}\r\n{authorization}Connection: close\r\nContent-Length: {bodyBytes}\r\n\r\n";
        await stream.WriteAsync(Encoding.ASCII.GetBytes(head), _stop.Token).ConfigureAwait(false);
        var reading = ReadAsync(stream);
        try
        {
            var piece = new byte[PieceBytes];
            for (var sent = 0; sent < bodyBytes && !reading.IsCompleted; sent += PieceBytes)
            {
                await stream.WriteAsync(piece, _stop.Token).ConfigureAwait(false);
                await Task.Delay(PieceInterval, _time, _stop.Token).ConfigureAwait(false);
            }
        }
        finally
        {
            await reading.ConfigureAwait(false);
        }
    }

    private async Task<Stream> OpenAsync(Socket socket, Uri endpoint)
    {
        await _opening.WaitAsync(_stop.Token).ConfigureAwait(false);
        try
        {
            return await ConnectAsync(socket, endpoint).ConfigureAwait(false);
        }
        finally
        {
            _opening.Release();
        }
    }

    private async Task<Stream> ConnectAsync(Socket socket, Uri endpoint)
    {
        await socket.ConnectAsync(endpoint.Host, endpoint.Port, _stop.Token).ConfigureAwait(false);
        var plain = new NetworkStream(socket);
        if (endpoint.Scheme != Uri.UriSchemeHttps)
        {
            return plain;
        }

        var (secure, tls) = (new SslStream(plain), HandlerFactory.CreateTlsOptions(_options));
        tls.TargetHost = endpoint.Host;
        await secure.AuthenticateAsClientAsync(tls, _stop.Token).ConfigureAwait(false);
        return secure;
    }

    private async Task ReadAsync(Stream stream)
    {
        var piece = new byte[PieceBytes];
        while (await stream.ReadAsync(piece, _stop.Token).ConfigureAwait(false) > 0)
        {
            await Task.Delay(PieceInterval, _time, _stop.Token).ConfigureAwait(false);
        }
    }
}
