using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using System.Text;

namespace OrleansStore.Http.Tests.Services;

/// <summary>A server on a loopback address that sends a fixed text to every connection, and then leaves the connection open.</summary>
internal sealed class TestListener : IAsyncDisposable
{
    private readonly TcpListener _listener;
    private readonly ConcurrentQueue<TcpClient> _clients = [];
    private readonly CancellationTokenSource _stopping = new();
    private readonly Task _serving;

    public TestListener(string response, string address = "127.0.0.1")
    {
        (_listener, Response) = (new TcpListener(IPAddress.Parse(address), 0), response);
        _listener.Start();
        _serving = ServeAsync();
    }

    public string Response { get; set; }

    public IPEndPoint Endpoint => (IPEndPoint)_listener.LocalEndpoint;

    public string Url => $"http://{Endpoint}/";

    public int Connections => _clients.Count;

    /// <summary>The first bytes that the latest connection has sent.</summary>
    public string Request { get; private set; } = "";

    public static string ResponseOf(int status, string body = "", string headers = "") =>
        $"HTTP/1.1 {status} Status\r\n{headers}Content-Length: {body.Length}\r\n\r\n{body}";

    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        await _serving.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        _listener.Dispose();
        _stopping.Dispose();
        _clients.ToList().ForEach(static client => client.Dispose());
    }

    private async Task ServeAsync()
    {
        for (var buffer = new byte[8192]; ;)
        {
            var client = await _listener.AcceptTcpClientAsync(_stopping.Token);
            _clients.Enqueue(client);
            Request = Encoding.ASCII.GetString(buffer, 0, await client.GetStream().ReadAsync(buffer, _stopping.Token));
            if (Request.Length > 0)
            {
                await client.GetStream().WriteAsync(Encoding.ASCII.GetBytes(Response), _stopping.Token);
            }
        }
    }
}
