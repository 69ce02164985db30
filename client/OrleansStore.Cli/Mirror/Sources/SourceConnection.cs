using System.Net;
using System.Net.Sockets;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using OrleansStore.Cli.Endpoints;
using OrleansStore.Client.Connections;

namespace OrleansStore.Cli.Mirror.Sources;

/// <summary>Sends HTTP requests to one member of the source, and goes on to the next after a failure. It uses no redirects or proxy.</summary>
internal sealed class SourceConnection(IReadOnlyList<Uri> members, ConnectionSecurity security) : IDisposable
{
    /// <summary>The time limit for a response. It is longer than a blocking query of Consul waits.</summary>
    private static readonly TimeSpan ResponseTimeout = TimeSpan.FromMinutes(2);

    private const int MaxErrorChars = 300;

    private readonly HttpClient _client = new(new SocketsHttpHandler
    {
        AllowAutoRedirect = false,
        UseCookies = false,
        UseProxy = false,
        ConnectTimeout = TimeSpan.FromSeconds(10),
        ConnectCallback = ConnectWith(new HostDialer(TimeProvider.System)),
        SslOptions = security.CreateTlsOptions(host: null),
    })
    { Timeout = ResponseTimeout };

    private int _member;

    /// <summary>Sends a request and returns the response, whatever its status.</summary>
    /// <param name="request">The request, with a path in place of a URI.</param>
    /// <param name="isStream">Whether the body is endless. Otherwise it is read at once, within the time limit and up to 2 GiB.</param>
    /// <param name="cancellationToken">Cancels the request.</param>
    public Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, bool isStream, CancellationToken cancellationToken)
    {
        // Dots and slashes are part of a key, so the path must stay as it is.
        request.RequestUri = new Uri(
            members[_member].GetLeftPart(UriPartial.Authority) + request.RequestUri!.OriginalString,
            new UriCreationOptions { DangerousDisablePathAndQueryCanonicalization = true });
        var completion = isStream ? HttpCompletionOption.ResponseHeadersRead : HttpCompletionOption.ResponseContentRead;
        return GuardAsync(() => _client.SendAsync(request, completion, cancellationToken), cancellationToken);
    }

    /// <summary>Repeats a call until a member answers it, or all have failed.</summary>
    public async Task<T> TryAllMembersAsync<T>(Func<Task<T>> call)
    {
        for (var left = members.Count - 1; ; left--)
        {
            try
            {
                return await call();
            }
            catch (SourceException e) when (e.Fault == SourceFault.Unavailable && left > 0)
            {
                // The failure has selected the next member. If all fail, the last failure is reported.
            }
        }
    }

    public async Task<T> ReadAsync<T>(HttpResponseMessage response, JsonTypeInfo<T> type, CancellationToken cancellationToken) =>
        await GuardAsync(() => response.Content.ReadFromJsonAsync(type, cancellationToken), cancellationToken) ?? throw NotUnderstood(null);

    /// <summary>Reads a body that is a sequence of JSON values.</summary>
    public async IAsyncEnumerable<T> ReadStreamAsync<T>(
        HttpResponseMessage response, JsonTypeInfo<T> type, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await using var body = await response.Content.ReadAsStreamAsync(cancellationToken);
        await using var values = JsonSerializer.DeserializeAsyncEnumerable(body, type, topLevelValues: true, cancellationToken)
            .GetAsyncEnumerator(cancellationToken);
        while (await GuardAsync(() => values.MoveNextAsync().AsTask(), cancellationToken))
        {
            yield return values.Current ?? throw NotUnderstood(null);
        }
    }

    /// <summary>Returns the exception for a response with an error status.</summary>
    public async Task<SourceException> FailAsync(HttpResponseMessage response, string advice, CancellationToken cancellationToken)
    {
        var text = (await GuardAsync(() => response.Content.ReadAsStringAsync(cancellationToken), cancellationToken)).Trim();
        var isTemporary = response.StatusCode is >= HttpStatusCode.InternalServerError or HttpStatusCode.TooManyRequests or HttpStatusCode.RequestTimeout;
        var reason = $"answered with status {(int)response.StatusCode}: {text[..Math.Min(text.Length, MaxErrorChars)]}";
        return isTemporary ? Fail(SourceFault.Unavailable, reason) : Fail(SourceFault.Refused, $"{reason.TrimEnd(' ', ':', '.')}. {advice}");
    }

    /// <summary>Returns the exception for a failure of the current member.</summary>
    public SourceException Fail(SourceFault fault, string reason, Exception? cause = null)
    {
        var failure = new SourceException(fault, $"The source {members[_member].Authority} {reason}", cause);
        _member = fault == SourceFault.Unavailable ? (_member + 1) % members.Count : _member;
        return failure;
    }

    public SourceException NotUnderstood(Exception? cause) =>
        Fail(SourceFault.Refused, "sent a response that does not belong to its protocol. Check the scheme and the port of --from.", cause);

    public void Dispose() => _client.Dispose();

    // An idle watch sends nothing, so only TCP keep-alives reveal that the network has dropped its connection.
    private static Func<SocketsHttpConnectionContext, CancellationToken, ValueTask<Stream>> ConnectWith(HostDialer dialer) => async (context, token) =>
    {
        var socket = await dialer.ConnectAsync(context.DnsEndPoint, Timeout.InfiniteTimeSpan, token);
        try
        {
            socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
            socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, 10);
            socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveInterval, 2);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    };

    private async Task<T> GuardAsync<T>(Func<Task<T>> call, CancellationToken cancellationToken)
    {
        try
        {
            return await call();
        }
        catch (Exception e) when (e is HttpRequestException or IOException or OperationCanceledException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            throw Fail(SourceFault.Unavailable, $"did not answer: {e.GetBaseException().Message.TrimEnd('.')}.", e);
        }
        catch (JsonException e)
        {
            throw NotUnderstood(e);
        }
    }
}
