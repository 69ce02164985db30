using System.Net;
using OrleansStore.Contract.Multiplexing;

namespace OrleansStore.Client.Http.Multiplexing;

/// <summary>Opens and replaces the multiplexed connection of one endpoint, in the background. Safe for concurrent use.</summary>
/// <param name="origin">The scheme and authority of the endpoint.</param>
/// <param name="send">Sends a plain HTTP request.</param>
/// <param name="options">The limits of a connection.</param>
/// <param name="time">The clock.</param>
internal sealed class EndpointChannel(
    string origin, Func<HttpRequestMessage, CancellationToken, Task<HttpResponseMessage>> send, StoreClientOptions options, TimeProvider time)
{
    /// <summary>The plain requests after which a connection is opened. A program that makes only a few never needs one.</summary>
    public const int OffersBeforeUpgrade = 4;

    private static readonly TimeSpan OpenTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan PauseAfterFailure = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan PauseAfterRefusal = TimeSpan.FromMinutes(1);

    private readonly Lock _lock = new();
    private readonly long _created = time.GetTimestamp();
    private volatile ClientConnection? _connection;
    private int _offers;
    private bool _isOpening;
    private bool _isClosed;
    private TimeSpan _pausedUntil;

    public string Origin => origin;

    private TimeSpan Now => time.GetElapsedTime(_created);

    /// <summary>Returns the connection for requests with an <c>Authorization</c> header; null if there is none now.</summary>
    public ClientConnection? Find(string? authorization)
    {
        if (_connection is not { } connection || connection.Authorization != authorization)
        {
            return null;
        }

        // The old connection serves until the new one is ready, so that the requests do not all open plain connections meanwhile.
        if (connection.IsUsable && connection.Age >= options.ConnectionLifetime)
        {
            BeginOpening(authorization);
        }

        return connection;
    }

    /// <summary>Records that the server has accepted a plain request, and has offered the upgrade.</summary>
    public void NoteOffer(string? authorization)
    {
        if ((_connection is not { IsUsable: true } connection || connection.Authorization != authorization)
            && Interlocked.Increment(ref _offers) >= OffersBeforeUpgrade)
        {
            BeginOpening(authorization);
        }
    }

    /// <summary>Closes the connection after its requests have ended, and opens no other.</summary>
    public void Close()
    {
        ClientConnection? last;
        lock (_lock)
        {
            (_isClosed, last) = (true, _connection);
        }

        last?.Retire();
    }

    private void BeginOpening(string? authorization)
    {
        lock (_lock)
        {
            if (_isOpening || _isClosed || Now < _pausedUntil)
            {
                return;
            }

            _isOpening = true;
        }

        // The connection outlives this caller, so it must not keep its execution context.
        ThreadPool.UnsafeQueueUserWorkItem(static state => _ = state.Channel.OpenAsync(state.authorization), (Channel: this, authorization), false);
    }

    private async Task OpenAsync(string? authorization)
    {
        ClientConnection? opened = null, replaced;
        var pause = PauseAfterFailure;
        try
        {
            (opened, pause) = await TryUpgradeAsync(authorization).ConfigureAwait(false);
        }
        catch (Exception e) when (TransportFailure.Is(e) || e is OperationCanceledException or ObjectDisposedException)
        {
            // Plain requests go on, and they report it if the endpoint is down.
        }
        finally
        {
            lock (_lock)
            {
                // The pause also follows a success, so that a proxy which breaks every such connection fails few requests.
                (_isOpening, _offers, _pausedUntil) = (false, 0, Now + pause);
                (replaced, _connection) = _isClosed ? (opened, null) : (_connection, opened);
            }

            replaced?.Retire();
        }
    }

    private async Task<(ClientConnection? Connection, TimeSpan Pause)> TryUpgradeAsync(string? authorization)
    {
        using var timeout = new CancellationTokenSource(OpenTimeout, time);
        using var request = new HttpRequestMessage(HttpMethod.Post, origin + Frame.Path);
        request.Headers.TryAddWithoutValidation("Connection", "Upgrade");
        request.Headers.TryAddWithoutValidation("Upgrade", Frame.Protocol);
        if (authorization is not null)
        {
            request.Headers.TryAddWithoutValidation(HeaderNames.Authorization, authorization);
        }

        var response = await send(request, timeout.Token).ConfigureAwait(false);
        if (response.StatusCode != HttpStatusCode.SwitchingProtocols)
        {
            response.Dispose();
            return (null, response.StatusCode is HttpStatusCode.ServiceUnavailable ? PauseAfterFailure : PauseAfterRefusal);
        }

        // The stream owns the connection from here on.
        var stream = await response.Content.ReadAsStreamAsync(CancellationToken.None).ConfigureAwait(false);
        var connection = new ClientConnection(stream, authorization, options, time);
        return await connection.TryStartAsync(timeout.Token).ConfigureAwait(false) ? (connection, PauseAfterFailure)
            : (null, timeout.IsCancellationRequested ? PauseAfterRefusal : PauseAfterFailure);
    }
}
