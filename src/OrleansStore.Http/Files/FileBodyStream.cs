using System.Buffers;
using System.IO.Pipelines;
using System.Runtime.CompilerServices;
using OrleansStore.Files.Contents;
using OrleansStore.Http.Bodies;
using OrleansStore.Http.Budgets;
using OrleansStore.Http.Problems;

namespace OrleansStore.Http.Files;

/// <summary>The body of a request, copied straight from the server's buffers to the store's. Its deadline counts from the last progress.</summary>
/// <remarks>
/// Nothing is read until the store asks, so a caller that waits for 100 Continue gets a refusal before it sends anything. A body that breaks off or stalls
/// makes the read throw, and never looks like the end.
/// </remarks>
internal sealed class FileBodyStream : Stream
{
    private readonly Exchange _exchange;
    private readonly TimeSpan _stallTimeout;
    private readonly TimedReader _reader;
    private CancellationTokenRegistration _cancellation;

    private FileBodyStream(Exchange exchange)
    {
        _exchange = exchange;

        // The default timeout suits one request to the store, but not the pauses of a program that pipes its output into an upload.
        _stallTimeout = exchange.Headers.ContainsKey(HeaderNames.Timeout) ? exchange.Timeout : exchange.Facade.Options.StalledAnswerTimeout;
        _reader = new TimedReader(exchange.Http.Request.BodyReader, exchange.Body, _stallTimeout, exchange.Facade.Time);
        exchange.Body.IsCompleted = !UnreadBody.CanExist(exchange);
    }

    public override bool CanRead => true;

    public override bool CanSeek => false;

    public override bool CanWrite => false;

    public override long Length => throw new NotSupportedException();

    public override long Position { get => throw new NotSupportedException(); set => throw new NotSupportedException(); }

    /// <exception cref="ProblemException">The body is encoded, or is a range.</exception>
    public static FileBodyStream Open(Exchange exchange)
    {
        ProblemException.ThrowIfAny(RequestHeaders.RefuseParts(exchange) ?? RequestHeaders.RefuseEncodings(exchange));
        return new FileBodyStream(exchange);
    }

    public FileBody ToBody(uint? checksum) =>
        new(this) { Length = _exchange.Body.IsCompleted ? 0 : _exchange.Http.Request.ContentLength, Crc32C = checksum };

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        var count = 0;
        while (count == 0 && !buffer.IsEmpty && !_exchange.Body.IsCompleted)
        {
            _reader.Restart();
            var reading = _reader.ReadAsync(cancellationToken);
            if (!reading.IsCompleted)
            {
                PrepareToWait(cancellationToken);
            }

            var result = await reading ?? throw new ProblemException(Stalled());
            var piece = result.Buffer.Slice(0, Math.Min(result.Buffer.Length, buffer.Length));
            piece.CopyTo(buffer.Span);
            count = (int)piece.Length;
            _exchange.Body.IsCompleted = result.IsCompleted && count == result.Buffer.Length;
            _reader.AdvanceTo(piece);
        }

        if (_exchange.Body.IsCompleted)
        {
            _exchange.MarkProposed();
        }

        return count;
    }

    public override Task<int> ReadAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        ReadAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException("A body can only be read asynchronously.");

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override void Flush() => throw new NotSupportedException();

    protected override void Dispose(bool disposing)
    {
        _cancellation.Dispose();
        _reader.Dispose();
        base.Dispose(disposing);
    }

    private void PrepareToWait(CancellationToken cancellationToken)
    {
        // A slow caller must not hold an admission slot. The store limits transfers by their memory.
        _exchange.Leave();
        if (_cancellation.Token != cancellationToken)
        {
            _cancellation.Dispose();
            _cancellation = cancellationToken.UnsafeRegister(static reader => PendingRead.Cancel((PipeReader)reader!), _exchange.Http.Request.BodyReader);
        }
    }

    // The connection closes, because the rest of the body may still arrive.
    private Problem Stalled() =>
        new(ProblemTypes.Unavailable, $"No byte of the body arrived for {Durations.Format(_stallTimeout)}. Nothing was changed. Send the body again.")
        {
            ClosesConnection = true,
        };
}
