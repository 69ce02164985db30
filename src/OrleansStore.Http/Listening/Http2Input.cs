using System.Buffers;
using System.IO.Pipelines;
using System.Net.Security;
using System.Runtime.CompilerServices;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core.Features;
using PipeReadResult = System.IO.Pipelines.ReadResult;

namespace OrleansStore.Http.Listening;

/// <summary>Pauses or ends the input of an HTTP/2 connection that holds too much of the <see cref="Http2Budget"/>.</summary>
/// <remarks>
/// Kestrel limits streams and unread input only for each connection, and allocates both before a front can refuse a request.
/// <para>A connection with too many streams is closed, because a pause could block the bodies that its requests wait for. Uploads are paused when their share
/// is full, because smaller windows would slow every distant caller.</para>
/// </remarks>
internal sealed class Http2Input(IDuplexPipe transport, ReadAheadAccount account, StreamAccount streams, ConnectionEntry entry) : PipeReader, IDuplexPipe
{
    /// <summary>A paused connection cannot notice that its client has left, so it is ended after this time.</summary>
    public static readonly TimeSpan MaxPause = TimeSpan.FromMinutes(1);

    private readonly Http2FrameScanner _scanner = new(streams.OnOpened, streams.OnInputEnded);
    private ReadOnlySequence<byte> _buffer;

    // The bytes at the start of the next buffer that have been scanned already.
    private long _scanned;
    private volatile bool _isCancelling;

    public PipeReader Input => this;

    public PipeWriter Output => transport.Output;

    /// <summary>A connection middleware. It must come after the one that chooses the protocol.</summary>
    public static Task ServeAsync(ConnectionContext connection, ConnectionDelegate next) =>
        connection.Features.Get<ITlsApplicationProtocolFeature>()?.ApplicationProtocol.Span.SequenceEqual(SslApplicationProtocol.Http2.Protocol.Span) == true
        && connection.Features.Get<ConnectionEntry>() is { Http2: { } budget } entry
            ? LimitAsync(connection, next, entry, budget)
            : next(connection);

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public override async ValueTask<PipeReadResult> ReadAsync(CancellationToken cancellationToken = default)
    {
        if (account.MustClose || (account.MustPause && !await TryPauseAsync(cancellationToken)))
        {
            throw Abort();
        }

        var result = await transport.Input.ReadAsync(cancellationToken);
        _buffer = result.Buffer;
        foreach (var segment in _buffer.Slice(Math.Min(_scanned, _buffer.Length)))
        {
            _scanner.Scan(segment.Span);
            _scanned += segment.Length;
        }

        return streams.MustClose ? throw Abort() : result;
    }

    /// <summary>Always returns false, because only <see cref="ReadAsync"/> can apply the limits.</summary>
    public override bool TryRead(out PipeReadResult result)
    {
        result = default;
        return false;
    }

    public override void AdvanceTo(SequencePosition consumed) => AdvanceTo(consumed, consumed);

    public override void AdvanceTo(SequencePosition consumed, SequencePosition examined)
    {
        _scanned -= _buffer.IsEmpty ? 0 : _buffer.Slice(0, consumed).Length;
        _buffer = default;
        transport.Input.AdvanceTo(consumed, examined);
    }

    public override void CancelPendingRead()
    {
        transport.Input.CancelPendingRead();
        _isCancelling = true;
    }

    public override void Complete(Exception? exception = null) => transport.Input.Complete(exception);

    private static async Task LimitAsync(ConnectionContext connection, ConnectionDelegate next, ConnectionEntry entry, Http2Budget budget)
    {
        if (!entry.TryAdmitHttp2())
        {
            return;
        }

        using var account = new ReadAheadAccount(budget, entry.Time);
        using var streams = new StreamAccount(budget);
        connection.Features.Set(streams);
        connection.Features.Get<IConnectionHeartbeatFeature>()?.OnHeartbeat(static state => ((StreamAccount)state).Tick(), streams);
        ReadAheadAccount.Current = account;
        connection.Transport = new Http2Input(connection.Transport, account, streams, entry);
        await next(connection);
    }

    private async ValueTask<bool> TryPauseAsync(CancellationToken cancellationToken)
    {
        var started = entry.Time.GetTimestamp();
        while (!_isCancelling && !await account.TryWaitForRoomAsync(cancellationToken))
        {
            if (entry.Time.GetElapsedTime(started) >= MaxPause)
            {
                return false;
            }
        }

        _isCancelling = false;
        return true;
    }

    private ConnectionAbortedException Abort()
    {
        // Closing takes a while. If the memory still counted, all other connections would be ended meanwhile.
        account.Dispose();
        entry.Refuse();
        return new ConnectionAbortedException("The server has no memory for further streams or request bodies.");
    }
}
