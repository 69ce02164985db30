using System.Buffers;
using System.IO.Pipelines;
using System.Text;
using OrleansStore.S3.Errors;
using PipeResult = System.IO.Pipelines.ReadResult;

namespace OrleansStore.S3.Bodies;

/// <summary>Reads lines and pieces of a body without copying them. A piece is valid until the next call.</summary>
/// <param name="pipe">The body; not owned.</param>
/// <param name="time">Measures how long the sender is silent.</param>
internal sealed class WireReader(PipeReader pipe, TimeProvider time) : IDisposable
{
    public static readonly TimeSpan StallTimeout = TimeSpan.FromSeconds(60);

    // A quarter of the server's input buffer, so that it goes on receiving while a piece is in use.
    private const int MaxPieceBytes = 256 * 1024;
    private const int MaxLineBytes = 256;

    private SequencePosition? _consumed;
    private ITimer? _stall;

    /// <summary>Returns at most <paramref name="maxBytes"/> bytes, and none only at the end.</summary>
    public async ValueTask<ReadOnlySequence<byte>> ReadAsync(long maxBytes, CancellationToken cancellationToken)
    {
        var buffer = (await FillAsync(cancellationToken)).Buffer;
        var piece = buffer.Slice(0, Math.Min(buffer.Length, Math.Min(maxBytes, MaxPieceBytes)));
        _consumed = piece.End;
        return piece;
    }

    /// <summary>Returns the next line without its CRLF or LF; null at the end.</summary>
    public async ValueTask<string?> ReadLineAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            var result = await FillAsync(cancellationToken);
            var start = result.Buffer.Slice(0, Math.Min(result.Buffer.Length, MaxLineBytes));
            var feed = start.PositionOf((byte)'\n');
            if (feed is null && start.Length < MaxLineBytes && !result.IsCompleted)
            {
                pipe.AdvanceTo(start.Start, start.End);
                continue;
            }

            var line = feed is null ? start : start.Slice(0, start.GetPosition(1, feed.Value));
            _consumed = line.End;
            return feed is null && start.Length == MaxLineBytes
                ? throw S3Error.IncompleteBody.With($"The body is not in aws-chunked encoding: it has a line of more than {MaxLineBytes} bytes between chunks.")
                : line.IsEmpty ? null : Encoding.Latin1.GetString(line).TrimEnd('\r', '\n');
        }
    }

    public void Dispose()
    {
        _stall?.Dispose();
        Release();
    }

    private void Release()
    {
        if (_consumed is { } position)
        {
            _consumed = null;
            pipe.AdvanceTo(position);
        }
    }

    private async ValueTask<PipeResult> FillAsync(CancellationToken cancellationToken)
    {
        Release();
        try
        {
            var reading = pipe.ReadAsync(cancellationToken);
            if (!reading.IsCompleted)
            {
                _stall ??= time.CreateTimer(static state => ((PipeReader)state!).CancelPendingRead(), pipe, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
                _stall.Change(StallTimeout, Timeout.InfiniteTimeSpan);
            }

            var result = await reading;
            _stall?.Change(Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
            if (result.IsCanceled)
            {
                _consumed = result.Buffer.Start;
                throw S3Error.RequestTimeout.With($"No byte of the body arrived for {StallTimeout.TotalSeconds} s. Nothing was changed.");
            }

            return result;
        }
        catch (Exception exception) when (exception is IOException or InvalidDataException)
        {
            throw S3Error.IncompleteBody.With($"The body could not be read, so nothing was changed. {exception.Message}");
        }
    }
}
