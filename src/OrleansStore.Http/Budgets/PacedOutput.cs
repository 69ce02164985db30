using System.Buffers;
using System.IO.Pipelines;
using Microsoft.AspNetCore.Http;

namespace OrleansStore.Http.Budgets;

/// <summary>
/// Sends a response at the speed of the client. It writes at most one piece beyond the server's output buffer before it waits for the client to read.
/// </summary>
/// <remarks>A client that does not read a piece within <see cref="AnswerBudget.StallTimeout"/> is disconnected.</remarks>
/// <param name="http">The request; the headers of its response are set.</param>
/// <param name="budget">Supplies the timeout, and counts disconnected clients.</param>
internal sealed class PacedOutput(HttpContext http, AnswerBudget budget)
{
    /// <summary>How much is written at a time.</summary>
    public const int PieceBytes = 32 * 1024;

    private static readonly TimeSpan ScarceStallTimeout = TimeSpan.FromSeconds(2);

    public PipeWriter Writer { get; } = http.Response.BodyWriter;

    /// <summary>How long one flush may take.</summary>
    public TimeSpan StallTimeout { get; init; } = budget.StallTimeout;

    /// <summary>Whether a stalled client is disconnected early while memory is scarce. Watches and lists are cheap to resume, but downloads are not.</summary>
    public bool YieldsMemory { get; init; } = true;

    /// <summary>Returns a writer for a serializer, whose flushes have the same timeout.</summary>
    public PipeWriter AsPipeWriter() => new TimedWriter(this);

    /// <summary>Sends bytes of any length.</summary>
    public async ValueTask WriteAsync(ReadOnlyMemory<byte> bytes)
    {
        for (var at = 0; at < bytes.Length; at += PieceBytes)
        {
            Writer.Write(bytes.Span.Slice(at, Math.Min(PieceBytes, bytes.Length - at)));
            await FlushAsync();
        }
    }

    /// <summary>Sends the written bytes, and waits if the client reads slowly.</summary>
    /// <exception cref="OperationCanceledException">The caller went away, or was cut off.</exception>
    public ValueTask FlushAsync() => CompleteAsync(Writer.FlushAsync(http.RequestAborted));

    /// <summary>Sends bytes as one chunk of HTTP/1.1. The server copies them at once.</summary>
    public ValueTask WriteChunkAsync(ReadOnlyMemory<byte> bytes) => CompleteAsync(Writer.WriteAsync(bytes, http.RequestAborted));

    private ValueTask CompleteAsync(ValueTask<FlushResult> flush)
    {
        if (!flush.IsCompletedSuccessfully)
        {
            return AwaitAsync(flush);
        }

        _ = flush.Result;
        return default;
    }

    // Await the disposal of the timer. If it fired late, it would abort the next request on the connection.
    private async ValueTask AwaitAsync(ValueTask<FlushResult> flush)
    {
        try
        {
            await using (budget.Time.CreateTimer(_ => Disconnect(), null, StallTimeout, Timeout.InfiniteTimeSpan))
            await using (YieldsMemory ? budget.Time.CreateTimer(_ => DisconnectIfScarce(), null, ScarceStallTimeout, ScarceStallTimeout) : null)
            {
                await flush;
            }

            http.RequestAborted.ThrowIfCancellationRequested();
        }
        catch (OperationCanceledException)
        {
            // The server frees the unsent bytes in work that it has only queued, so the reservation must last until that has had its turn. If thousands
            // of clients leave at once, one reservation would otherwise pass from each to the next, and fill the buffers of all their connections.
            await Task.Yield();
            throw;
        }
    }

    private void DisconnectIfScarce()
    {
        if (budget.IsMemoryScarce())
        {
            Disconnect();
        }
    }

    private void Disconnect()
    {
        budget.CountStalled();
        http.Abort();
    }

    private sealed class TimedWriter(PacedOutput output) : PipeWriter
    {
        private const int BlockBytes = 4096;

        // A connection keeps a reference to the last buffer that it has lent, which no budget counts. So a large value is copied into small blocks.
        private byte[]? _large;

        public override bool CanGetUnflushedBytes => output.Writer.CanGetUnflushedBytes;

        public override long UnflushedBytes => output.Writer.UnflushedBytes;

        public override void Advance(int bytes)
        {
            if (_large is not { } large)
            {
                output.Writer.Advance(bytes);
                return;
            }

            _large = null;
            output.Writer.Write(large.AsSpan(0, bytes));
            ArrayPool<byte>.Shared.Return(large);
        }

        public override Memory<byte> GetMemory(int sizeHint = 0) =>
            (_large = sizeHint > BlockBytes ? ArrayPool<byte>.Shared.Rent(sizeHint) : null) ?? output.Writer.GetMemory(sizeHint);

        public override Span<byte> GetSpan(int sizeHint = 0) => GetMemory(sizeHint).Span;

        public override void CancelPendingFlush() => output.Writer.CancelPendingFlush();

        public override void Complete(Exception? exception = null) => output.Writer.Complete(exception);

        public override async ValueTask<FlushResult> FlushAsync(CancellationToken cancellationToken = default)
        {
            await output.FlushAsync();
            return default;
        }
    }
}
