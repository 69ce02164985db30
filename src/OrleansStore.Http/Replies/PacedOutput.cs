using System.Buffers;
using System.IO.Pipelines;

namespace OrleansStore.Http.Replies;

/// <summary>
/// Sends a response at the speed of the client. It writes at most one piece beyond the server's output buffer before it waits for the client to read.
/// </summary>
/// <remarks>A client that does not read a piece within <see cref="HttpFacadeOptions.StalledAnswerTimeout"/> is disconnected.</remarks>
/// <param name="exchange">The request; the headers of its answer are set.</param>
internal sealed class PacedOutput(Exchange exchange)
{
    /// <summary>How much is written at a time.</summary>
    public const int PieceBytes = 32 * 1024;

    public PipeWriter Writer { get; } = exchange.Response.BodyWriter;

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
    public ValueTask FlushAsync()
    {
        var flush = Writer.FlushAsync(exchange.Http.RequestAborted);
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
        var facade = exchange.Facade;
        await using (facade.Time.CreateTimer(_ => Cut(), null, facade.Options.StalledAnswerTimeout, Timeout.InfiniteTimeSpan))
        {
            await flush;
        }

        exchange.Http.RequestAborted.ThrowIfCancellationRequested();
    }

    private void Cut()
    {
        exchange.Facade.Answers.CountStalled();
        exchange.Http.Abort();
    }
}
