using System.Net;
using System.Net.Sockets;
using System.Text;

namespace OrleansStore.TestKit.Processes;

/// <summary>A caller of one datacenter.</summary>
internal sealed class StoreClient(Uri address) : IDisposable
{
    private const string TimeoutHeader = "OrleansStore-Timeout";

    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false })
    {
        BaseAddress = address,
        Timeout = TimeSpan.FromSeconds(30),
    };

    public Uri Address => address;

    /// <summary>The token of every request; null for none.</summary>
    public string? Token { get; init; }

    public async Task<Answer> SendAsync(string method, string path, string? body = null, params (string Name, string Value)[] headers)
    {
        using var request = new HttpRequestMessage(new HttpMethod(method), path);
        request.Content = body is null ? null : new ByteArrayContent(Encoding.UTF8.GetBytes(body));
        request.Headers.Authorization = Token is null ? null : new("Bearer", Token);
        foreach (var (name, value) in headers)
        {
            if (!request.Headers.TryAddWithoutValidation(name, value))
            {
                request.Content!.Headers.TryAddWithoutValidation(name, value);
            }
        }

        // The store's own patience may be too short for a busy machine.
        if (!request.Headers.Contains(TimeoutHeader))
        {
            request.Headers.Add(TimeoutHeader, "20000");
        }

        using var response = await _http.SendAsync(request);
        var names = response.Headers.Concat(response.Content.Headers)
            .ToDictionary(header => header.Key, header => string.Join(", ", header.Value), StringComparer.OrdinalIgnoreCase);
        return new Answer(response.StatusCode, await response.Content.ReadAsStringAsync(), names);
    }

    /// <summary>As <see cref="SendAsync"/>, null where the connection broke or nobody answered.</summary>
    public async Task<Answer?> TrySendAsync(string method, string path, string? body = null, params (string Name, string Value)[] headers)
    {
        try
        {
            return await SendAsync(method, path, body, headers);
        }
        catch (Exception exception) when (exception is HttpRequestException or SocketException or OperationCanceledException)
        {
            return null;
        }
    }

    public async Task<bool> IsReadyAsync() => (await TrySendAsync("GET", "/health/ready"))?.Status == HttpStatusCode.OK;

    public void Dispose() => _http.Dispose();
}
