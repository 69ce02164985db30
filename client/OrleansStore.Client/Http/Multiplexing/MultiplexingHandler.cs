using System.Collections.Immutable;
using System.Net;
using OrleansStore.Contract;
using OrleansStore.Contract.Multiplexing;

namespace OrleansStore.Client.Http.Multiplexing;

/// <summary>Sends requests over the multiplexed connection of their endpoint if there is one, and otherwise passes them on as plain HTTP.</summary>
/// <remarks>It is below the retry loop and the token, which therefore work in the same way for both transports. No request waits for an upgrade.</remarks>
/// <param name="options">The limits of a connection.</param>
/// <param name="time">The clock.</param>
/// <param name="next">The handler for plain HTTP, which also sends the upgrade requests.</param>
internal sealed class MultiplexingHandler(StoreClientOptions options, TimeProvider time, HttpMessageHandler next) : DelegatingHandler(next)
{
    private readonly Lock _lock = new();
    private ImmutableArray<EndpointChannel> _channels = [];
    private bool _isDisposed;

    protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        // Only the calls for one key, transactions and queries ask for hints, besides the liveness probe.
        var address = request.RequestUri!.OriginalString;
        var pathStart = address.IndexOf('/', "https://".Length);
        return request.Headers.NonValidated.Contains(HintHeaders.Request) && address.AsSpan(pathStart).StartsWith("/v1/", StringComparison.Ordinal)
            ? SendAsync(ChannelOf(address.AsSpan(0, pathStart)), request, cancellationToken)
            : base.SendAsync(request, cancellationToken);
    }

    protected override void Dispose(bool disposing)
    {
        lock (_lock)
        {
            _isDisposed = true;
        }

        foreach (var channel in _channels)
        {
            channel.Close();
        }

        base.Dispose(disposing);
    }

    // A proxy may add a newer credential to the next request, or send it to a datacenter that works. Overload is no reason to reconnect.
    private static async ValueTask<bool> NeedsNewConnectionAsync(HttpResponseMessage response) =>
        response.StatusCode is HttpStatusCode.Unauthorized or HttpStatusCode.TooManyRequests or HttpStatusCode.GatewayTimeout
        || (response.StatusCode == HttpStatusCode.ServiceUnavailable
            && !(await response.Content.ReadAsStringAsync().ConfigureAwait(false)).Contains("\"throttled\"", StringComparison.Ordinal));

    private async Task<HttpResponseMessage> SendAsync(EndpointChannel channel, HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var authorization = request.Headers.NonValidated.TryGetValues(HeaderNames.Authorization, out var values) ? values.ToString() : null;
        if (channel.Find(authorization) is { } connection
            && await connection.TrySendAsync(request, request.RequestUri!.OriginalString.AsMemory(channel.Origin.Length), cancellationToken)
                .ConfigureAwait(false) is { } framed)
        {
            if (await NeedsNewConnectionAsync(framed).ConfigureAwait(false))
            {
                connection.Retire();
            }

            return framed;
        }

        var response = await base.SendAsync(request, cancellationToken).ConfigureAwait(false);
        if (response.Headers.NonValidated.TryGetValues(HintHeaders.Multiplex, out var protocol) && protocol.ToString() == Frame.Protocol)
        {
            channel.NoteOffer(authorization);
        }

        return response;
    }

    private EndpointChannel ChannelOf(ReadOnlySpan<char> origin)
    {
        if (Find(origin) is { } known)
        {
            return known;
        }

        lock (_lock)
        {
            ObjectDisposedException.ThrowIf(_isDisposed, this);
            if (Find(origin) is null)
            {
                _channels = _channels.Add(new EndpointChannel(origin.ToString(), base.SendAsync, options, time));
            }

            return Find(origin)!;
        }
    }

    private EndpointChannel? Find(ReadOnlySpan<char> origin)
    {
        foreach (var channel in _channels)
        {
            if (origin.SequenceEqual(channel.Origin))
            {
                return channel;
            }
        }

        return null;
    }
}
