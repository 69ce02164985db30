using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http;

namespace OrleansStore.Http.Listening;

/// <summary>Tracks whether a client connection is in use, and closes it. It is a feature of the connection, so its requests can access it.</summary>
/// <param name="connection">The connection.</param>
/// <param name="limit">The limit that counts it.</param>
/// <param name="time">Measures how long the connection is idle.</param>
internal sealed class ConnectionEntry(ConnectionContext connection, ConnectionLimit limit, TimeProvider time)
{
    private const int SmallBodyBytes = 4096;
    private const int TlsRecordWeight = 2;
    private const int Http2Weight = 2;

    private long _idleSince = time.GetTimestamp();
    private int _requests;
    private volatile bool _hasServed;
    private long? _leavingSince;

    /// <summary>Whether a request was ever made on it.</summary>
    public bool HasServed => _hasServed;

    /// <summary>The time since it was asked to close, or null if it was not. Only <see cref="ConnectionLimit"/> uses this and <see cref="Leave"/>.</summary>
    public TimeSpan? Leaving => _leavingSince is { } since ? time.GetElapsedTime(since) : null;

    /// <summary>For how long it has had no request; zero while it has one.</summary>
    public TimeSpan Idle => Volatile.Read(ref _requests) > 0 ? TimeSpan.Zero : time.GetElapsedTime(IdleSince);

    /// <summary>The timestamp at which it became idle. Compare connections by this, because the clock moves between two reads of <see cref="Idle"/>.</summary>
    public long IdleSince => Volatile.Read(ref _idleSince);

    /// <summary>
    /// The file descriptor number, or 0 if it is unknown. The system assigns the lowest free number, so it indicates how many descriptors the whole process
    /// uses.
    /// </summary>
    public long Descriptor => !OperatingSystem.IsWindows() && connection.Features.Get<IConnectionSocketFeature>() is { Socket: var socket } ? socket.Handle : 0;

    /// <summary>The number of further connections that it counts as, for its buffers. Only <see cref="ConnectionLimit"/> sets this.</summary>
    public int ExtraWeight { get; set; }

    public bool MayUseReserve { get; init; }

    /// <summary>Whether it is beyond the limit, and gets one request. Only <see cref="ConnectionLimit"/> sets this.</summary>
    public bool IsInReserve { get; set; }

    public TimeProvider Time => time;

    /// <inheritdoc cref="ConnectionLimit.Http2"/>
    public Http2Budget? Http2 => limit.Http2;

    /// <summary>Ends the connection for lack of memory, and counts it as refused.</summary>
    public void Refuse() => limit.Refuse(this);

    /// <summary>Checks that a request may use this connection. One in the reserve serves only operators, and is closed afterwards.</summary>
    public bool TryAdmit(bool isForOperators)
    {
        if (!IsInReserve)
        {
            return true;
        }

        CloseWhenIdle();
        if (!isForOperators)
        {
            limit.ReportRefused();
        }

        return isForOperators;
    }

    /// <summary>Checks that there is memory to decrypt the body of a request. If there is none, the connection is ended.</summary>
    public bool TryAdmitBody(HttpRequest request) =>
        !request.IsHttps || !(request.ContentLength > SmallBodyBytes || request.Headers.TransferEncoding.Count > 0) || TryGrow(TlsRecordWeight);

    /// <summary>Checks that there is memory to use HTTP/2. If there is none, the connection is ended.</summary>
    /// <remarks>With TLS, it counts as uploading from the start, because gRPC does not declare the size of a body.</remarks>
    public bool TryAdmitHttp2() => TryGrow(Http2Weight + (connection.Features.Get<ITlsHandshakeFeature>() is null ? 0 : TlsRecordWeight));

    /// <summary>Records the start of a request.</summary>
    public void Begin()
    {
        _hasServed = true;
        Interlocked.Increment(ref _requests);
    }

    /// <summary>Records the end of a request.</summary>
    public void End()
    {
        Volatile.Write(ref _idleSince, time.GetTimestamp());
        Interlocked.Decrement(ref _requests);
    }

    /// <summary>Records that the connection was asked to close.</summary>
    public void Leave() => _leavingSince = time.GetTimestamp();

    /// <summary>Closes the connection as soon as no request is under way on it.</summary>
    public void CloseWhenIdle() => connection.Features.Get<IConnectionLifetimeNotificationFeature>()?.RequestClose();

    /// <summary>Ends the connection at once.</summary>
    public void Abort() => connection.Abort(new ConnectionAbortedException("The connection was closed because the server reached its connection limit."));

    /// <summary>
    /// Closes the connection gracefully after all written data. Otherwise the server would wait several seconds for the rest of a body and then reset the
    /// connection.
    /// </summary>
    /// <remarks>It does nothing with TLS, because the last TLS records would be cut off.</remarks>
    public void CloseBehindAnswer()
    {
        if (connection.Features.Get<ITlsHandshakeFeature>() is null)
        {
            connection.Transport.Output.Complete();
        }
    }

    private bool TryGrow(int extraWeight) => ExtraWeight >= extraWeight || limit.TryGrow(this, extraWeight);
}
