using System.Buffers;
using System.IO.Pipelines;
using System.Runtime.CompilerServices;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using PipeReadResult = System.IO.Pipelines.ReadResult;

namespace OrleansStore.Http.Listening;

/// <summary>Charges the request headers of one connection to the <see cref="HeaderBudget"/>, both while they arrive and while the server keeps them.</summary>
/// <remarks>Kestrel reports nothing before the headers are complete, so this class wraps the transport, and counts what arrives between requests.</remarks>
/// <param name="transport">The transport of the connection, below TLS.</param>
/// <param name="budget">The budget of the process.</param>
/// <param name="abort">Ends the connection. It is called if unfinished headers do not fit.</param>
internal sealed class HeaderMeter(IDuplexPipe transport, HeaderBudget budget, Action abort) : PipeReader, IDuplexPipe, IDisposable
{
    // The server's limits for the request line and the headers. More bytes between two requests are the rest of a chunked body.
    private const int MaxLength = 48 * 1024;

    private readonly Lock _lock = new();
    private ReadOnlySequence<byte> _buffer;
    private bool _awaitsHeaders = true;

    // The consumed bytes of the next request. It is negative until the body of the previous one has been read or skipped.
    private long _consumed;
    private long _buffered;
    private long _reservedForNext;

    // Kestrel keeps the strings of a connection's last request, in order to reuse them.
    private long _reservedForLast;

    public PipeReader Input => this;

    public PipeWriter Output => transport.Output;

    /// <summary>Reserves the memory of a request's headers. <see cref="EndRequest"/> must follow, also if they do not fit.</summary>
    public bool TryBeginRequest(HttpContext http, ref long reserved)
    {
        // The path and the query are copies of the target.
        var length = 2L * http.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget.Length;
        foreach (var (name, values) in http.Request.Headers)
        {
            foreach (var value in values)
            {
                length += name.Length + (value?.Length ?? 0);
            }
        }

        lock (_lock)
        {
            (_awaitsHeaders, _consumed) = (false, -(http.Request.ContentLength ?? 0));
            budget.Release(ref _reservedForNext);
            budget.Release(ref _reservedForLast);
            return budget.TryResize(ref reserved, HeaderBudget.BytesFor(length));
        }
    }

    public void EndRequest(HttpContext http, long reserved)
    {
        lock (_lock)
        {
            budget.Release(ref _reservedForLast);

            // With HTTP/2, the bytes between requests are pings and the bodies of other streams.
            (_awaitsHeaders, _consumed, _reservedForLast) = (!HttpProtocol.IsHttp2(http.Request.Protocol), Math.Min(_consumed, 0), reserved);
        }
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public override async ValueTask<PipeReadResult> ReadAsync(CancellationToken cancellationToken = default)
    {
        var reading = transport.Input.ReadAsync(cancellationToken);
        if (!reading.IsCompleted && !TryReserveUnfinished())
        {
            abort();
        }

        var result = await reading;
        _buffer = result.Buffer;
        return result;
    }

    public override bool TryRead(out PipeReadResult result)
    {
        var hasRead = transport.Input.TryRead(out result);
        _buffer = result.Buffer;
        return hasRead;
    }

    public override void AdvanceTo(SequencePosition consumed) => AdvanceTo(consumed, consumed);

    public override void AdvanceTo(SequencePosition consumed, SequencePosition examined)
    {
        lock (_lock)
        {
            _buffered = _buffer.IsEmpty ? 0 : _buffer.Slice(consumed).Length;
            _consumed += _buffer.Length - _buffered;
            _buffer = default;
        }

        transport.Input.AdvanceTo(consumed, examined);
    }

    public override void CancelPendingRead() => transport.Input.CancelPendingRead();

    public override void Complete(Exception? exception = null) => transport.Input.Complete(exception);

    public void Dispose()
    {
        lock (_lock)
        {
            _awaitsHeaders = false;
            budget.Release(ref _reservedForNext);
            budget.Release(ref _reservedForLast);
        }
    }

    private bool TryReserveUnfinished()
    {
        lock (_lock)
        {
            return !_awaitsHeaders || budget.TryResize(ref _reservedForNext, HeaderBudget.BytesFor(Math.Min(_consumed + _buffered, MaxLength)));
        }
    }
}
